package change

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// NewReplaceCommand returns the replace command.
func NewReplaceCommand(p *cli.Plugin) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use:   "replace CLUSTER MEMBER",
		Short: "Replace a member with a new one on a new volume",
		Long: "Replace a member with a new one that copies the data to a new volume. A healthy member is removed\n" +
			"only after its replacement becomes a voter. The old volume is deleted once all members are\n" +
			"healthy.",
		Example: "  kubectl quorate replace demo demo-1",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: p.CompleteMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			return replace(cmd.Context(), p, o, args[0], args[1])
		},
	}
	o.AddFlags(cmd)
	o.AddConfirmation(cmd)
	return cmd
}

func replace(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, name, member string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	m, err := memberOf(c, member)
	if err != nil {
		return err
	}
	id := ptr.Deref(m.ID, "")
	if !o.Yes && !o.DryRun {
		fate := "It is unhealthy, so it is removed first, unless it responds again before that."
		if m.Health == v1alpha1.HealthHealthy {
			fate = "It is healthy, so it stays until its replacement is a voter."
		}
		err := p.Confirm(ctx, fmt.Sprintf("%s (ID %s, volume %s) will be replaced by a new member with a copy of the "+
			"data, and its volume will be deleted. %s", member, id, ptr.Deref(m.Volume, "none"), fate), member)
		if err != nil {
			return err
		}
	}
	err = p.CarryOut(ctx, o, cli.Change{
		Cluster: c, Annotations: map[string]any{v1alpha1.AnnotationReplaceMember: id},
		Done: func(c *v1alpha1.EtcdCluster) (string, bool) {
			for _, m := range c.Status.Members {
				if ptr.Deref(m.ID, "") == id {
					return "", false
				}
			}
			return member + " has been replaced", cli.AsSpecified(c)
		},
	})
	if err != nil || o.NoWait {
		return err
	}
	return p.CarryOut(ctx, o, cli.Change{Cluster: c, Annotations: map[string]any{v1alpha1.AnnotationReplaceMember: nil}})
}
