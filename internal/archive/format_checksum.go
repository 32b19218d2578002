package archive

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"
)

// pageBytes divide the size of each database.
const pageBytes = 512

// summed passes a snapshot on, and sums it up meanwhile: its last bytes are the sum of all before them.
type summed struct {
	out  io.Writer
	sum  hash.Hash
	size int64
	end  []byte // what may be the sum
}

func (s *summed) Write(b []byte) (int, error) {
	n, err := s.out.Write(b)
	s.size += int64(n)
	s.add(b[:n])
	return n, err //nolint:wrapcheck // it stands for the other writer
}

func (s *summed) add(b []byte) {
	if len(b) < sha256.Size {
		b = append(s.end, b...)
		s.end = nil
	}
	_, _ = s.sum.Write(s.end) // a hash returns no error
	rest := max(0, len(b)-sha256.Size)
	_, _ = s.sum.Write(b[:rest])
	s.end = append(s.end[:0], b[rest:]...)
}

// check compares the sum with that at the end, and returns it as names have it.
func (s *summed) check() (string, error) {
	if size := s.size - sha256.Size; size <= 0 || size%pageBytes != 0 {
		return "", errors.New("the snapshot is incomplete: its checksum is missing")
	}
	if !bytes.Equal(s.sum.Sum(nil), s.end) {
		return "", errors.New("the snapshot is damaged: its checksum does not match")
	}
	return hex.EncodeToString(s.end[:sha256.Size/2]), nil
}
