package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func replaceCommand(p *plugin) *cobra.Command {
	var o changeOptions
	cmd := &cobra.Command{
		Use:   "replace CLUSTER MEMBER",
		Short: "Replace a member with a new one on a new volume",
		Long: "Replace a member with a new one that copies the data to a new volume. A healthy member is removed\n" +
			"only after its replacement becomes a voter. The old volume is deleted once all members are\n" +
			"healthy.",
		Example: "  kubectl quorate replace demo demo-1",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: p.completeMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.replace(cmd.Context(), o, args[0], args[1])
		},
	}
	o.addFlags(cmd)
	o.addConfirmation(cmd)
	return cmd
}

func (p *plugin) replace(ctx context.Context, o changeOptions, name, member string) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	m, err := memberOf(c, member)
	if err != nil {
		return err
	}
	id := ptr.Deref(m.ID, "")
	if !o.yes && !o.dryRun {
		fate := "It is unhealthy, so it is removed first, unless it responds again before that."
		if m.Health == v1alpha1.HealthHealthy {
			fate = "It is healthy, so it stays until its replacement is a voter."
		}
		err := p.confirm(fmt.Sprintf("%s (ID %s, volume %s) will be replaced by a new member with a copy of the "+
			"data, and its volume will be deleted. %s", member, id, ptr.Deref(m.Volume, "none"), fate), member)
		if err != nil {
			return err
		}
	}
	err = p.carryOut(ctx, o, change{
		cluster: c, annotations: map[string]any{v1alpha1.AnnotationReplaceMember: id},
		done: func(c *v1alpha1.EtcdCluster) (string, bool) {
			for _, m := range c.Status.Members {
				if ptr.Deref(m.ID, "") == id {
					return "", false
				}
			}
			return member + " has been replaced", asSpecified(c)
		},
	})
	if err != nil || o.noWait {
		return err
	}
	return p.carryOut(ctx, o, change{cluster: c, annotations: map[string]any{v1alpha1.AnnotationReplaceMember: nil}})
}

// asSpecified reports whether the cluster is as its spec asks, and nothing is left to do.
func asSpecified(c *v1alpha1.EtcdCluster) bool {
	return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
}
