package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
)

// page is the size unit of etcd's database files. Bytes after the last whole page of a snapshot are its checksum.
const page = 512

// saveSnapshot writes a snapshot to a file that only the current user can read, and verifies its checksum.
func saveSnapshot(from io.ReadCloser, path string) (size int64, sum string, err error) {
	defer func() { err = errors.Join(err, from.Close()) }()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, "", fmt.Errorf("create the file: %w", err)
	}
	check := &trailing{sum: sha256.New()}
	size, err = io.Copy(io.MultiWriter(file, check), from)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return size, "", fmt.Errorf("write %s: %w", path, err)
	}
	switch {
	case size <= sha256.Size || (size-sha256.Size)%page != 0:
		return size, "", errors.New("the snapshot is incomplete: the connection was lost")
	case !bytes.Equal(check.sum.Sum(nil), check.end):
		return size, "", errors.New("the snapshot is corrupt: its checksum does not match")
	}
	return size, hex.EncodeToString(check.end), nil
}

// trailing hashes everything except the last bytes, which are the checksum.
type trailing struct {
	sum hash.Hash
	end []byte
}

// Write implements io.Writer.
func (t *trailing) Write(b []byte) (int, error) {
	t.end = append(t.end, b...)
	if extra := len(t.end) - sha256.Size; extra > 0 {
		t.sum.Write(t.end[:extra])
		t.end = append(t.end[:0], t.end[extra:]...)
	}
	return len(b), nil
}
