package change

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// NewMoveLeaderCommand returns the move-leader command.
func NewMoveLeaderCommand(p *cli.Plugin) *cobra.Command {
	var o cli.ChangeOptions
	var keep bool
	cmd := &cobra.Command{
		Use:   "move-leader CLUSTER MEMBER",
		Short: "Transfer leadership to another member",
		Long: "Transfer leadership to another member without disconnecting clients. This is a one-time transfer\n" +
			"unless you pass --keep, which makes the member the preferred leader. If the command fails or is\n" +
			"interrupted, it withdraws the request.",
		Example: "  kubectl quorate move-leader demo demo-2",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: p.CompleteMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			return moveLeader(cmd.Context(), p, o, args[0], args[1], keep)
		},
	}
	o.AddFlags(cmd)
	cmd.Flags().BoolVar(&keep, "keep", false, "keep the member as the preferred leader")
	return cmd
}

func moveLeader(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, name, member string, keep bool) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	if _, err := memberOf(c, member); err != nil {
		return err
	}
	if ptr.Deref(c.Status.Leader, "") == member && !keep {
		fmt.Fprintf(p.Err, "%s is already the leader\n", member)
		return nil
	}
	p.WarnIfSuspended(c)
	return p.Request(ctx, o, cli.Request{
		Cluster: c, Annotation: v1alpha1.AnnotationPreferredLeader, Value: member, Patience: cli.Hesitation,
		Keep: keep || c.Annotations[v1alpha1.AnnotationPreferredLeader] != "", // a former preference would undo it
		Done: func(c *v1alpha1.EtcdCluster) (string, bool) {
			return member + " is the leader", ptr.Deref(c.Status.Leader, "") == member
		},
	})
}

// memberOf finds a member by its name.
func memberOf(c *v1alpha1.EtcdCluster, name string) (v1alpha1.MemberStatus, error) {
	var names []string
	for _, m := range c.Status.Members {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	return v1alpha1.MemberStatus{}, fmt.Errorf("%s has no member %s: choose one of %s", c.Name, name,
		strings.Join(names, ", "))
}
