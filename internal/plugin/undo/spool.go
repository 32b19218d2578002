package undo

import (
	"bufio"
	"encoding/gob"
	"fmt"
	"io"
	"math"
	"os"
)

const spoolBuffer = 256 << 10

// spool keeps the steps of a plan in a temporary file that only the current user can read.
type spool struct {
	file    *os.File
	named   bool
	buffer  *bufio.Writer
	encoder *gob.Encoder
	count   int
}

func newSpool() (*spool, error) {
	file, err := os.CreateTemp("", "quorate-undo-")
	if err != nil {
		return nil, spoolError(err)
	}
	// Without a name, the values do not stay on the disk even if the process is killed. Windows does not allow that.
	s := &spool{file: file, named: os.Remove(file.Name()) != nil, buffer: bufio.NewWriterSize(file, spoolBuffer)}
	s.encoder = gob.NewEncoder(s.buffer)
	return s, nil
}

func spoolError(err error) error {
	return fmt.Errorf("keep the plan in a temporary file (TMPDIR selects the directory): %w", err)
}

func (s *spool) add(next step) error {
	if err := s.encoder.Encode(next); err != nil {
		return spoolError(err)
	}
	s.count++
	return nil
}

// read passes on all steps from the beginning.
func (s *spool) read(each func(step) error) error {
	if err := s.buffer.Flush(); err != nil {
		return spoolError(err)
	}
	decoder := gob.NewDecoder(bufio.NewReaderSize(io.NewSectionReader(s.file, 0, math.MaxInt64), spoolBuffer))
	for range s.count {
		var next step
		if err := decoder.Decode(&next); err != nil {
			return spoolError(err)
		}
		if err := each(next); err != nil {
			return err
		}
	}
	return nil
}

func (s *spool) close() {
	_ = s.file.Close() // its content is no longer needed
	if s.named {
		_ = os.Remove(s.file.Name()) // it is in the temporary directory
	}
}
