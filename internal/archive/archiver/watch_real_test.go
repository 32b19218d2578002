//go:build integration

package archiver

import (
	"bytes"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// downloads counts the full copies in an archiver's log, and the responses that a member encoded in vain.
type downloads struct{ copies, refused atomic.Int32 }

func (d *downloads) Write(line []byte) (int, error) {
	d.copies.Add(int32(bytes.Count(line, []byte("took a full copy"))))
	d.refused.Add(int32(bytes.Count(line, []byte(errTooLarge.Error()))))
	return len(line), nil
}

func TestArchiver_LargeResponses(t *testing.T) {
	t.Parallel()
	source := etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data"))
	c, log := source.Client(), &downloads{}
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	do := func(ops ...clientv3.Op) int64 {
		t.Helper()
		r, err := c.Txn(t.Context()).Then(ops...).Commit()
		if err != nil {
			t.Fatal(err)
		}
		return r.Header.Revision
	}
	fill := func(prefix string, revisions, together int) {
		for r := range revisions {
			var ops []clientv3.Op
			for i := range together {
				ops = append(ops, clientv3.OpPut(fmt.Sprintf("%s%05d/%05d", prefix, r, i), ""))
			}
			do(ops...)
		}
	}
	counted := func(o *Options) { o.Log = slog.New(slog.NewTextHandler(log, nil)) }
	a, end := archived(t, source, storage, counted)
	stores := func(what string, revision int64, copies, refused int32) {
		t.Helper()
		reaches(t, a, revision)
		got := [2]int32{log.copies.Swap(0), log.refused.Swap(0)}
		if want := [2]int32{copies, refused}; got != want {
			t.Errorf("%s: the full copies and refused responses are %v, want %v", what, got, want)
		}
	}
	etcdtest.Until(t, "the archive has begun", func() bool { return log.copies.Load() > 0 })
	stores("the start", puts(t, c, 1), 1, 0)

	fill("/shop/sessions/customer/", 400, 128)
	stores("a mass deletion", do(clientv3.OpDelete("/shop/", clientv3.WithPrefix())), 0, 0)

	end()
	fill("/long/"+strings.Repeat("k", 1<<20), maxResponse>>20+1, 1)
	do(clientv3.OpPut("/a", ""), clientv3.OpPut("/b", ""))
	do(clientv3.OpPut("/c", ""), clientv3.OpDelete("/a"), clientv3.OpPut("/d", ""))
	size := a.size
	a = newArchiver(t, source, storage, counted)
	a.size = size // as after a watch that broke off
	end = running(t, a)
	stores("a backlog above the limit", puts(t, c, 1), 1, 0)
	stores("the next write", puts(t, c, 1), 0, 0)

	end()
	puts(t, c, fewRevisions+8)
	a, end = archived(t, source, storage, counted)
	stores("a restart, long after the last stored copy", puts(t, c, 1), 0, 0)

	end()
	deletion := do(clientv3.OpDelete("/long/", clientv3.WithPrefix()))
	a, end = archived(t, source, storage, counted)
	stores("one revision above the limit", deletion, 1, 1)
	stores("the write after that revision", puts(t, c, 1), 0, 0)

	end()
	if _, index := indexOf(t, storage); len(index.Spans()) != 1 || len(index.Fulls) != 1 {
		t.Errorf("got the spans %+v and %d stored copies, want one of each", index.Spans(), len(index.Fulls))
	}
	again, _ := restored(t, scope.EtcdMinor(), storage, archive.Target{})
	if diff := cmp.Diff(everything(t, c, 0), everything(t, again.Client(), 0)); diff != "" {
		t.Error(diff)
	}
}

// The log must not wait for that upload, or a compaction would leave a gap.
func TestArchiver_LargeResponseWhileFirstCopyIsUploaded(t *testing.T) {
	t.Parallel()
	d := archivedLargeDatabase(t)
	receives := func(op clientv3.Op) int64 {
		t.Helper()
		r, err := d.etcd.Txn(t.Context()).Then(op).Commit()
		if err != nil {
			t.Fatal(err)
		}
		etcdtest.Until(t, "the revision is received", func() bool { return d.State().Received >= r.Header.Revision })
		return r.Header.Revision
	}
	for i := range maxResponse>>20 + 1 {
		receives(clientv3.OpPut(fmt.Sprint("/long/", strings.Repeat("k", 1<<20), i), ""))
	}
	receives(clientv3.OpDelete("/long/", clientv3.WithPrefix()))
	if _, err := d.etcd.Compact(t.Context(), receives(clientv3.OpPut("/next", ""))); err != nil {
		t.Fatal(err)
	}
	d.storage.results <- nil
	d.restoresAll(1)
}
