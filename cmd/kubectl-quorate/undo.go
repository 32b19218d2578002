package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/times"
	"github.com/quorate/quorate/internal/plugin/undo"
)

type undoOptions struct {
	keyOptions
	request              undo.Request
	time                 string
	allKeys, dryRun, yes bool
}

// incomplete is the exit code of an undo that had to leave keys alone.
const incomplete = 1

func undoCommand(p *plugin) *cobra.Command {
	var o undoOptions
	cmd := &cobra.Command{
		Use:   "undo CLUSTER PREFIX (--time TIME | --revision REVISION)",
		Short: "Bring back an earlier state of a key or a prefix",
		Long: "Give all keys that begin with PREFIX the values that they had at a time or revision, while the cluster\n" +
			"keeps running. It shows the differences, and asks first. A key that someone changes after the preview\n" +
			"is left alone, and the exit code is then 1. Times, and revisions that etcd has compacted, need an\n" +
			"EtcdArchive.",
		Example: "  kubectl quorate undo demo /config/ --time '5m ago'\n" +
			"  kubectl quorate undo demo /config/ --revision 4710 --into /config-before/\n" +
			"  kubectl quorate undo --user dns /skydns/ --revision 4710",
		ValidArgsFunction: p.completeClusters,
		RunE:              func(cmd *cobra.Command, _ []string) error { return p.undo(cmd.Context(), o) },
	}
	o.addFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&o.time, "time", "", `time to go back to, such as "5m ago", 11:59 or 2026-01-31T11:59:00Z`)
	flags.Int64Var(&o.request.To.Revision, "revision", 0, "revision to go back to: the one before the mistake")
	flags.BoolVar(&o.request.DeleteNew, "delete-new", false, "also delete the keys that did not exist then")
	flags.Func("into", "write a copy below this `prefix`, and leave the original as it is", func(prefix string) error {
		o.request.Into = append([]byte{}, prefix...)
		return nil
	})
	flags.Int64Var(&o.request.UnchangedSince, "unchanged-since", 0,
		"write only keys that have not changed since this revision, to repeat an earlier preview")
	flags.BoolVar(&o.request.ShowAll, "show-all", false, "list every key and every difference in the preview")
	flags.BoolVar(&o.allKeys, "all-keys", false, "allow the empty prefix, which selects every key of the cluster")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only show the preview")
	flags.BoolVarP(&o.yes, "yes", "y", false, "skip the confirmation prompt")
	return cmd
}

// requestAt returns the request, in which a relative time counts from now.
func (o undoOptions) requestAt(now time.Time) (r undo.Request, err error) {
	r = o.request
	r.Keys, r.To.Lineage = o.keys, o.lineage
	if len(r.Keys.Prefix) == 0 && !o.allKeys { // most likely a shell variable that is not set
		return r, errors.New("the empty prefix selects every key of the cluster. If you mean that, add --all-keys")
	}
	if o.time != "" {
		if r.To.Time, err = times.Parse(o.time, now); err != nil {
			return r, fmt.Errorf("--time: %w", err)
		}
	}
	return r, r.Validate()
}

func (p *plugin) undo(ctx context.Context, o undoOptions) error {
	began := time.Now()
	if o.time == "" { // a time is checked once the API server's clock is known
		if _, err := o.requestAt(began); err != nil {
			return err
		}
	}
	return p.withKeys(ctx, o.keyOptions, func(s *keySession) error {
		request, err := o.requestAt(p.source.Now().Add(-time.Since(began)))
		if err != nil {
			return err
		}
		plan, err := s.Plan(ctx, request)
		if s.rest(ctx); err != nil {
			return err
		}
		defer plan.Close()
		switch err := plan.Print(ctx, p.out); {
		case err != nil:
			return err
		case plan.Writes() == 0:
			fmt.Fprintln(p.out, "There is nothing to write.")
			return nil
		case o.dryRun:
			fmt.Fprintf(p.out, "Nothing was changed. To apply this preview:\n  %s\n", p.repeatLine(o.keyOptions, plan))
			return nil
		default:
			return p.applyUndo(ctx, o, s, plan)
		}
	})
}

func (p *plugin) applyUndo(ctx context.Context, o undoOptions, s *keySession, plan *undo.Plan) error {
	if !o.yes {
		answered := make(chan error, 1) // reading the answer cannot be interrupted
		go func() { answered <- p.confirm("\nApply these changes?", "yes") }()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-answered:
			if err != nil {
				return err
			}
		}
	}
	// This comes first, so that it is on the screen even if the process is killed.
	fmt.Fprintf(p.out, "To undo this undo:\n  %s\n", p.reverseLine(o.keyOptions, plan))
	result, err := s.Apply(ctx, plan)
	s.progress.clear()
	result.Print(p.out)
	switch {
	case err != nil:
		fmt.Fprintf(p.err, "The undo is not complete. To continue it:\n  %s\n", p.repeatLine(o.keyOptions, plan))
		return err
	case !result.Complete():
		return exit(incomplete)
	default:
		return nil
	}
}

func stateFlags(s undo.State) []string {
	flags := []string{"--revision", fmt.Sprint(s.Revision)}
	if s.Lineage != "" {
		flags = append(flags, "--lineage", s.Lineage)
	}
	return flags
}

// repeatLine is the command that makes the same plan again, however much time has passed.
func (p *plugin) repeatLine(o keyOptions, plan *undo.Plan) string {
	flags := append(stateFlags(plan.Past), "--unchanged-since", fmt.Sprint(plan.Present))
	if plan.DeleteNew {
		flags = append(flags, "--delete-new")
	}
	if plan.Into != nil {
		flags = append(flags, "--into", string(plan.Into))
	}
	return p.undoLine(o, plan.Keys, flags...)
}

// reverseLine is the command that returns the written keys to the state before the plan.
func (p *plugin) reverseLine(o keyOptions, plan *undo.Plan) string {
	flags := stateFlags(undo.State{Revision: plan.Present})
	if plan.Counts[undo.Create] > 0 {
		flags = append(flags, "--delete-new")
	}
	return p.undoLine(o, plan.Written(), flags...)
}
