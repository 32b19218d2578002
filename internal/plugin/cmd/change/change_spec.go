// Package change has the commands that maintain or recover a cluster.
package change

import (
	"context"
	"errors"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// edit is a command that changes one field of the spec.
type edit struct {
	use, short, long string
	field            string
	value            func(p *cli.Plugin) any
	// warn, if set, prints what the user should know first, with or without a prompt.
	warn func(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster)
	// question must be confirmed first; nil if no confirmation is needed.
	question func(c *v1alpha1.EtcdCluster) string
	// worksPaused means that the change does not depend on the operator.
	worksPaused bool
	// done reports when the change is complete, and result says what has happened then.
	done   func(c *v1alpha1.EtcdCluster) bool
	result func(before, after *v1alpha1.EtcdCluster) string
}

// NewPauseCommand returns the pause command.
func NewPauseCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "pause", short: "Pause reconciliation of a cluster",
		long: "Stop the operator from changing a cluster. etcd keeps running, but nothing is repaired and\n" +
			"certificates are not renewed until you resume it.",
		field: cli.FieldPaused, value: func(*cli.Plugin) any { return true }, worksPaused: true,
		done: func(c *v1alpha1.EtcdCluster) bool {
			cond := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionProgressing)
			return cond != nil && cond.Reason == v1alpha1.ReasonPaused
		},
		result: describePause,
	})
}

func describePause(before, _ *v1alpha1.EtcdCluster) string {
	if cli.IsPaused(before) {
		return "already paused. Nothing is repaired until you resume it"
	}
	return "paused. Nothing is repaired until you resume it"
}

// NewResumeCommand returns the resume command.
func NewResumeCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "resume", short: "Resume reconciliation of a paused cluster",
		long:  "Resume reconciliation of a paused cluster, and wait until it is ready. A hibernated cluster stays so.",
		field: cli.FieldPaused, value: func(*cli.Plugin) any { return nil }, worksPaused: true,
		done: cli.AsSpecified, result: describeResume,
	})
}

func describeResume(before, after *v1alpha1.EtcdCluster) string {
	happened := "resumed"
	if !cli.IsPaused(before) {
		happened = "not paused"
	}
	if cli.IsHibernated(after) {
		return happened + ", but the cluster is still hibernated. To start its members: " + cli.CommandFor("wake", after)
	}
	return happened + ", and the cluster is ready"
}

func editCommand(p *cli.Plugin, e edit) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use: e.use + " CLUSTER", Short: e.short, Long: e.long, Example: "  kubectl quorate " + e.use + " demo",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return applyEdit(cmd.Context(), p, o, e, args[0]) },
	}
	o.AddFlags(cmd)
	if e.question != nil {
		o.AddConfirmation(cmd)
	}
	return cmd
}

func applyEdit(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, e edit, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	if cli.IsPaused(c) && !e.worksPaused {
		return errors.New("the cluster is paused, so nothing would happen: " + cli.CommandFor("resume", c))
	}
	if e.warn != nil {
		e.warn(ctx, p, c)
	}
	if e.question != nil && !o.Yes && !o.DryRun {
		if err := p.Confirm(ctx, e.question(c), name); err != nil {
			return err
		}
	}
	return p.CarryOut(ctx, o, cli.Change{
		Cluster: c, Spec: map[string]any{e.field: e.value(p)},
		Done: func(after *v1alpha1.EtcdCluster) (string, bool) { return e.result(c, after), e.done(after) },
	})
}
