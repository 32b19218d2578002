package archive

import (
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
)

func TestFindForRecovery_TwoLineagesOfOneCluster(t *testing.T) {
	t.Parallel()
	first, second := NewLineage(1, "", 0, day(1)), NewLineage(1, "", 0, day(2))
	for name, tt := range map[string]struct {
		parent, supersede string
		firstIsLonger     bool
		source, abandoned string
		superseded        bool
	}{
		"two snapshots began them at once":        {source: second.ID},
		"the rolled back cluster caught up":       {parent: first.ID, source: second.ID, abandoned: first.ID},
		"and its earlier lineage is superseded":   {parent: first.ID, supersede: first.ID, source: second.ID},
		"and its later lineage is superseded":     {parent: first.ID, supersede: second.ID, source: second.ID, superseded: true},
		"the rolled back cluster is still behind": {parent: first.ID, firstIsLonger: true, source: first.ID},
		"behind a superseded lineage":             {parent: first.ID, firstIsLonger: true, supersede: first.ID, source: first.ID, superseded: true},
	} {
		t.Run(name, func(t *testing.T) {
			folder, later := memoryStore{}, second
			later.Parent = tt.parent
			snapshotIn(t, folder, first)
			snapshotIn(t, folder, later)
			if tt.firstIsLonger {
				snapshotAt(t, folder, first, 9)
			}
			if tt.supersede != "" {
				supersede(t, folder, tt.supersede)
			}
			p, err := FindForRecovery(t.Context(), folder, Target{Cluster: 1})
			if err != nil || p.Lineage.ID != tt.source || p.abandoned != tt.abandoned || p.superseded != tt.superseded {
				t.Errorf("the source is %s (superseded: %t), and %q is abandoned (%v), want %+v", p.Lineage.ID, p.superseded, p.abandoned, err, tt)
			}
		})
	}
}

// supersede has the other of two lineages supersede the named one.
func supersede(t *testing.T, folder store.Store, id string) {
	t.Helper()
	all, err := readLineages(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range all {
		if _, err := rivalsIn(t.Context(), all, l.ID, []string{id}, day(3)); err != nil {
			t.Fatal(err)
		}
	}
}
