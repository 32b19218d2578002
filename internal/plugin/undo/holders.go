package undo

import (
	"context"
	"fmt"
	"io"

	"github.com/quorate/quorate/internal/archive/query"
)

// shownHolders is how many keys of each kind the preview of a restore lists.
const shownHolders = 20

// Holders is what a restore of the whole cluster would do to the keys with a lease.
type Holders struct {
	// Moved keys have another lease in the backup, Revived keys exist only there, and Lost keys exist only now.
	Moved, Revived, Lost Listed
	// Same is the number of keys that have the same lease in both.
	Same int
}

// Listed is a number of keys, with a description of the first few.
type Listed struct {
	Count int
	lines []string
}

// Holders compares the leases of all keys at a target with those of the present.
func (c *Cluster) Holders(ctx context.Context, t Target) (h Holders, err error) {
	p := &Plan{}
	if p.Past, err = c.resolve(ctx, p.Keys, t); err != nil {
		return h, err
	}
	past := open(c.keysOf(ctx, p.Keys, p.Past))
	defer past.stop()
	if p.Present, err = c.presentRevision(ctx, p.Request); err != nil {
		return h, err
	}
	err = c.compare(ctx, p, past, func(key []byte, past, present *query.Key) error {
		h.add(key, past, present)
		return nil
	})
	return h, err
}

func (h *Holders) add(key []byte, past, present *query.Key) {
	list := &h.Moved
	switch {
	case (past == nil || past.Lease == 0) && (present == nil || present.Lease == 0):
		return
	case past == nil:
		list = &h.Lost
	case present == nil:
		list = &h.Revived
	case past.Lease == present.Lease:
		h.Same++
		return
	}
	list.Count++
	if list.Count <= shownHolders {
		list.lines = append(list.lines,
			fmt.Sprintf("  %s\n      now:    %s\n      backup: %s", Quote(key), holderText(present), holderText(past)))
	}
}

func holderText(k *query.Key) string {
	if k == nil {
		return "absent"
	}
	return brief(k.Value, len(k.Value)) + ", lease " + leaseText(k.Lease)
}

// Print lists the keys whose holder differs.
func (h Holders) Print(out io.Writer) {
	h.Moved.print(out, "The backup has another holder for %s:")
	h.Revived.print(out, "Only the backup has %s with a lease:")
	h.Lost.print(out, "The backup lacks %s with a lease:")
	if h.Same > 0 {
		fmt.Fprintf(out, "The lease is the same for %s.\n", count(h.Same, "key"))
	}
}

func (l Listed) print(out io.Writer, title string) {
	if l.Count > 0 {
		fmt.Fprintf(out, title+"\n", count(l.Count, "key"))
	}
	for _, line := range l.lines {
		fmt.Fprintln(out, line)
	}
	if more := l.Count - len(l.lines); more > 0 {
		fmt.Fprintf(out, "  ... and %d more\n", more)
	}
}
