//go:build integration

package archive

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
)

// Each archiver resumes its own lineage.
func TestArchiver_SharedFolder(t *testing.T) {
	t.Parallel()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	var servers []*etcdtest.Server
	for range 2 {
		servers = append(servers, etcdtest.Start(t, "3.6", filepath.Join(t.TempDir(), "data")))
	}
	for restart := range 4 {
		server := servers[restart%2]
		a, end := archived(t, server, storage)
		reaches(t, a, puts(t, server.Client(), 5))
		reaches(t, a, puts(t, server.Client(), 5))
		end()
		c, err := ReadCatalogue(t.Context(), store.Within(storage, a.State().Lineage))
		if err != nil || time.Now().Before(c.activeUntil()) {
			t.Errorf("an archiver that has shut down counts as running until %s (%v)", c.activeUntil(), err)
		}
	}
	lineages, err := Lineages(t.Context(), storage)
	if err != nil || len(lineages) != 2 {
		t.Fatalf("got lineages %+v (%v), want one for each cluster", lineages, err)
	}
	r, err := Rivals(t.Context(), storage, lineages[1].ID, nil, time.Now())
	if err != nil || !r.StartedEmpty || len(r.Rivals) != 1 || r.Rivals[0].Lineage != lineages[0].ID {
		t.Errorf("Rivals of the second cluster = %+v (%v), want StartedEmpty with the first as rival", r, err)
	}
}
