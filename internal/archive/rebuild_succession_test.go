package archive

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

// TestARestoreNeverGuessesBetweenLineages lets clusters that share a folder overlap, fork, stop and come back.
func TestARestoreNeverGuessesBetweenLineages(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		w := newSites(t)
		for range rapid.IntRange(4, 20).Draw(t, "steps") {
			w.anything()
			w.pass()
			seen[w.askNewest()]++
		}
		seen[w.askTime()]++
		seen[w.askAgain()]++
	})
	t.Log(seen)
}

// askNewest checks that a restore of the newest state drops only writes that someone knowingly gave up, and that a
// refusal lists the choices.
func (w *sites) askNewest() string {
	p, err := Find(w.t.Context(), w.storage, Target{})
	if err != nil {
		for _, s := range w.where(isBackedUp) {
			if text := err.Error(); !IsRefusal(err) || !strings.Contains(text, s.lineage) && !strings.Contains(text, " more (") {
				w.t.Fatalf("the refusal does not offer %s: %v", s.lineage, err)
			}
		}
		if len(err.Error()) > 1600 {
			w.t.Fatalf("the refusal does not fit in a status: %v", err)
		}
		return "newest refused"
	}
	chosen := w.of(p.Lineage.ID)
	if p.Path.Revision != chosen.revision() {
		w.t.Fatalf("revision %d of %s is restored, want %d", p.Path.Revision, chosen.lineage, chosen.revision())
	}
	known := slices.Clone(chosen.writes())
	for _, s := range w.where(isArchived) {
		if known = append(known, s.gaveUp...); s.running && s != chosen {
			w.t.Fatalf("%s is restored, although %s is still being written", chosen.lineage, s.lineage)
		}
	}
	for _, write := range w.archivedWrites() {
		if !slices.Contains(known, write) {
			w.t.Fatalf("%s is restored, which silently drops write %d", chosen.lineage, write)
		}
	}
	return "newest restored"
}

// askTime checks that a time returns the state of the only cluster that was running then.
func (w *sites) askTime() string {
	at := rapid.SampledFrom(slices.SortedFunc(maps.Keys(w.running), time.Time.Compare)).Draw(w.t, "time")
	p, err := Find(w.t.Context(), w.storage, Target{Time: at})
	if err != nil {
		if !IsRefusal(err) || len(w.running[at]) == 1 && !strings.Contains(err.Error(), "several lineages") {
			w.t.Fatalf("the time %s is refused: %v", at, err)
		}
		return "time refused"
	}
	for s, revision := range w.running[at] {
		if s.lineage == p.Lineage.ID && revision != p.Path.Revision || s.lineage != p.Lineage.ID && !s.dismissed {
			w.t.Fatalf("revision %d of %s is restored, but %s was at %d then", p.Path.Revision, p.Lineage.ID, s.lineage, revision)
		}
	}
	return "time restored"
}

// askAgain applies the manifest of an earlier one-time restore to a new cluster.
func (w *sites) askAgain() string {
	s := w.pick(func(s *site) bool { return isArchived(s) && s.target.requestKey() != "" && !s.dismissed })
	if s == nil {
		return "no one-time restore"
	}
	target := s.target
	target.Cluster = 0xbeef
	_, err := Find(w.t.Context(), w.storage, target)
	if !IsRefusal(err) || !strings.Contains(err.Error(), "already ran") || !strings.Contains(err.Error(), `to "beef"`) ||
		len(err.Error()) > 1600 {
		w.t.Fatalf("a restore that was left in the manifest gives the error %v", err)
	}
	target.Replaces = target.Cluster
	if p, err := Find(w.t.Context(), w.storage, target); err != nil || p.Lineage.ID != target.Lineage {
		w.t.Fatalf("the same restore on purpose gives %v, %v", p, err)
	}
	return "stale restore refused"
}

// TestFind_ConsecutiveDisasters runs one cluster at a time: each is lost, replaced or recovered.
func TestFind_ConsecutiveDisasters(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newSites(t)
		current := w.all[0]
		for range rapid.IntRange(2, 6).Draw(t, "disasters") {
			for range rapid.IntRange(0, 2).Draw(t, "writes") {
				w.write(current)
			}
			w.pass()
			before := current
			switch rapid.SampledFrom([]string{"lost", "replaced", "recovered", "recreated empty"}).Draw(t, "disaster") {
			case "lost":
				before.running = false
				if current = w.restore(Target{}, nil); current != nil && !slices.Equal(current.writes(), before.writes()) {
					t.Fatalf("the restored cluster has the writes %v, want %v", current.writes(), before.writes())
				}
			case "replaced":
				current = w.restore(w.drawTarget(), before)
			case "recovered":
				current = w.recover(before)
			case "recreated empty":
				before.running = false
				empty := w.start(1, nil, salvage.Origin{})
				w.archive(empty)
				w.write(empty)
				current = w.restore(Target{Lineage: before.lineage}, empty)
			}
			if current == nil {
				t.Fatal("the restore was refused")
			}
			w.archive(current)
			w.pass()
			r, err := Rivals(t.Context(), w.storage, current.lineage, nil, w.now)
			if outcome := w.askNewest(); outcome != "newest restored" || err != nil || len(r.Rivals) > 0 {
				t.Fatalf("%s, and the rivals are %+v (%v)", outcome, r.Rivals, err)
			}
		}
	})
}
