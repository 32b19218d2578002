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
	all, err := histories(ctx, storage)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return ErrEmpty
	}
	a := answer{Request: q, all: all, to: query.NewWriter(out)}
	switch q.Kind {
	case query.KindLog:
		err = a.log()
	case query.KindFind:
		err = a.find(ctx)
	case query.KindState:
		err = a.state(ctx, work)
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
	all []history
	to  *query.Writer
}

// own returns the history that the running cluster writes. A cluster that was rolled back keeps its ID, so it is the
// last of those with that ID.
func (a answer) own() (history, bool) {
	for _, h := range slices.Backward(a.all) {
		if h.Cluster == a.Cluster && a.Cluster != 0 {
			return h, true
		}
	}
	return history{}, false
}

// selected returns the history that the request names, or else the cluster's own.
func (a answer) selected() (history, error) {
	if a.Lineage != "" {
		return choose(a.all, Target{Lineage: a.Lineage})
	}
	if h, found := a.own(); found {
		return h, nil
	}
	return history{}, Refuse(errors.New("the archive has no lineage of this cluster yet. Choose another with --lineage: " +
		labels(a.all, a.all)))
}

func (a answer) identify(h history) query.History {
	own, _ := a.own()
	return query.History{Lineage: h.ID, Own: h.ID == own.ID, Label: h.label(a.all), Newest: h.highest()}
}

// find resolves a target like a restore, but accepts no approximation of a time.
func (a answer) find(ctx context.Context) error {
	if h, err := a.selected(); err == nil && a.identify(h).Own && h.highest() > 0 && a.Time.After(h.lastWritten()) {
		return a.to.Send(query.Message{Found: &query.Found{History: a.identify(h), Revision: h.highest(), Behind: true}})
	}
	p, err := findIn(ctx, a.all, Target{Lineage: a.Lineage, Revision: a.Revision, Time: a.Time})
	if err != nil {
		return err
	}
	if p.Path.Snapshot || p.Came {
		return Refuse(fmt.Errorf("the state at %s is not known exactly. The nearest is %s: use --revision %d",
			timeText(a.Time), p, p.Path.Revision))
	}
	h := history{Lineage: p.Lineage, Catalog: p.held}
	return a.to.Send(query.Message{Found: &query.Found{History: a.identify(h), Revision: p.Path.Revision}})
}
