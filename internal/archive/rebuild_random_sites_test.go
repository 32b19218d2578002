package archive

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// site is a cluster that may back up to the shared folder.
type site struct {
	id      uint64
	running bool
	origin  salvage.Origin
	// first is the revision with which it started, and has are the writes that it had at each revision since.
	first int64
	has   [][]int
	// lineage is empty until its archiver has started.
	lineage string
	// target is the restore with which it began, and gaveUp are the writes that its owner knowingly left behind.
	target Target
	gaveUp []int
	// dismissed reports whether it was declared superseded, and has not run since.
	dismissed bool
}

func (s *site) revision() int64 { return s.first + int64(len(s.has)) - 1 }

func (s *site) writes() []int { return s.has[len(s.has)-1] }

// sites is everything that happened to the clusters of one folder.
type sites struct {
	t       *rapid.T
	storage memoryStore
	now     time.Time
	all     []*site
	count   int
	// running has, for each past moment, the revisions of the clusters that were being backed up.
	running map[time.Time]map[*site]int64
}

func (w *sites) must(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *sites) where(is func(*site) bool) []*site {
	return slices.DeleteFunc(slices.Clone(w.all), func(s *site) bool { return !is(s) })
}

// pick returns a random cluster that matches, or nil.
func (w *sites) pick(is func(*site) bool) *site {
	could := w.where(is)
	if len(could) == 0 {
		return nil
	}
	return could[rapid.IntRange(0, len(could)-1).Draw(w.t, "cluster")]
}

func isRunning(s *site) bool { return s.running }

func isArchived(s *site) bool { return s.lineage != "" }

func isBackedUp(s *site) bool { return s.running && s.lineage != "" }

func (w *sites) of(lineage string) *site {
	return w.where(func(s *site) bool { return s.lineage == lineage })[0]
}

// archivedWrites are all writes in the folder.
func (w *sites) archivedWrites() (all []int) {
	for _, s := range w.where(isArchived) {
		all = append(all, s.writes()...)
	}
	return all
}

// start adds a running cluster.
func (w *sites) start(revision int64, writes []int, origin salvage.Origin) *site {
	s := &site{id: uint64(len(w.all) + 1), running: true, first: revision, has: [][]int{writes}, origin: origin}
	if !origin.At.IsZero() {
		s.origin.Cluster = s.id
	}
	w.all = append(w.all, s)
	return s
}

// archive starts a cluster's archiver, which stores a full copy.
func (w *sites) archive(s *site) {
	w.now = w.now.Add(time.Second)
	s.lineage = fmt.Sprintf("%s-%08d", w.now.Format(lineageTime), s.id)
	storage := store.Within(w.storage, s.lineage)
	f := Full{Revision: s.revision(), Compacted: s.revision(), Size: 1, Sum: "a", Taken: w.now, Origin: s.origin}
	w.must(writeJSON(w.t.Context(), storage, lineageName, Lineage{ID: s.lineage, Created: w.now, Cluster: s.id}))
	w.must(storage.Create(w.t.Context(), f.Name(), strings.NewReader("a copy")))
	w.must(writeJSON(w.t.Context(), storage, f.descriptionName(), f))
	s.first, s.has = s.revision(), [][]int{s.writes()}
}

func (w *sites) write(s *site) {
	w.count++
	w.now = w.now.Add(time.Second)
	s.has = append(s.has, append(slices.Clone(s.writes()), w.count))
	if isArchived(s) {
		segment, content := sealed(w.t, []Revision{{Number: s.revision(), Time: w.now, Events: []Event{{Record: []byte("x")}}}})
		w.must(w.storage.Create(w.t.Context(), s.lineage+"/"+segment.Name(), bytes.NewReader(content)))
	}
}

// pass lets so much time pass that only running archivers count as active.
func (w *sites) pass() {
	w.now = w.now.Add(2 * time.Minute)
	w.running[w.now] = map[*site]int64{}
	for _, s := range w.where(isBackedUp) {
		w.running[w.now][s], s.dismissed = s.revision(), false
		w.must(w.storage.Create(w.t.Context(), s.lineage+"/"+logname.Mark(logname.HeadDir, s.revision(), w.now), strings.NewReader("x")))
	}
	w.now = w.now.Add(time.Second)
}

// drawTarget returns the newest state, or a one-time target that names its lineage.
func (w *sites) drawTarget() Target {
	s := w.pick(isArchived)
	switch rapid.SampledFrom([]string{"newest", "lineage", "revision"}).Draw(w.t, "target") {
	case "lineage":
		return Target{Lineage: s.lineage}
	case "revision":
		return Target{Lineage: s.lineage, Revision: rapid.Int64Range(s.first, s.revision()).Draw(w.t, "revision")}
	default:
		return Target{}
	}
}

// restore starts a cluster from the folder, in the place of another one if that is given. It returns nil if refused.
func (w *sites) restore(target Target, replaced *site) *site {
	if replaced != nil {
		target.Replaces = replaced.id
	}
	p, err := Find(w.t.Context(), w.storage, target)
	if err != nil {
		return nil
	}
	from := w.of(p.Lineage.ID)
	s := w.start(p.Highest+salvage.RevisionBump, from.has[p.Path.Revision-from.first], p.Origin(target, w.now))
	if s.target = target; target.requestKey() != "" {
		s.gaveUp = w.archivedWrites()
	}
	if replaced != nil {
		if rapid.Bool().Draw(w.t, "written during the download") {
			w.write(replaced)
		}
		replaced.running, s.gaveUp = false, append(s.gaveUp, replaced.writes()...)
	}
	return s
}

// recover continues a cluster after a quorum loss.
func (w *sites) recover(lost *site) *site {
	lost.running = false
	s := w.start(lost.revision()+salvage.RevisionBump, lost.writes(),
		salvage.Origin{At: w.now, Replaces: lost.id, Recovered: true})
	s.gaveUp = lost.gaveUp
	return s
}

// dismiss has the owner of a cluster declare another lineage superseded.
func (w *sites) dismiss(own, other *site) {
	r, err := Rivals(w.t.Context(), w.storage, own.lineage, nil, w.now)
	w.must(err)
	isOther := func(r report.Rival) bool { return r.Lineage == other.lineage }
	if !slices.ContainsFunc(r.Rivals, isOther) {
		return // the status does not suggest it
	}
	r, err = Rivals(w.t.Context(), w.storage, own.lineage, []string{other.lineage}, w.now)
	w.must(err)
	if remains := slices.ContainsFunc(r.Rivals, isOther); remains && !other.running {
		w.t.Fatalf("%s has stopped and was dismissed, but is still a rival", other.lineage)
	} else if !remains {
		other.dismissed, own.gaveUp = true, append(own.gaveUp, other.writes()...)
	}
}

// canComeBack excludes a cluster whose replacement has no archiver yet. Its writes in that time look like those during
// the download, which the consent to replace it covers.
func (w *sites) canComeBack(s *site) bool {
	return !s.running && len(w.where(func(o *site) bool { return o.origin.Replaces == s.id && !isArchived(o) })) == 0
}

// anything performs one random step.
func (w *sites) anything() {
	on := func(is func(*site) bool, do func(*site)) {
		if s := w.pick(is); s != nil {
			do(s)
		}
	}
	archived := func(s *site) {
		if s != nil && rapid.IntRange(0, 3).Draw(w.t, "its archiver starts later") > 0 {
			w.archive(s)
		}
	}
	steps := map[string]func(){
		"write":     func() { on(isRunning, w.write) },
		"lose":      func() { on(isRunning, func(s *site) { s.running = false }) },
		"come back": func() { on(w.canComeBack, func(s *site) { s.running = true }) },
		"archive":   func() { on(func(s *site) bool { return s.running && !isArchived(s) }, w.archive) },
		"empty":     func() { archived(w.start(1, nil, salvage.Origin{})) },
		"restore":   func() { archived(w.restore(w.drawTarget(), nil)) },
		"replace":   func() { on(isRunning, func(s *site) { archived(w.restore(w.drawTarget(), s)) }) },
		"recover":   func() { on(isRunning, func(s *site) { archived(w.recover(s)) }) },
		"dismiss":   func() { on(isBackedUp, func(own *site) { on(isArchived, func(o *site) { w.dismiss(own, o) }) }) },
	}
	steps[rapid.SampledFrom([]string{
		"write", "lose", "restore", "write", "lose", "empty", "come back", "archive", "replace", "recover", "dismiss",
	}).Draw(w.t, "step")]()
}

func newSites(t *rapid.T) *sites {
	w := &sites{t: t, storage: memoryStore{}, now: day(1), running: map[time.Time]map[*site]int64{}}
	w.archive(w.start(1, nil, salvage.Origin{}))
	w.pass()
	return w
}
