package archive

import (
	"errors"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// figures counts the outcomes of TestRestore_ExactOrRefused.
type figures struct{ lineages, damages, restores, refusals, ends int }

// TestRestore_ExactOrRefused damages archives of random lineages, and asks for random states.
func TestRestore_ExactOrRefused(t *testing.T) {
	t.Parallel()
	var seen figures
	work := workplace(t)
	rapid.Check(t, func(t *rapid.T) {
		seen.lineages++
		p := drawPast(t, work, 2, day(1))
		storage := memoryStore{}
		id := NewLineage(1, "", 0, time.Now()).ID
		lineage := store.Within(storage, id)
		if err := writeJSON(t.Context(), lineage, lineageName, Lineage{ID: id, Created: day(1)}); err != nil {
			t.Fatal(err)
		}
		p.archive(t, lineage)
		for range rapid.IntRange(0, 3).Draw(t, "damages") {
			damage(t, storage)
			seen.damages++
		}
		for range 3 {
			p.ask(t, storage, &seen)
		}
		p.inspect(t, storage)
	})
	t.Logf("%d lineages, %d damaged objects, %d exact restores, %d refusals, %d that reported where the archive ends",
		seen.lineages, seen.damages, seen.restores, seen.refusals, seen.ends)
}

// ask restores a random state and compares it.
func (p *past) ask(t *rapid.T, storage memoryStore, seen *figures) {
	target, want := Target{}, p.last()
	switch rapid.SampledFrom([]string{"newest", "revision", "time", "name"}).Draw(t, "asked for") {
	case "revision":
		want = rapid.Int64Range(p.first(), p.last()).Draw(t, "revision")
		target.Revision = want
	case "time":
		end := p.at(p.last()).Time.Add(10 * time.Second)
		seconds := rapid.IntRange(0, int(end.Sub(day(1)).Seconds())).Draw(t, "seconds")
		target.Time = day(1).Add(time.Duration(seconds) * time.Second)
		want = p.by(target.Time)
	case "name":
		target.Name = "before-upgrade"
		want = p.named
	}
	point, err := Find(t.Context(), storage, target)
	out := filepath.Join(p.work, "out.db")
	if err == nil {
		err = buildEither(t, storage, point, p.work, out)
	}
	if err != nil {
		p.refused(t, err)
		seen.refusals++
		return
	}
	got := point.Path.Revision
	if target == (Target{}) && got < want && mentionsNoLaterRevision(storage, got) {
		if !strings.Contains(point.String(), "the newest in the archive") {
			t.Fatalf("revision %d was restored as the newest instead of %d, and the message is only %q", got, want, point)
		}
		want = got
		seen.ends++
	}
	if !target.Time.IsZero() && got >= p.by(target.Time.Add(-timePrecision)) && got <= p.by(target.Time.Add(timePrecision)) {
		want = got
	}
	if got != want {
		t.Fatalf("%+v restored revision %d, want %d", target, got, want)
	}
	if diff := cmp.Diff(p.state(want), restoredKeys(t, out)); diff != "" {
		t.Fatalf("the state of revision %d differs: %s", want, diff)
	}
	seen.restores++
}

// inspect checks that a recovery is offered the last revision that a restore accepts, and reports what it lacks.
func (p *past) inspect(t *rapid.T, storage memoryStore) {
	out := filepath.Join(p.work, "out.db")
	restores := func(revision int64) bool {
		point, err := Find(t.Context(), storage, Target{Revision: revision})
		if err == nil {
			_, err = BuildDatabase(t.Context(), storage, point, p.work, out)
		}
		return err == nil
	}
	r, err := InspectNewest(t.Context(), storage, Target{}, p.work, out)
	for revision := max(r.Revision+1, p.first()); revision <= p.last(); revision++ {
		if restores(revision) {
			t.Fatalf("revision %d can be restored, but the inspection offers %d (%v)", revision, r.Revision, err)
		}
	}
	if err == nil && (!restores(r.Revision) || !mentionsNoLaterRevision(storage, max(r.Revision, r.Reached))) {
		t.Fatalf("the inspection offers too much, or hides a loss: %+v", r)
	}
}

// buildEither builds a snapshot, or a member's database whose digest it checks.
func buildEither(t *rapid.T, storage store.Store, point Point, work, out string) error {
	if rapid.Bool().Draw(t, "snapshot") {
		_, err := Build(t.Context(), storage, point, work, out)
		return err
	}
	folded, err := BuildDatabase(t.Context(), storage, point, work, out)
	if err != nil {
		return err
	}
	if has, err := datadir.Digest(out); err != nil || has != folded.Digest {
		t.Fatalf("the database has the digest %+v (%v), want %+v", has, err, folded.Digest)
	}
	return nil
}

// refused checks that the neighboring revisions in a refusal exist.
func (p *past) refused(t *rapid.T, err error) {
	u, is := errors.AsType[*Unavailable](err)
	if !is {
		return
	}
	for _, m := range []*report.Moment{u.Before, u.After} {
		if m != nil && (m.Revision < p.first()-1 || m.Revision > p.last()) {
			t.Fatalf("the refusal %q names a revision that never existed", err)
		}
	}
}

// mentionsNoLaterRevision reports whether no object name mentions a later revision.
func mentionsNoLaterRevision(storage memoryStore, revision int64) bool {
	for name := range maps.Keys(storage) {
		_, name, _ = strings.Cut(name, "/")
		f, isFull := parseFull(name)
		s, isSegment := logname.ParseSegment(name)
		r, _, isHead := logname.ParseMark(logname.HeadDir, name)
		if isFull && f.Revision > revision || isSegment && s.Last > revision || isHead && r > revision {
			return false
		}
	}
	return true
}
