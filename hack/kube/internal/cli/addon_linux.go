package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/provider"
)

func (e *environment) addonCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "addon",
		Short: "Install in the cluster what only some tests need",
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	command.AddCommand(e.certManagerCommand(), e.networkPoliciesCommand(), e.disksCommand())
	return command
}

func (e *environment) disksCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "disks",
		Short: "Install the StorageClass attachable, whose volumes attach to one node at a time",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				return errors.New("only the local Kubernetes can have this add-on")
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			builder, err := e.builder()
			if err != nil {
				return err
			}
			return c.InstallDisks(cmd.Context(), builder)
		},
	}
}

func (e *environment) certManagerCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "cert-manager",
		Short: "Install cert-manager for issuers of types SelfSigned and CA; compile it first when the cache lacks it",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				return provider.RequireCertManager(cmd.Context(), e.report)
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			builder, err := e.builder()
			if err != nil {
				return err
			}
			return c.InstallCertManager(cmd.Context(), builder)
		},
	}
}

func (e *environment) networkPoliciesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "network-policies",
		Short: "Enforce NetworkPolicies with kube-router; compile it first when the cache lacks it",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				e.print("nothing to do: your cluster's network plugin decides whether NetworkPolicies are enforced")
				return nil
			}
			c, err := e.locked()
			if err != nil {
				return err
			}
			builder, err := e.builder()
			if err != nil {
				return err
			}
			return c.EnforceNetworkPolicies(cmd.Context(), builder)
		},
	}
}
