// Package change has the commands that maintain or recover a cluster.
package change

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// edit is a command that changes one field of the spec.
type edit struct {
	use, short, long string
	field            string
	value            func(p *cli.Plugin) any
	// warning must be confirmed first; empty if no confirmation is needed.
	warning string
	// worksPaused means that the change does not depend on the operator.
	worksPaused bool
	// done reports when the change is complete, and what to print then.
	done   func(c *v1alpha1.EtcdCluster) bool
	result string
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
		result: "paused. Nothing is repaired until you resume it",
	})
}

// NewResumeCommand returns the resume command.
func NewResumeCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "resume", short: "Resume reconciliation of a paused cluster",
		long:  "Resume reconciliation of a paused cluster, and wait until it is ready.",
		field: cli.FieldPaused, value: func(*cli.Plugin) any { return nil }, worksPaused: true,
		done: cli.AsSpecified, result: "resumed, and the cluster is ready",
	})
}

// NewHibernateCommand returns the hibernate command.
func NewHibernateCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "hibernate", short: "Stop all members and keep their data",
		long: "Stop all members and keep their volumes, Services and certificates. The cluster is unavailable\n" +
			"until you wake it.",
		field: cli.FieldHibernated, value: func(*cli.Plugin) any { return true },
		warning: "All members will stop, and %s will be unavailable until you wake it. The data is kept.",
		done: func(c *v1alpha1.EtcdCluster) bool {
			cond := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
			return cond != nil && cond.Reason == v1alpha1.ReasonHibernated
		},
		result: "hibernated",
	})
}

// NewWakeCommand returns the wake command.
func NewWakeCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "wake", short: "Start the members of a hibernated cluster",
		long:  "Start the members of a hibernated cluster with their data, and wait until all are healthy.",
		field: cli.FieldHibernated, value: func(*cli.Plugin) any { return nil },
		done: cli.AsSpecified, result: "awake, all members are healthy",
	})
}

func editCommand(p *cli.Plugin, e edit) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use: e.use + " CLUSTER", Short: e.short, Long: e.long, Example: "  kubectl quorate " + e.use + " demo",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return applyEdit(cmd.Context(), p, o, e, args[0]) },
	}
	o.AddFlags(cmd)
	if e.warning != "" {
		o.AddConfirmation(cmd)
	}
	return cmd
}

func applyEdit(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, e edit, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	if ptr.Deref(c.Spec.Paused, false) && !e.worksPaused {
		return errors.New("the cluster is paused, so nothing would happen: kubectl quorate resume " + name)
	}
	if e.warning != "" && !o.Yes && !o.DryRun {
		if err := p.Confirm(ctx, fmt.Sprintf(e.warning, name), name); err != nil {
			return err
		}
	}
	return p.CarryOut(ctx, o, cli.Change{
		Cluster: c, Spec: map[string]any{e.field: e.value(p)},
		Done: func(c *v1alpha1.EtcdCluster) (string, bool) { return e.result, e.done(c) },
	})
}
