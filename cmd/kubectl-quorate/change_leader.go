package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func moveLeaderCommand(p *plugin) *cobra.Command {
	var o changeOptions
	var keep bool
	cmd := &cobra.Command{
		Use:   "move-leader CLUSTER MEMBER",
		Short: "Transfer leadership to another member",
		Long: "Transfer leadership to another member without disconnecting clients. This is a one-time transfer\n" +
			"unless you pass --keep, which makes the member the preferred leader whenever all members are\n" +
			"healthy.",
		Example: "  kubectl quorate move-leader demo demo-2",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: p.completeMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.moveLeader(cmd.Context(), o, args[0], args[1], keep)
		},
	}
	o.addFlags(cmd)
	cmd.Flags().BoolVar(&keep, "keep", false, "keep the member as the preferred leader")
	return cmd
}

func (p *plugin) moveLeader(ctx context.Context, o changeOptions, name, member string, keep bool) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	if _, err := memberOf(c, member); err != nil {
		return err
	}
	wished := c.Annotations[v1alpha1.AnnotationPreferredLeader] != ""
	if ptr.Deref(c.Status.Leader, "") == member && !keep {
		fmt.Fprintf(p.err, "%s is already the leader\n", member)
		return nil
	}
	err = p.carryOut(ctx, o, change{
		cluster: c, annotations: map[string]any{v1alpha1.AnnotationPreferredLeader: member},
		done: func(c *v1alpha1.EtcdCluster) (string, bool) {
			return member + " is the leader", ptr.Deref(c.Status.Leader, "") == member
		},
	})
	if err != nil || keep || wished || o.noWait {
		return err
	}
	return p.carryOut(ctx, o, change{
		cluster: c, annotations: map[string]any{v1alpha1.AnnotationPreferredLeader: nil},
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

// completeMembers proposes clusters, and then the chosen cluster's members.
func (p *plugin) completeMembers(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(args) != 1 {
		return p.completeClusters(cmd, args, typed)
	}
	c, err := p.cluster(cmd.Context(), args[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, m := range c.Status.Members {
		names = append(names, m.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
