package undo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/objects"
)

// planObject brings back a Kubernetes object, and what was deleted with it.
// Invariant: it only creates keys, with the very bytes that they had.
func (c *Cluster) planObject(ctx context.Context, p *Plan) (err error) {
	if p.Past, err = c.stateOfObject(ctx, p.Request); err != nil {
		return err
	}
	past := open(p.renamed(c.keysOf(ctx, p.Keys, p.Past)))
	defer past.stop()
	if p.Present, err = c.presentRevision(ctx, p.Request); err != nil {
		return err
	}
	inventory := objects.NewInventory(string(p.Keys.Prefix), *p.Object)
	err = c.compare(ctx, p, past, func(_ []byte, past, present *query.Key) error {
		inventory.Add(past, present)
		return nil
	})
	if err != nil {
		return err
	}
	if p.objects, err = inventory.Decide(); err != nil {
		return escaped(err)
	}
	for _, warning := range inventory.Warnings(p.objects) {
		p.warn("%s", Escape([]byte(warning)))
	}
	for _, d := range p.objects {
		s := step{Action: SkipObject, Key: d.Key, Value: d.Value}
		switch d.Verdict {
		case objects.Create:
			s.Action = Create
		case objects.AddressReused:
			s.Action = SkipWritten
		}
		if err := p.add(s); err != nil {
			return err
		}
	}
	return nil
}

// escaped is for an error that has names from keys.
func escaped(err error) error { return errors.New(Escape([]byte(err.Error()))) }

// stateOfObject returns the state that the request names, or else the last one before the object's deletion began.
func (c *Cluster) stateOfObject(ctx context.Context, r Request) (State, error) {
	if r.To.isSet() {
		return c.resolve(ctx, r.Keys, r.To)
	}
	search := objects.NewSearch(string(r.Keys.Prefix), *r.Object)
	keys, suffix := search.Keys()
	r.Since.Lineage = r.To.Lineage
	h, err := c.History(ctx, keys, r.Since, time.Now())
	if err != nil {
		return State{}, err
	}
	if err := h.readWrites(ctx, suffix, search.Add); err != nil {
		return State{}, err
	}
	began, err := search.Began()
	switch gaps := h.gaps(); {
	case err != nil:
		return State{}, escaped(err)
	case began > 0:
		return c.resolveOwn(ctx, h, began-1)
	case len(gaps) > 0:
		return State{}, fmt.Errorf("no deletion of %s was found, but %s could not be searched. If an EtcdArchive has a "+
			"state with it, name that with --time or --revision", r.Object, gaps.phrase())
	default:
		return State{}, fmt.Errorf("no deletion of %s was found below %s since revision %d. Check the name, which is "+
			"TYPE/NAME or TYPE/NAMESPACE/NAME, or search further back with --since", r.Object, Quote(r.Keys.Prefix), h.First)
	}
}

// shownNames is how many objects of each kind the preview names.
const shownNames = 5

// printObjects lists the objects by verdict and kind. It prints no values, because they include Secrets.
func (p *Plan) printObjects(out io.Writer) {
	for _, verdict := range objects.Verdicts {
		names, total := map[string][]string{}, 0
		for _, d := range p.objects {
			if d.Verdict == verdict {
				names[d.Kind] = append(names[d.Kind], Quote([]byte(d.Label)))
				total++
			}
		}
		if total == 0 {
			continue
		}
		fmt.Fprintf(out, "%s (%d):\n", verdict, total)
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		for _, kind := range slices.Sorted(maps.Keys(names)) {
			list := slices.Sorted(slices.Values(names[kind]))
			if more := len(list) - shownNames; more > 0 && !p.ShowAll {
				list = append(list[:shownNames], fmt.Sprintf("and %d more, which --show-all lists", more))
			}
			fmt.Fprintf(table, "  %s\t%s\n", Quote([]byte(kind)), strings.Join(list, ", "))
		}
		_ = table.Flush() // the caller's next write fails too
	}
	fmt.Fprintf(out, "\n%s to create, with the old UIDs and without admission. No existing object is changed.\n",
		count(p.Writes(), "object"))
}
