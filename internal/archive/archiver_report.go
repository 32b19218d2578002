package archive

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// Report is what an archiver reports to the operator.
type Report struct {
	State
	// Rivalry is nil until the folder has been listed.
	Rivalry *Rivalry `json:"rivalry,omitempty"`
	// From is the earliest time in the lineage that can be restored.
	From time.Time `json:"from,omitzero"`
	// Holes are the later time ranges that cannot be restored.
	Holes []Hole `json:"holes,omitempty"`
	// Bytes is the size of the lineage in the store.
	Bytes int64 `json:"bytes,omitempty"`
	// Proof is the newest verification, or nil before the first.
	Proof *Proof `json:"proof,omitempty"`
	// lost are revisions that no segment has, between others that are there.
	lost []Hole
	// marked are names of objects that a reader found damaged.
	marked []string
	// undescribed means that the lineage's own description is missing.
	undescribed bool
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
	// Rivalry is set for scheduled snapshots.
	Rivalry *Rivalry `json:"rivalry,omitempty"`
	// Problem is an error that occurred after the copy was stored.
	Problem string `json:"problem,omitempty"`
}

// maxProblem leaves room for the rest in the termination message of a container.
const maxProblem = 2000

// Tell builds the report for the copy. The argument failed is an error that occurred after the copy was stored.
func (t Taken) Tell(ctx context.Context, storage store.Store, failed error) (Made, error) {
	storage = store.Within(storage, t.Lineage.ID)
	survey, err := Survey(ctx, storage)
	if err != nil {
		return Made{}, err
	}
	m := Made{
		Lineage: t.Lineage.ID, Revision: t.Full.Revision, Time: t.Time, Size: t.Full.Size, From: survey.From,
		Bytes: survey.Bytes,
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

// Survey reports the contents of a lineage.
func Survey(ctx context.Context, storage store.Store) (Report, error) {
	return survey(ctx, storage, State{})
}

// survey checks for everything that an archiver knows it has stored.
func survey(ctx context.Context, storage store.Store, stored State) (Report, error) {
	c, err := ReadCatalogue(ctx, storage)
	if err != nil {
		return Report{}, err
	}
	c = c.sound()
	c.reached(stored.Revision, stored.Until)
	spans := spared(c.Spans(), c.Points)
	r := Report{Bytes: c.Bytes, lost: c.lost(spans), marked: c.marked, undescribed: c.undescribed}
	r.Lineage = stored.Lineage
	if r.Holes = c.holes(spans); len(spans) > 0 {
		last := spans[len(spans)-1]
		r.From, r.Until, r.Revision = spans[0].From, last.Until, last.Last
	}
	proofs, err := readProofs(ctx, storage)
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

func readProofs(ctx context.Context, storage store.Store) ([]Proof, error) {
	objects, err := storage.List(ctx, proofDir)
	if err != nil {
		return nil, err
	}
	var proofs []Proof
	for _, o := range objects {
		var p Proof
		err := readJSON(ctx, storage, o.Name, &p)
		if err != nil && !errors.As(err, new(*Damaged)) {
			return nil, err
		}
		if err == nil { // what cannot be read proves nothing
			proofs = append(proofs, p)
		}
	}
	return proofs, nil
}
