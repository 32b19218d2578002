package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// former lists the keys that etcd 3.6.17 held when release a415592 archived it.
type former struct {
	Named  int64 `json:"named"`
	States []struct {
		Revision int64 `json:"revision"`
		Keys     []key `json:"keys"`
	} `json:"states"`
}

type key struct {
	Key         []byte `json:"key"`
	Value       []byte `json:"value"`
	ModRevision int64  `json:"mod_revision"`
	Version     int64  `json:"version"`
}

// TestRestore_ArchiveOfEarlierRelease restores each state by revision, by name and by time.
func TestRestore_ArchiveOfEarlierRelease(t *testing.T) {
	t.Parallel()
	root := filepath.Join("testdata", "a415592")
	content, err := os.ReadFile(filepath.Join(root, "truth.json"))
	if err != nil {
		t.Fatal(err)
	}
	var f former
	if err := json.Unmarshal(content, &f); err != nil {
		t.Fatal(err)
	}
	storage, err := store.NewDirectory(filepath.Join(root, "store"))
	if err != nil {
		t.Fatal(err)
	}
	states := map[int64][]key{}
	for _, s := range f.States {
		states[s.Revision] = s.Keys
		_, got := keysOf(t, storage, Target{Revision: s.Revision})
		if diff := cmp.Diff(s.Keys, got); diff != "" {
			t.Errorf("revision %d: %s", s.Revision, diff)
		}
	}
	last := f.States[len(f.States)-1].Revision
	for name, tt := range map[string]struct {
		to          Target
		want        int64
		description string
	}{
		"the newest": {Target{}, last, "the newest in the archive"},
		"a name":     {Target{Name: "before-upgrade"}, f.Named, ""},
		"a time":     {Target{Time: time.Date(2026, 12, 22, 11, 48, 10, 0, time.UTC)}, f.Named, "reached the archiver"},
	} {
		p, got := keysOf(t, storage, tt.to)
		if diff := cmp.Diff(states[tt.want], got); diff != "" || !strings.Contains(p.String(), tt.description) {
			t.Errorf("%s restores %q, want revision %d: %s", name, p, tt.want, diff)
		}
	}
	if r, err := Survey(t.Context(), store.Within(storage, f.lineage(t, storage)), report.State{}); err != nil || len(r.Holes) > 0 || r.Proof == nil {
		t.Errorf("Survey = %+v (%v), want a proof and no holes", r, err)
	}
}

// In the fixture, etcd told the TTL of revision 2 late, and that of revision 3 never. A restore test built a copy of
// revision 3, and the users changed before and after it.
func TestRestore_LeasesAndUsersOfFormat14(t *testing.T) {
	t.Parallel()
	storage, err := store.NewDirectory(filepath.Join("testdata", "format14"))
	if err != nil {
		t.Fatal(err)
	}
	type state struct {
		Users   []string
		TTLs    []uint64
		Unknown int
	}
	for revision, want := range map[int64]state{
		1: {},
		2: {Users: []string{"first"}, TTLs: []uint64{36000}},
		3: {Users: []string{"second"}, TTLs: []uint64{36000, fallbackTTL}, Unknown: 1},
	} {
		p, err := Find(t.Context(), storage, Target{Revision: revision})
		if err != nil {
			t.Fatal(err)
		}
		out := filepath.Join(t.TempDir(), "out.db")
		built, err := Build(t.Context(), storage, p, t.TempDir(), out)
		got := state{Unknown: built.UnknownTTLs}
		err = errors.Join(err, datadir.View(out, func(tx *bolt.Tx) error {
			return errors.Join(tx.Bucket([]byte("authUsers")).ForEach(func(name, _ []byte) error {
				got.Users = append(got.Users, string(name))
				return nil
			}), tx.Bucket([]byte(datadir.LeaseBucket)).ForEach(func(_, record []byte) error {
				_, seconds := findField(record, leaseTTLField)
				got.TTLs = append(got.TTLs, seconds)
				return nil
			}))
		}))
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("revision %d (%v): %s", revision, err, diff)
		}
	}
}

func (former) lineage(t *testing.T, storage store.Store) string {
	t.Helper()
	lineages, err := Lineages(t.Context(), storage)
	if err != nil || len(lineages) != 1 {
		t.Fatalf("got lineages %v (%v), want one", lineages, err)
	}
	return lineages[0].ID
}

func keysOf(t *testing.T, storage store.Store, to Target) (Point, []key) {
	t.Helper()
	p, err := Find(t.Context(), storage, to)
	if err != nil {
		t.Fatal(err)
	}
	out := filepath.Join(t.TempDir(), "out.db")
	if _, err := Build(t.Context(), storage, p, t.TempDir(), out); err != nil {
		t.Fatal(err)
	}
	var keys []key
	if err := RevisionsAfter(out, 0, func(r Revision) error {
		for _, e := range r.Events {
			var kv mvccpb.KeyValue
			if err := proto.Unmarshal(e.Record, &kv); err != nil {
				return err
			}
			keys = append(keys, key{kv.GetKey(), kv.GetValue(), kv.GetModRevision(), kv.GetVersion()})
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(keys, func(a, b key) int { return bytes.Compare(a.Key, b.Key) })
	return p, keys
}
