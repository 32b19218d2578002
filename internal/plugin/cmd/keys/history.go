package keys

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/keyspace"
	"github.com/quorate/quorate/internal/plugin/times"
	"github.com/quorate/quorate/internal/plugin/undo"
)

type historyOptions struct {
	keyspace.Options
	since, output string
	until         int64
}

// NewHistoryCommand returns the history command.
func NewHistoryCommand(p *cli.Plugin) *cobra.Command {
	var o historyOptions
	cmd := &cobra.Command{
		Use:   "history CLUSTER PREFIX",
		Short: "Show when a key or a prefix changed",
		Long: "Show the changes of all keys that begin with PREFIX, oldest first, one line for each revision. etcd\n" +
			"records no times: they come from the cluster's EtcdArchive, as do changes that etcd has compacted.\n" +
			"Without --since, it covers the last 15,000 revisions, and with an archive at least 24 hours.",
		Example: "  kubectl quorate history demo /config/ --since 2h\n" +
			"  kubectl quorate history demo /config/port --exact -o json\n" +
			"  kubectl quorate history --user dns /skydns/",
		ValidArgsFunction: p.CompleteClusters,
		RunE:              func(cmd *cobra.Command, _ []string) error { return showHistory(cmd.Context(), p, o) },
	}
	o.AddFlags(cmd)
	p.Pod.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.since, "since", "", `revision or time to begin at, such as 4711, 2h or "2026-01-31 12:00"`)
	cmd.Flags().Int64Var(&o.until, "until", 0, "revision to end at")
	cmd.Flags().StringVarP(&o.output, "output", "o", "text", "output format: text, or json with one object a line")
	return cmd
}

// parseSince reads a revision or a time.
func parseSince(text string, now time.Time) (t undo.Target, err error) {
	if revision, notNumber := strconv.ParseUint(text, 10, 63); notNumber == nil {
		t.Revision = max(1, int64(revision))
	} else if text != "" {
		if t.Time, err = times.Parse(text, now); err != nil {
			return t, fmt.Errorf("--since: %w", err)
		}
	}
	return t, nil
}

func showHistory(ctx context.Context, p *cli.Plugin, o historyOptions) error {
	if o.output != "text" && o.output != "json" {
		return fmt.Errorf("unknown output format %s: choose text or json", o.output)
	}
	return keyspace.With(ctx, p, o.Options, func(s *keyspace.Session) error {
		since, err := parseSince(o.since, p.Source.Now())
		if err != nil {
			return err
		}
		since.Lineage = o.Lineage
		h, err := s.History(ctx, o.Keys, since, p.Source.Now())
		if err != nil {
			return err
		}
		if o.until > 0 {
			h.EndAt(o.until)
		}
		table := &undo.Table{Out: p.Out, History: h, Now: p.Source.Now()}
		add, notes := table.Add, table.Notes
		if o.output == "json" {
			add, notes = func(e undo.Entry) error { return e.PrintJSON(p.Out) }, h.Notes
		}
		err = h.Read(ctx, func(e undo.Entry) error {
			s.Bar.Clear()
			return add(e)
		})
		s.Bar.Clear()
		if err != nil {
			return err
		}
		for _, note := range notes() {
			fmt.Fprintln(p.Err, note)
		}
		suggestUndo(p, o.Options, table)
		return nil
	})
}

func suggestUndo(p *cli.Plugin, o keyspace.Options, table *undo.Table) {
	suggestions, note := table.Suggestions()
	if note != "" {
		fmt.Fprintln(p.Err, note)
	}
	for _, s := range suggestions {
		printSuggestion(p, o, s)
	}
}

func printSuggestion(p *cli.Plugin, o keyspace.Options, s undo.Suggestion) {
	fmt.Fprintf(p.Err, "%s\n  %s\n", s.Title, requestLine(p, o, s.Request))
}
