package keys

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/keyspace"
	"github.com/quorate/quorate/internal/plugin/objects"
	"github.com/quorate/quorate/internal/plugin/times"
	"github.com/quorate/quorate/internal/plugin/undo"
)

type undoOptions struct {
	keyspace.Options
	request             undo.Request
	time, since, output string
	allKeys, dryRun     bool
}

// incomplete is the exit code of an undo that had to leave keys alone.
const incomplete = 1

// NewUndoCommand returns the undo command.
func NewUndoCommand(p *cli.Plugin) *cobra.Command {
	var o undoOptions
	cmd := &cobra.Command{
		Use:   "undo CLUSTER PREFIX (--revert REVISIONS | --object OBJECT | --time TIME | --revision REVISION)",
		Short: "Revert a mistake in a key or a prefix, or bring back a Kubernetes object",
		Long: "Take back changes of the keys that begin with PREFIX, while the cluster keeps running. It shows a\n" +
			"preview, and asks first.\n\n" +
			"--revert takes back only the revisions that you name, like git revert. --object brings back a deleted\n" +
			"Kubernetes namespace or object. --time and --revision reset the keys, and discard all later writes.\n\n" +
			"If a key is left alone because someone else wrote it, the exit code is 1. Times, and revisions that\n" +
			"etcd has compacted, need an EtcdArchive.",
		Example: "  kubectl quorate undo demo /config/ --revert 4711-4730\n" +
			"  kubectl quorate undo demo /registry/ --object namespace/shop\n" +
			"  kubectl quorate undo demo /config/ --time '5m ago' --dry-run --show-all\n" +
			"  kubectl quorate undo --user dns /skydns/ --revert 4711",
		ValidArgsFunction: p.CompleteClusters,
		RunE:              func(cmd *cobra.Command, _ []string) error { return runUndo(cmd.Context(), p, o) },
	}
	o.AddFlags(cmd)
	p.Pod.AddFlags(cmd.Flags())
	flags := cmd.Flags()
	o.addModeFlags(flags)
	flags.StringVar((*string)(&o.request.Leases), "leased-keys", "", "keys with a lease: skip (default of --revert), "+
		"restore unless another lease holds them (default of a reset), or take")
	flags.BoolVar(&o.request.ShowAll, "show-all", false, "list every key, value and difference in the preview")
	flags.BoolVar(&o.allKeys, "all-keys", false, "allow the empty prefix, which selects every key of the cluster")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only show the preview")
	flags.StringVarP(&o.output, "output", "o", "text", "format of --dry-run: text, or json with both values of each key")
	return cmd
}

// addModeFlags adds the flags that say what to undo.
func (o *undoOptions) addModeFlags(flags *pflag.FlagSet) {
	var reverted []string
	flags.Func("revert", "`revisions` of the mistake, such as 40, 40-59 or 40-59,63", func(text string) (err error) {
		reverted = append(reverted, text)
		o.request.Revert, err = undo.ParseRevisions(strings.Join(reverted, ","))
		return err
	})
	flags.BoolVar(&o.request.OnlyDeletions, "only-deletions", false, "with --revert, keep the puts of those revisions")
	const object = "deleted Kubernetes `object`: TYPE/NAME or TYPE/NAMESPACE/NAME; repeatable"
	flags.Func("object", object, func(text string) error {
		name, err := objects.ParseName(text)
		o.request.Objects = append(o.request.Objects, name)
		return err
	})
	flags.StringVar(&o.since, "since", "", "with --object, revision or time from which to search for the deletion")
	flags.StringVar(&o.time, "time", "", `time to reset to, such as "5m ago", 11:59 or 2026-01-31T11:59:00Z`)
	flags.Int64Var(&o.request.To.Revision, "revision", 0, "revision to reset to: the one before the mistake")
	flags.BoolVar(&o.request.DeleteNew, "delete-new", false, "also delete the keys that did not exist then")
	flags.Func("into", "write a copy below this `prefix`, and leave the original as it is", func(prefix string) error {
		o.request.Into = append([]byte{}, prefix...)
		return nil
	})
	flags.Int64Var(&o.request.UnchangedSince, "unchanged-since", 0,
		"write only keys that have not changed since this revision, to repeat an earlier preview")
}

// requestAt returns the request, in which a relative time counts from now.
func (o undoOptions) requestAt(now time.Time) (r undo.Request, err error) {
	r = o.request
	r.Keys, r.To.Lineage = o.Keys, o.Lineage
	if len(r.Keys.Prefix) == 0 && !o.allKeys { // most likely a shell variable that is not set
		return r, errors.New("the empty prefix selects every key of the cluster. If you mean that, add --all-keys")
	}
	if o.time != "" {
		if r.To.Time, err = times.Parse(o.time, now); err != nil {
			return r, fmt.Errorf("--time: %w", err)
		}
	}
	if r.Since, err = parseSince(o.since, now); err != nil {
		return r, err
	}
	if o.output != "text" && (o.output != "json" || !o.dryRun) {
		return r, errors.New("--output takes text, or json together with --dry-run")
	}
	r.ShowAll = r.ShowAll || o.output == "json"
	return r, r.Validate()
}

func runUndo(ctx context.Context, p *cli.Plugin, o undoOptions) error {
	began := time.Now()
	if o.time == "" && o.since == "" { // a time is checked once the API server's clock is known
		if _, err := o.requestAt(began); err != nil {
			return err
		}
	}
	return keyspace.With(ctx, p, o.Options, func(s *keyspace.Session) error {
		request, err := o.requestAt(p.Source.Now().Add(-time.Since(began)))
		if err != nil {
			return err
		}
		plan, err := s.Plan(ctx, request)
		s.ReleaseHelpers(ctx)
		if err != nil {
			return err
		}
		defer plan.Close()
		if err := printPreview(ctx, p, o, plan); err != nil || o.output == "json" {
			return err
		}
		switch err := plan.CheckQuota(); {
		case err != nil:
			return err
		case plan.Writes() == 0:
			return explainEmptyPlan(p, o, plan)
		case o.dryRun:
			fmt.Fprintf(p.Out, "Nothing was changed. To apply this preview:\n  %s\n", repeatLine(p, o.Options, plan))
			return nil
		default:
			return applyUndo(ctx, p, o, s, plan)
		}
	})
}

func printPreview(ctx context.Context, p *cli.Plugin, o undoOptions, plan *undo.Plan) error {
	if plan.Wider != nil {
		defer printSuggestion(p, o.Options, *plan.Wider)
	}
	if o.output != "json" {
		return plan.Print(ctx, p.Out)
	}
	for _, warning := range plan.Warnings() {
		fmt.Fprintln(p.Err, "WARNING:", warning)
	}
	return plan.PrintJSON(ctx, p.Out)
}

func explainEmptyPlan(p *cli.Plugin, o undoOptions, plan *undo.Plan) error {
	fmt.Fprintln(p.Out, "There is nothing to write.")
	if n := plan.To.Revision; n > 1 && plan.FoundNoDifference() {
		fmt.Fprintf(p.Out, "--revision names the state to go back to. If %d is the mistake itself, use --revert %[1]d.\n", n)
	}
	if plan.FoundNoKeys() || (plan.Conflicts() > 0 && !o.dryRun) {
		return cli.Exit(incomplete)
	}
	return nil
}

func applyUndo(ctx context.Context, p *cli.Plugin, o undoOptions, s *keyspace.Session, plan *undo.Plan) error {
	if !o.Yes {
		question := "\nApply these changes to " + s.ClusterKey().String() + "? No member stops, and the current values " +
			"of these keys are replaced."
		if err := p.Confirm(ctx, question, "yes"); err != nil {
			return err
		}
	}
	result, err := s.Apply(ctx, plan)
	s.Bar.Clear()
	result.Print(p.Out)
	if result.Revisions != nil && plan.Objects == nil { // an object is deleted through Kubernetes
		fmt.Fprintf(p.Out, "To undo this undo:\n  %s\n", requestLine(p, o.Options, plan.Reverse(result)))
	}
	if err == nil && plan.Objects != nil {
		err = s.CheckObjects(ctx, plan, p.Out)
	}
	switch {
	case err != nil:
		fmt.Fprintf(p.Err, "The undo is not complete. To continue it:\n  %s\n", repeatLine(p, o.Options, plan))
		return err
	case !result.Complete() || plan.Conflicts() > 0:
		return cli.Exit(incomplete)
	default:
		return nil
	}
}

// repeatLine is the command that makes the same plan again, however much time has passed.
func repeatLine(p *cli.Plugin, o keyspace.Options, plan *undo.Plan) string {
	r := plan.Request
	if r.Revert == nil {
		r.To, r.Since = undo.Target{Revision: plan.Past.Revision, Lineage: plan.Past.Lineage}, undo.Target{}
		if r.Objects == nil {
			r.UnchangedSince = plan.Present
		}
	}
	return requestLine(p, o, r)
}

// requestLine is the command for a request without times.
func requestLine(p *cli.Plugin, o keyspace.Options, r undo.Request) string {
	var flags []string
	add := func(wanted bool, words ...any) {
		for _, word := range words {
			if wanted {
				flags = append(flags, fmt.Sprint(word))
			}
		}
	}
	add(r.Revert != nil, "--revert", r.Revert)
	add(r.OnlyDeletions, "--only-deletions")
	for _, object := range r.Objects {
		add(true, "--object", object)
	}
	add(r.Since.Revision > 0, "--since", r.Since.Revision)
	add(r.To.Revision > 0, "--revision", r.To.Revision)
	add(r.To.Lineage != "", "--lineage", r.To.Lineage)
	add(r.UnchangedSince > 0, "--unchanged-since", r.UnchangedSince)
	add(r.DeleteNew, "--delete-new")
	add(r.Into != nil, "--into", string(r.Into))
	add(r.Leases != "", "--leased-keys", r.Leases)
	add(o.NoArchive, "--no-archive")
	return undoLine(p, o, r.Keys, flags...)
}
