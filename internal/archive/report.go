package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// State is the progress that an archiver reports.
type State struct {
	Lineage string `json:"lineage,omitempty"`
	// Until is the time up to which all writes can be restored from the store, and Revision is the last of them.
	Until    time.Time `json:"until,omitzero"`
	Revision int64     `json:"revision,omitempty"`
	// Gaps is the number of gaps that began while this archiver was running.
	Gaps int `json:"gaps,omitempty"`
	// Problem is the archiver's current error, or "". Fault is its cause.
	Problem string `json:"problem,omitempty"`
	Fault   Fault  `json:"fault,omitempty"`
	// Blocked reports whether that error keeps new writes from being stored.
	Blocked bool `json:"blocked,omitempty"`
}

// IsHead reports whether an object only records that nothing was written. Its name begins with the lineage.
func IsHead(name string) bool {
	_, name, _ = strings.Cut(name, "/")
	return strings.HasPrefix(name, headDir)
}

// IsFullCopy reports whether an object holds a full copy of the database.
func IsFullCopy(name string) bool { return strings.HasSuffix(name, fullSuffix) }

// NoteStored advances the state when an object has been uploaded. Its name begins with the lineage.
func (s *State) NoteStored(name string) {
	lineage, name, _ := strings.Cut(name, "/")
	if s.Lineage != lineage {
		*s = State{Lineage: lineage, Gaps: s.Gaps}
	}
	if segment, ok := parseSegment(name); ok && segment.Last > s.Revision {
		s.Revision, s.Until = segment.Last, segment.Until
	}
	if revision, at, ok := parseMark(headDir, name); ok && at.After(s.Until) {
		s.Revision, s.Until = revision, at
	}
}

// Report is what an archiver reports to the operator.
type Report struct {
	State
	// Rivalry is nil until the folder has been listed.
	Rivalry *Rivalry `json:"rivalry,omitempty"`
	// From is the earliest time in the lineage that can be restored.
	From time.Time `json:"from,omitzero"`
	// Holes are the later time ranges that cannot be restored.
	Holes []Hole `json:"holes,omitempty"`
	// Locked is the time range with backups that the current keys cannot decrypt; nil if there are none.
	Locked *Hole `json:"locked,omitempty"`
	// Unreadable reports whether the archiver keeps failing to read what it stores. Problem says why.
	Unreadable bool `json:"unreadable,omitempty"`
	// Bytes is the size of the lineage in the store.
	Bytes int64 `json:"bytes,omitempty"`
	// Proof is the newest verification, or nil before the first.
	Proof *Proof `json:"proof,omitempty"`
	// Lost are revisions that no segment has, between others that are there.
	Lost []Hole `json:"-"`
	// Marked are names of objects that a reader found damaged.
	Marked []string `json:"-"`
	// Undescribed means that the lineage's own description is missing.
	Undescribed bool `json:"-"`
}

// NeedsKey reports whether the newest state cannot be restored with the current keys.
func (r Report) NeedsKey() bool { return r.Locked != nil && r.Locked.Open }

// Taken is an on-demand or scheduled copy.
type Taken struct {
	Lineage Lineage
	Full    Full
	// Time is when the cluster had this state. The copy is older if nothing was written since it was taken.
	Time time.Time
}

// Made is the result of an on-demand or scheduled copy, as reported to the operator.
type Made struct {
	Lineage  string    `json:"lineage"`
	Revision int64     `json:"revision"`
	Time     time.Time `json:"time"`
	// Size is the database size in bytes.
	Size int64 `json:"size"`
	// Etcd is the etcd version that served the newest copy in its restore test.
	Etcd string `json:"etcd"`
	// From is the earliest time in the lineage that can be restored.
	From time.Time `json:"from"`
	// Bytes is the size of the lineage in the store.
	Bytes int64 `json:"bytes"`
	// KeyIDs identify the keys that decrypt the copy, and Locked is as in Report.
	KeyIDs []string `json:"keyIDs,omitempty"`
	Locked *Hole    `json:"locked,omitempty"`
	// Rivalry is set for scheduled snapshots.
	Rivalry *Rivalry `json:"rivalry,omitempty"`
	// Problem is an error that occurred after the copy was stored.
	Problem string `json:"problem,omitempty"`
}

// maxProblem leaves room for the rest in the termination message of a container.
const maxProblem = 1200

// Report builds the report for the copy. The argument failed is an error that occurred after the copy was stored.
func (t Taken) Report(ctx context.Context, storage store.Store, failed error) (Made, error) {
	storage = store.Within(storage, t.Lineage.ID)
	survey, err := Survey(ctx, storage, State{})
	if err != nil {
		return Made{}, err
	}
	m := Made{
		Lineage: t.Lineage.ID, Revision: t.Full.Revision, Time: t.Time, Size: t.Full.Size, From: survey.From,
		Bytes: survey.Bytes, Locked: survey.Locked,
	}
	if survey.Proof != nil {
		m.Etcd = survey.Proof.Etcd
	}
	if failed != nil {
		m.Problem = failed.Error()
		m.Problem = m.Problem[:min(len(m.Problem), maxProblem)]
	}
	return m, nil
}

// Survey reports the contents of a lineage. It checks for everything that an archiver knows it has stored, if any.
func Survey(ctx context.Context, storage store.Store, stored State) (Report, error) {
	return KeyChecks{}.Survey(ctx, storage, stored)
}

// Survey is like the function of that name, but opens no object that was checked before.
func (k KeyChecks) Survey(ctx context.Context, storage store.Store, stored State) (Report, error) {
	c, err := ReadCatalogue(ctx, storage)
	if err != nil {
		return Report{}, err
	}
	if c, err = k.check(ctx, storage, c.Sound(), maxOlderChecks); err != nil {
		return Report{}, err
	}
	c.reached(stored.Revision, stored.Until)
	spans := spared(c.Spans(), c.Points)
	r := Report{Bytes: c.Bytes, Lost: c.lost(spans), Marked: c.Marked, Undescribed: c.undescribed}
	r.Lineage, r.Holes, r.Locked = stored.Lineage, c.holes(spans), c.lockedRange()
	if spans = spared(c.unlocked().Spans(), c.Points); len(spans) > 0 {
		last := spans[len(spans)-1]
		r.From, r.Until, r.Revision = spans[0].From, last.Until, last.Last
	}
	proofs, err := readProofs(ctx, storage)
	proofs = slices.DeleteFunc(proofs, func(p Proof) bool { return k[p.Full] })
	if err != nil || len(proofs) == 0 {
		return r, err
	}
	newest := slices.MaxFunc(proofs, func(a, b Proof) int { return a.At.Compare(b.At) })
	r.Proof = &newest
	return r, nil
}

// spared leaves out the copies before the window that are there only because they have a name.
func spared(spans []Span, points []Named) []Span {
	for len(spans) > 1 && spans[0].First == spans[0].Last &&
		slices.ContainsFunc(points, func(n Named) bool { return n.Revision == spans[0].First }) {
		spans = spans[1:]
	}
	return spans
}
