package archive

import (
	"encoding/binary"
	"path/filepath"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

func emptyDatabase(t *testing.T) *database {
	t.Helper()
	d, err := newDatabase(filepath.Join(t.TempDir(), "db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.discard)
	return d
}

// A restore's time follows the uncommitted entries that each insertion moves, and the number of commits.
func TestDatabase_PutMovesFewEntries(t *testing.T) {
	t.Parallel()
	const keys = 20_000
	for name, tt := range map[string]struct {
		key     func(i int) int
		commits int
	}{
		"in order":                       {func(i int) int { return i }, 0},
		"large segments, newest first":   {func(i int) int { return keys - i/5000*5000 + i%5000 }, 3},
		"small segments, newest first":   {func(i int) int { return keys - i/10*10 + i%10 }, keys / maxMoved},
		"unused leases between the used": {func(i int) int { return 2*i%keys + 2*i/keys }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := emptyDatabase(t)
			var uncommitted []int
			first := d.tx.ID()
			for i := range keys {
				before, key := d.tx.ID(), tt.key(i)
				if err := d.put(datadir.KeyBucket, binary.BigEndian.AppendUint64(nil, uint64(key)), nil); err != nil {
					t.Fatal(err)
				}
				if d.tx.ID() != before {
					uncommitted = nil
				}
				at, _ := slices.BinarySearch(uncommitted, key)
				if moved := len(uncommitted) - at; moved > maxMoved {
					t.Fatalf("put %d moves %d entries", i, moved)
				}
				uncommitted = slices.Insert(uncommitted, at, key)
			}
			if commits := d.tx.ID() - first; commits > tt.commits {
				t.Errorf("it took %d commits, want at most %d", commits, tt.commits)
			}
		})
	}
}
