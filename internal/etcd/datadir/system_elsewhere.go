//go:build !linux

package datadir

import "os"

// ReadAhead is an optimization that only Linux has. Other systems are for development.
const ReadAhead = 0

func beginFlush(*os.File) {}

func reserve(file *os.File, size int) error {
	_, err := file.Write(make([]byte, size))
	return err
}
