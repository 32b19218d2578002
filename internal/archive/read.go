package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
)

// Answer writes the answer to a request of the plugin. It changes nothing in the store, and keeps temporary files in
// the directory work.
func Answer(ctx context.Context, storage store.Store, q query.Request, work string, out io.Writer) error {
	all, err := readLineages(ctx, storage)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return ErrEmpty
	}
	a := answer{Request: q, all: all, to: query.NewWriter(out)}
	switch q.Kind {
	case query.KindLog:
		err = a.sendLog()
	case query.KindFind:
		err = a.sendFound(ctx)
	case query.KindState:
		err = a.sendState(ctx, work)
	case query.KindChanges:
		err = a.readLog(ctx, a.sendChange)
	case query.KindWrites:
		err = a.readLog(ctx, a.sendWrites)
	default:
		err = fmt.Errorf("the request %q is unknown: upgrade the operator to the plugin's version", q.Kind)
	}
	if err != nil {
		return err
	}
	return a.to.Send(query.Message{End: true})
}

// answer is a request, and what is needed to answer it.
type answer struct {
	query.Request
	all []indexedLineage
	to  *query.Writer
}

// ownLineage returns the lineage that the running cluster writes. A cluster that was rolled back keeps its ID, so it is
// the last of those with that ID.
func (a answer) ownLineage() (indexedLineage, bool) {
	for _, h := range slices.Backward(a.all) {
		if h.Cluster == a.Cluster && a.Cluster != 0 {
			return h, true
		}
	}
	return indexedLineage{}, false
}

// selectLineage returns the lineage that the request names, or else the cluster's own.
func (a answer) selectLineage() (indexedLineage, error) {
	if a.Lineage != "" {
		return chooseLineage(a.all, Target{Lineage: a.Lineage})
	}
	if l, found := a.ownLineage(); found {
		return l, nil
	}
	return indexedLineage{}, Refuse(errors.New("the archive has no lineage of this cluster yet. " +
		"Choose another with --lineage: " + describeLineages(a.all, a.all)))
}

func (a answer) identifyLineage(l indexedLineage) query.History {
	own, _ := a.ownLineage()
	return query.History{Lineage: l.ID, Own: l.ID == own.ID, Label: l.formatLabel(a.all), Newest: l.lastRevision()}
}

// sendFound resolves a target like a restore, but accepts no approximation of a time.
func (a answer) sendFound(ctx context.Context) error {
	l, err := a.selectLineage()
	if err == nil && a.identifyLineage(l).Own && l.lastRevision() > 0 && a.Time.After(l.lastWritten()) {
		found := query.Found{History: a.identifyLineage(l), Revision: l.lastRevision(), Behind: true}
		return a.to.Send(query.Message{Found: &found})
	}
	p, err := findIn(ctx, a.all, Target{Lineage: a.Lineage, Revision: a.Revision, Time: a.Time})
	if err != nil {
		return err
	}
	if p.Path.Snapshot || p.ArrivalOnly {
		return Refuse(fmt.Errorf("the state at %s is not known exactly. The nearest is %s: use --revision %d",
			timeText(a.Time), p, p.Path.Revision))
	}
	l = indexedLineage{Lineage: p.Lineage, LineageIndex: p.index}
	return a.to.Send(query.Message{Found: &query.Found{History: a.identifyLineage(l), Revision: p.Path.Revision}})
}
