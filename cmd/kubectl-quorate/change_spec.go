package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Fields of the spec that are changed.
const (
	fieldPaused      = "paused"
	fieldHibernated  = "hibernated"
	fieldRestartedAt = "restartedAt"
)

// edit is a command that changes one field of the spec.
type edit struct {
	use, short, long string
	field            string
	value            func(p *plugin) any
	// warning must be confirmed first; empty if no confirmation is needed.
	warning string
	// worksPaused means that the change does not depend on the operator.
	worksPaused bool
	// done reports when the change is complete, and what to print then.
	done   func(c *v1alpha1.EtcdCluster) bool
	result string
}

func pauseCommand(p *plugin) *cobra.Command {
	return p.editCommand(edit{
		use: "pause", short: "Pause reconciliation of a cluster",
		long: "Stop the operator from changing a cluster. etcd keeps running, but nothing is repaired and\n" +
			"certificates are not renewed until you resume it.",
		field: fieldPaused, value: func(*plugin) any { return true }, worksPaused: true,
		done: func(c *v1alpha1.EtcdCluster) bool {
			cond := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionProgressing)
			return cond != nil && cond.Reason == v1alpha1.ReasonPaused
		},
		result: "paused. Nothing is repaired until you resume it",
	})
}

func resumeCommand(p *plugin) *cobra.Command {
	return p.editCommand(edit{
		use: "resume", short: "Resume reconciliation of a paused cluster",
		long:  "Resume reconciliation of a paused cluster, and wait until it is ready.",
		field: fieldPaused, value: func(*plugin) any { return nil }, worksPaused: true,
		done: asSpecified, result: "resumed, and the cluster is ready",
	})
}

func hibernateCommand(p *plugin) *cobra.Command {
	return p.editCommand(edit{
		use: "hibernate", short: "Stop all members and keep their data",
		long: "Stop all members and keep their volumes, Services and certificates. The cluster is unavailable\n" +
			"until you wake it.",
		field: fieldHibernated, value: func(*plugin) any { return true },
		warning: "All members will stop, and %s will be unavailable until you wake it. The data is kept.",
		done: func(c *v1alpha1.EtcdCluster) bool {
			cond := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
			return cond != nil && cond.Reason == v1alpha1.ReasonHibernated
		},
		result: "hibernated",
	})
}

func wakeCommand(p *plugin) *cobra.Command {
	return p.editCommand(edit{
		use: "wake", short: "Start the members of a hibernated cluster",
		long:  "Start the members of a hibernated cluster with their data, and wait until all are healthy.",
		field: fieldHibernated, value: func(*plugin) any { return nil },
		done: asSpecified, result: "awake, all members are healthy",
	})
}

func (p *plugin) editCommand(e edit) *cobra.Command {
	var o changeOptions
	cmd := &cobra.Command{
		Use: e.use + " CLUSTER", Short: e.short, Long: e.long, Example: "  kubectl quorate " + e.use + " demo",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return p.edit(cmd.Context(), o, e, args[0]) },
	}
	o.addFlags(cmd)
	if e.warning != "" {
		o.addConfirmation(cmd)
	}
	return cmd
}

func (p *plugin) edit(ctx context.Context, o changeOptions, e edit, name string) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	if ptr.Deref(c.Spec.Paused, false) && !e.worksPaused {
		return errors.New("the cluster is paused, so nothing would happen: kubectl quorate resume " + name)
	}
	if e.warning != "" && !o.yes && !o.dryRun {
		if err := p.confirm(fmt.Sprintf(e.warning, name), name); err != nil {
			return err
		}
	}
	return p.carryOut(ctx, o, change{
		cluster: c, spec: map[string]any{e.field: e.value(p)},
		done: func(c *v1alpha1.EtcdCluster) (string, bool) { return e.result, e.done(c) },
	})
}
