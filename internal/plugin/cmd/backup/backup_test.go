package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

// snapshotSender sends a snapshot, and calls halfway in the middle of it.
type snapshotSender struct {
	clientv3.Maintenance
	content []byte
	halfway func()
}

func sending(word string, halfway func()) snapshotSender {
	database := bytes.Repeat([]byte(word), checksum.PageBytes)
	sum := sha256.Sum256(database)
	return snapshotSender{content: append(database, sum[:]...), halfway: halfway}
}

func (s snapshotSender) Read([]byte) (int, error) {
	s.halfway()
	return 0, io.EOF
}

func (s snapshotSender) SnapshotWithVersion(context.Context) (*clientv3.SnapshotResponse, error) {
	half := len(s.content) / 2
	stream := io.MultiReader(bytes.NewReader(s.content[:half]), s, bytes.NewReader(s.content[half:]))
	return &clientv3.SnapshotResponse{Snapshot: io.NopCloser(stream)}, nil
}

func TestDownload_TwoAtOnceDamageNoFile(t *testing.T) {
	p, _, said := emptied(t, "")
	to := filepath.Join(t.TempDir(), "demo.db")
	fast := sending("fast", func() {})
	slow := sending("slow", func() {
		if err := download(t.Context(), p, fast, "demo-1", to); err != nil {
			t.Error(err)
		}
	})
	err := download(t.Context(), p, slow, "demo-0", to)
	if err == nil || strings.Count(said.String(), "checksum verified") != 1 {
		t.Errorf("the slower backup returns %v; said:\n%s", err, said)
	}
	content, err := os.ReadFile(to)
	files, _ := filepath.Glob(to + "*")
	if err != nil || !bytes.Equal(content, fast.content) || len(files) != 1 {
		t.Errorf("%v are left (%v), want only the file of the faster backup", files, err)
	}
}

func TestBackupInArchive_RefusesAnotherClustersArchive(t *testing.T) {
	for archive, want := range map[string]string{"demo": "backs up demo, not orders", "typo": "not found"} {
		w := newFileWorld(t, archiveSince2026())
		err := backupInArchive(t.Context(), w.plugin, "orders", "daily", archive)
		if err == nil || !strings.Contains(err.Error(), want) || len(w.api.Writes) > 0 {
			t.Errorf("--archive %s: %v, and wrote %q", archive, err, w.api.Writes)
		}
	}
}
