//go:build integration

package archiver

import (
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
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
		servers = append(servers, etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data")))
	}
	previous := ""
	for restart := range 4 {
		server := servers[restart%2]
		a, end := archived(t, server, storage)
		reaches(t, a, puts(t, server.Client(), 5))
		reaches(t, a, puts(t, server.Client(), 5))
		end()
		if previous != "" {
			r, err := archive.Rivals(t.Context(), storage, previous, nil, time.Now())
			if err != nil || len(r.Rivals) != 1 || r.Rivals[0].Active {
				t.Errorf("got rivals %+v (%v), want one whose archiver has shut down", r.Rivals, err)
			}
		}
		previous = a.State().Lineage
	}
	lineages, err := archive.Lineages(t.Context(), storage)
	if err != nil || len(lineages) != 2 {
		t.Fatalf("got lineages %+v (%v), want one for each cluster", lineages, err)
	}
	r, err := archive.Rivals(t.Context(), storage, lineages[1].ID, nil, time.Now())
	if len(r.Others) != 1 || r.Others[0].Lineage != lineages[0].ID || r.Others[0].From.IsZero() {
		t.Errorf("the other lineages are %+v, want the first", r.Others)
	}
	if err != nil || !r.StartedEmpty || len(r.Rivals) != 1 || r.Rivals[0].Lineage != lineages[0].ID {
		t.Errorf("Rivals of the second cluster = %+v (%v), want StartedEmpty with the first as rival", r, err)
	}
}

func TestArchiver_RestoredClusterLeavesUndescribedLineage(t *testing.T) {
	t.Parallel()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	server := etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data"))
	a, end := archived(t, server, storage)
	reaches(t, a, puts(t, server.Client(), 5))
	reaches(t, a, puts(t, server.Client(), 5))
	end()
	former := a.State().Lineage
	if err := storage.Delete(t.Context(), former+"/lineage.json"); err != nil {
		t.Fatal(err)
	}
	server, _ = restored(t, scope.EtcdMinor(), storage, archive.Target{}, "--bump-revision=1000000000", "--mark-compacted")
	a, _ = archived(t, server, storage)
	if reaches(t, a, puts(t, server.Client(), 5)); a.State().Lineage == former {
		t.Error("the restored cluster continues the former one's lineage")
	}
}

// Two restores on the same day get revisions that are close to each other.
func TestCheckLineage_UndescribedLineageOfARestoredCluster(t *testing.T) {
	t.Parallel()
	c := etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data")).Client()
	put, err := c.Put(t.Context(), "key", "value")
	if err != nil {
		t.Fatal(err)
	}
	for origin, want := range map[uint64]error{put.Header.ClusterId: nil, put.Header.ClusterId + 1: errDiverged} {
		a, err := New(Options{Client: c, Work: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		a.lineage.ID, a.full.Origin.Cluster = "l", origin
		a.last = archive.Revision{Number: 1, Events: []archive.Event{{}}}
		if _, err := a.checkLineage(t.Context()); !errors.Is(err, want) {
			t.Errorf("with a copy of cluster %x, the error is %v, want %v", origin, err, want)
		}
	}
}
