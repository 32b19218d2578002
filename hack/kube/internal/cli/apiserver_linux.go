package cli

import (
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/cluster"
)

func (e *environment) apiserverCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "apiserver",
		Short: "Let the apiserver fail and bring it back",
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	command.AddCommand(
		e.apiserverAction("kill", "End the apiserver at once; Pods go on", "has ended", (*cluster.Cluster).KillAPIServer),
		e.apiserverAction("kill-all", "Kill the whole control plane, including its etcd",
			"has ended with the whole control plane", (*cluster.Cluster).KillControlPlane),
		e.apiserverAction("start", "Start what was killed", "is ready", (*cluster.Cluster).StartAPIServer),
	)
	return command
}

func (e *environment) apiserverAction(verb, short, done string, act func(*cluster.Cluster) error) *cobra.Command {
	return &cobra.Command{
		Use:   verb,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if err := e.requireLocal("letting the apiserver fail"); err != nil {
				return err
			}
			c, err := e.locked()
			if err != nil {
				return err
			}
			if err := act(c); err != nil {
				return err
			}
			e.report.Say("the apiserver %s", done)
			return nil
		},
	}
}
