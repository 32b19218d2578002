package undo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/internal/plugin/times"
)

// Print writes the preview: the keys with their differences, the totals, and warnings.
func (p *Plan) Print(ctx context.Context, out io.Writer) error {
	fmt.Fprintf(out, "%s\n\n", p.title())
	shown := p.Writes()
	if !p.ShowAll {
		shown = min(p.Counts[Create], shownKeys) + min(p.Counts[Update], shownKeys) + min(p.Counts[Delete], shownKeys)
	}
	left := shown
	err := p.steps.read(func(s step) error {
		if left == 0 {
			return errDone
		}
		if s.Shown {
			left--
			s.print(out, p.ShowAll)
		}
		return ctx.Err()
	})
	if err != nil && !errors.Is(err, errDone) {
		return err
	}
	if shown < p.Writes() {
		fmt.Fprintf(out, "  ... and %d more, which --show-all lists\n", p.Writes()-shown)
	}
	if shown > 0 {
		fmt.Fprintln(out)
	}
	_, err = fmt.Fprintln(out, strings.Join(p.totals(), "\n"))
	return err
}

func (p *Plan) title() string {
	when := fmt.Sprintf("revision %d", p.Past.Revision)
	if !p.To.Time.IsZero() {
		when = fmt.Sprintf("%s (%s)", times.Format(p.To.Time), when)
	}
	from := "etcd's history"
	if p.Past.Lineage != "" {
		from = "the archive"
	}
	if p.Into != nil {
		return fmt.Sprintf("Copy %s as of %s to %s, from %s:", Quote(p.Keys.Prefix), when, Quote(p.Into), from)
	}
	return fmt.Sprintf("Return %s to %s, from %s:", Quote(p.Keys.Prefix), when, from)
}

func (s step) print(out io.Writer, whole bool) {
	switch s.Action {
	case Create:
		fmt.Fprintf(out, "  create %s = %s\n", Quote(s.Key), brief(s.Value, len(s.Value)))
	case Delete:
		fmt.Fprintf(out, "  delete %s = %s\n", Quote(s.Key), brief(s.Old, len(s.Old)))
	default:
		fmt.Fprintf(out, "  change %s\n", Quote(s.Key))
		for _, line := range s.differences(whole) {
			fmt.Fprintf(out, "      %s\n", line)
		}
	}
}

func (s step) differences(whole bool) (lines []string) {
	if s.Lease != s.OldLease {
		lines = append(lines, fmt.Sprintf("lease: %s -> %s", leaseText(s.OldLease), leaseText(s.Lease)))
	}
	if !bytes.Equal(s.Old, s.Value) {
		lines = append(lines, diff(s.Old, s.Value)...)
	}
	if more := len(lines) - maxDiffLines; more > 0 && !whole {
		lines = append(lines[:maxDiffLines], fmt.Sprintf("... and %s, which --show-all lists", count(more, "more line")))
	}
	return lines
}

func leaseText(id int64) string {
	if id == 0 {
		return "none"
	}
	return fmt.Sprintf("%016x", id)
}

func (p *Plan) totals() []string {
	lines := []string{fmt.Sprintf("%d to create, %d to change, %d to delete, %d unchanged.",
		p.Counts[Create], p.Counts[Update], p.Counts[Delete], p.Counts[Unchanged])}
	if n := p.Counts[KeepNew]; n > 0 {
		lines = append(lines, fmt.Sprintf("Keeping %s that did not exist then. To delete such keys, add --delete-new.",
			count(n, "key")))
	}
	if n := p.Counts[SkipExpired]; n > 0 {
		lines = append(lines, fmt.Sprintf("Skipping %s whose lease has expired.", count(n, "key")))
	}
	if p.Writes() > batchKeys {
		lines = append(lines, "This takes several transactions, so clients can see a partial result.")
	}
	if p.Kubernetes {
		lines = append(lines, "WARNING: this writes below "+kubernetesPrefix+", underneath a kube-apiserver. It bypasses "+
			"validation and admission.\nControllers act on the old objects at once, and may delete those whose owners are "+
			"gone.\nPrefer applying the manifests again.")
	}
	return lines
}

// Print writes what was done, and names the keys that were left alone.
func (r Result) Print(out io.Writer) {
	fmt.Fprintf(out, "Wrote %s.\n", count(r.Counts[Written], "key"))
	for outcome, format := range [outcomes]string{
		AlreadyDone:  "Found %s already done.",
		LeaseExpired: "Skipped %s whose lease expired after the preview.",
		Conflict:     "Left %s alone that someone changed after the preview:",
		TooLarge:     "Could not write %s above the cluster's limit on the size of a request:",
	} {
		n := r.Counts[outcome]
		if n == 0 || format == "" {
			continue
		}
		fmt.Fprintf(out, format+"\n", count(n, "key"))
		if Outcome(outcome) < Conflict {
			continue
		}
		for _, key := range r.Examples[outcome] {
			fmt.Fprintf(out, "  %s\n", Quote(key))
		}
		if n > shownKeys {
			fmt.Fprintf(out, "  ... and %d more\n", n-shownKeys)
		}
	}
}
