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
	inventory := objects.NewInventory(string(p.Keys.Prefix), p.Objects...)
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
	if name := inventory.Wanted()[0]; !p.To.isSet() && name.IsContainer() {
		if err := c.findPreceding(ctx, p, name); err != nil {
			p.warn("it is unknown whether its contents were deleted first: %v.", err)
		}
	}
	return p.addObjects()
}

func (p *Plan) addObjects() error {
	for _, d := range p.objects {
		s := step{Action: SkipObject, Key: d.Key, Value: d.Value, Pause: d.Pause, Replaceable: d.Replaceable}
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

// precedingRevisions is how far before the deletion of a namespace an uninstall is looked for.
const precedingRevisions = 5000

// findPreceding looks for an uninstall that emptied a namespace or a definition before it was deleted.
func (c *Cluster) findPreceding(ctx context.Context, p *Plan, container objects.Name) error {
	since := Target{Revision: max(firstRevision, p.Past.Revision-precedingRevisions), Lineage: p.To.Lineage}
	h, err := c.History(ctx, p.Keys, since, time.Now())
	if err != nil {
		return err
	}
	h.EndAt(p.Past.Revision + 1)
	deletions := objects.Deletions{Prefix: string(p.Keys.Prefix)}
	if err := h.Read(ctx, func(e Entry) error { deletions.Add(e.Change); return nil }); err != nil {
		return err
	}
	if suspect, found := deletions.Preceding(container); found {
		p.Wider = new(h.suggestObjects(deletions.Prefix, "To also bring back ", suspect))
		p.warn("this leaves out what was deleted shortly before %s, as by an uninstall.", p.objectNames())
	}
	return nil
}

func (r Request) objectNames() string {
	names := Quote([]byte(r.Objects[0].String()))
	if more := len(r.Objects) - 1; more > 0 {
		names += " and " + count(more, "other object")
	}
	return names
}

// escaped is for an error that has names from keys.
func escaped(err error) error { return errors.New(Escape([]byte(err.Error()))) }

// stateOfObject returns the state that the request names, or else the last one before the object's deletion began.
func (c *Cluster) stateOfObject(ctx context.Context, r Request) (State, error) {
	if r.To.isSet() {
		return c.resolve(ctx, r.Keys, r.To)
	}
	search := objects.NewSearch(string(r.Keys.Prefix), r.Objects[0])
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
			"state with it, name that with --time or --revision", r.Objects[0], gaps.phrase())
	default:
		return State{}, fmt.Errorf("no deletion of %s was found below %s since revision %d. Check the name, which is "+
			"TYPE/NAME or TYPE/NAMESPACE/NAME, or search further back with --since", r.Objects[0],
			Quote(r.Keys.Prefix), h.First)
	}
}

// shownNames is how many objects of each kind the preview names.
const shownNames = 5

// printObjects lists the objects by verdict and kind. It prints no values, because they include Secrets.
func (p *Plan) printObjects(out io.Writer) {
	for _, verdict := range objects.Verdicts {
		some := slices.DeleteFunc(slices.Clone(p.objects), func(d objects.Decision) bool { return d.Verdict != verdict })
		if len(some) > 0 {
			fmt.Fprintf(out, "%s (%d):\n", verdict, len(some))
			p.printByKind(out, some)
		}
	}
	fmt.Fprintf(out, "\n%s to create, with the old UIDs and without admission. No existing object is changed.\n",
		count(p.Writes(), "object"))
	var pauses time.Duration
	for _, d := range p.objects {
		pauses += d.Pause
	}
	if pauses > 0 {
		fmt.Fprintf(out, "This pauses for %s, so that Kubernetes sees types and owners first.\n", pauses)
	}
}

func (p *Plan) printByKind(out io.Writer, decisions []objects.Decision) {
	names := map[string][]string{}
	for _, d := range decisions {
		names[d.Kind] = append(names[d.Kind], Quote([]byte(d.Label)))
	}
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
