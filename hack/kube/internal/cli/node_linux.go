package cli

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/node"
)

func (e *environment) nodeCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "node",
		Short: "Let nodes fail and bring them back",
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	command.AddCommand(
		e.nodeAction("kill", "Cut a node's power: everything on it ends at once, its volumes stay", "lost its power",
			func(ctx context.Context, nodes node.Nodes, number int) error { return nodes.Kill(ctx, number) }),
		e.nodeAction("start", "Boot a node that was killed", "is booting",
			func(ctx context.Context, nodes node.Nodes, number int) error { return nodes.Repair(ctx, number) }),
		e.nodeAction("partition", "Cut a node's network link; what runs on it goes on", "is cut off",
			func(ctx context.Context, nodes node.Nodes, number int) error {
				return nodes.SetLink(ctx, number, false)
			}),
		e.nodeAction("heal", "Bring a node's network link back", "is connected",
			func(ctx context.Context, nodes node.Nodes, number int) error { return nodes.SetLink(ctx, number, true) }),
		e.blackoutCommand(), e.graceCommand(), e.nodeListCommand(),
	)
	return command
}

func (e *environment) nodeAction(
	verb, short, done string, act func(context.Context, node.Nodes, int) error,
) *cobra.Command {
	return &cobra.Command{
		Use:   verb + " NODE",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := e.requireLocal("letting nodes fail"); err != nil {
				return err
			}
			nodes, number, err := e.node(args[0])
			if err != nil {
				return err
			}
			if err := act(cmd.Context(), nodes, number); err != nil {
				return err
			}
			e.report.Say("%s %s", args[0], done)
			return nil
		},
	}
}

func (e *environment) graceCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "grace SECONDS",
		Short: "Set after how long a silent node is NotReady, until the next \"kube up\"",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := e.requireLocal("changing the grace period"); err != nil {
				return err
			}
			seconds, err := strconv.Atoi(args[0])
			if err != nil {
				return fmt.Errorf("%q is not a whole number of seconds", args[0])
			}
			c, err := e.locked()
			if err != nil {
				return err
			}
			return c.SetNodeGrace(seconds)
		},
	}
}

func (e *environment) blackoutCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "blackout NODE...",
		Short: "Kill nodes, and let their volumes forget what was not synced",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, names []string) error {
			if err := e.requireLocal("letting nodes fail"); err != nil {
				return err
			}
			nodes, err := e.nodes()
			if err != nil {
				return err
			}
			numbers := make([]int, len(names))
			for i, name := range names {
				if numbers[i], err = numberOf(nodes, name); err != nil {
					return err
				}
			}
			return e.report.Step("blackout of "+strings.Join(names, ", "), func() error {
				return nodes.Blackout(cmd.Context(), numbers)
			})
		},
	}
}

// node checks that the cluster is up and has the named node.
func (e *environment) node(name string) (node.Nodes, int, error) {
	nodes, err := e.nodes()
	if err != nil {
		return node.Nodes{}, 0, err
	}
	number, err := numberOf(nodes, name)
	return nodes, number, err
}

func numberOf(nodes node.Nodes, name string) (int, error) {
	number, err := layout.NodeNumber(name)
	if err == nil && number > nodes.Count {
		err = fmt.Errorf("there is no %s: the cluster has worker-1 to %s", name, layout.NodeName(nodes.Count))
	}
	return number, err
}

// nodes gives exclusive access to the nodes of the running cluster.
func (e *environment) nodes() (node.Nodes, error) {
	c, err := e.locked()
	if err != nil {
		return node.Nodes{}, err
	}
	return c.Nodes()
}

func (e *environment) nodeListCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the nodes and whether they run",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := e.requireLocal("listing nodes as machines"); err != nil {
				return err
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			return c.PrintNodes(e.out)
		},
	}
}
