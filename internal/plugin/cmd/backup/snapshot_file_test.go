package backup

import (
	"bytes"
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

func TestSaveSnapshot_VerifiesChecksum(t *testing.T) {
	database := bytes.Repeat([]byte("etcd"), 3*checksum.PageBytes/4)
	sum := sha256.Sum256(database)
	whole := append(bytes.Clone(database), sum[:]...)
	damaged := bytes.Clone(whole)
	damaged[7]++
	for name, c := range map[string]struct {
		sent []byte
		want string
	}{
		"whole":   {sent: whole},
		"cut off": {sent: whole[:len(whole)-40], want: "incomplete"},
		"no sum":  {sent: database, want: "incomplete"},
		"nothing": {want: "incomplete"},
		"damaged": {sent: damaged, want: "checksum does not match"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "demo.db")
			// One byte at a time, so that the trailing checksum arrives in pieces.
			size, _, err := saveSnapshot(io.NopCloser(iotest.OneByteReader(bytes.NewReader(c.sent))), path)
			if c.want == "" {
				if got, readErr := os.ReadFile(path); err != nil || readErr != nil || !bytes.Equal(got, whole) || size != int64(len(whole)) {
					t.Errorf("size %d, error %v, read %v; want the whole file", size, err, readErr)
				}
			} else if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want %q", err, c.want)
			}
		})
	}
}
