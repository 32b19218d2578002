// Package checksum verifies the SHA-256 sum at the end of an etcd snapshot. Unlike datadir, it compiles for every
// system that the kubectl plugin runs on.
package checksum

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
)

// PageBytes divide the size of each database.
const PageBytes = 512

// Verifier is a writer that takes a snapshot: its last bytes are the sum of all before them.
type Verifier struct {
	sum  hash.Hash
	size int64
	end  []byte // what may be the sum
}

// New returns a Verifier for one snapshot.
func New() *Verifier { return &Verifier{sum: sha256.New()} }

// Write never fails.
func (v *Verifier) Write(b []byte) (int, error) {
	n := len(b)
	v.size += int64(n)
	if n < sha256.Size {
		b = append(v.end, b...)
		v.end = nil
	}
	_, _ = v.sum.Write(v.end) // a hash returns no error
	rest := max(0, len(b)-sha256.Size)
	_, _ = v.sum.Write(b[:rest])
	v.end = append(v.end[:0], b[rest:]...)
	return n, nil
}

// Verify compares the sum with the one at the end, and returns its first half in hexadecimal digits, as names have it.
func (v *Verifier) Verify() (string, error) {
	if size := v.size - sha256.Size; size <= 0 || size%PageBytes != 0 {
		return "", errors.New("the snapshot is incomplete: its checksum is missing")
	}
	if !bytes.Equal(v.sum.Sum(nil), v.end) {
		return "", errors.New("the snapshot is damaged: its checksum does not match")
	}
	return hex.EncodeToString(v.end[:sha256.Size/2]), nil
}
