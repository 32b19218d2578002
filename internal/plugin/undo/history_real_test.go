//go:build integration

package undo

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func (w *world) history(prefix string, since Target) (entries []Entry) {
	w.t.Helper()
	h, err := w.History(w.t.Context(), under(prefix), since, time.Now())
	w.must(err)
	w.must(h.Read(w.t.Context(), func(e Entry) error {
		entries = append(entries, e)
		return nil
	}))
	return entries
}

// lines returns entries as the table shows them without times.
func lines(entries []Entry) []string {
	var out strings.Builder
	table := &Table{Out: &out, History: &History{}, begun: true}
	for _, e := range entries {
		_ = table.Add(e) // a Builder returns no error
	}
	var all []string
	for line := range strings.Lines(out.String()) {
		all = append(all, strings.Join(strings.Fields(line), " "))
	}
	return all
}

func TestHistory_FromEtcd(t *testing.T) {
	t.Parallel()
	for _, minor := range releases.Minors() {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, minor, "--max-txn-ops=3000")
			w.put("/app/a", "1")
			w.put("/other", "x")
			w.put("/app/a", "2")
			w.do(clientv3.OpPut("/app/b", ""), clientv3.OpDelete("/app/a"), clientv3.OpPut("/other", "y"))
			w.fill("/app/n", 3000, 3000, "v")
			w.deletePrefix("/app/")
			w.put("/other", "z")
			want := []string{
				`2 created /app/a = "1"`,
				`4 updated /app/a = "2"`,
				`5 deleted 1 key, created 1 key: /app/a /app/b`,
				`6 created 3000 keys: /app/n00000 /app/n00001 ...`,
				`7 deleted 3001 keys: /app/b /app/n00000 ...`,
			}
			shows := func(prefix string, since int64, want []string) {
				t.Helper()
				if diff := cmp.Diff(want, lines(w.history(prefix, Target{Revision: since}))); diff != "" {
					t.Errorf("%s since %d (-want +got):\n%s", prefix, since, diff)
				}
			}
			shows("/app/", 0, want)
			shows("/app/", 5, want[2:])
			shows("/app/", 99, nil)
			shows("/never/", 0, nil)
			w.compact(5)
			shows("/app/", 0, append([]string{"... the changes of revisions 2 to 5 are no longer available"}, want[3:]...))
		})
	}
}

// A restore raises the revision by trillions, and marks those as compacted.
func TestHistory_FindsTheOldestRevisionInFewRequests(t *testing.T) {
	t.Parallel()
	w, file := newWorld(t, scope.EtcdMinor()), filepath.Join(t.TempDir(), "snapshot.db")
	snapshot, err := w.client.Snapshot(t.Context())
	w.must(err)
	content, err := io.ReadAll(snapshot)
	w.must(err)
	w.must(os.WriteFile(file, content, 0o600))
	restored := etcdtest.Restore(t, scope.EtcdMinor(), file, "--bump-revision=70000000000000", "--mark-compacted")
	w = (&world{client: restored.Client()}).in(t)
	first := w.put("/app/a", "1")
	sent := w.count()
	entries := w.history("/app/", Target{Revision: firstRevision})
	if len(entries) != 2 || entries[0].Gap == nil || entries[0].Gap.Last != first-1 || entries[1].Change.Revision != first {
		t.Errorf("got %q, want a gap, and then revision %d", lines(entries), first)
	}
	if requests := sent.requests.Load(); requests > 2 {
		t.Errorf("it took %d reads, want 2", requests)
	}
}
