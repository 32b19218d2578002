package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/cluster"
	"github.com/quorate/quorate/hack/kube/internal/network"
	"github.com/quorate/quorate/hack/kube/internal/provider"
)

func (e *environment) buildCommand() *cobra.Command {
	withAddons := false
	var versions versionFlags
	command := &cobra.Command{
		Use:   "build",
		Short: "Compile all binaries and pack all images that the cache lacks",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := e.locked()
			if err != nil {
				return err
			}
			builder, err := versions.builder(e)
			if err != nil {
				return err
			}
			if nodes, err := c.Nodes(); err == nil && builder.Quick && builder.Kubernetes == "" {
				builder = builder.Keeping(nodes.Artifacts)
			}
			if _, err := builder.Build(cmd.Context()); err != nil {
				return err
			}
			if withAddons {
				if _, err := builder.KubeRouter(cmd.Context()); err != nil {
					return err
				}
				if _, err := builder.DiskDriver(cmd.Context()); err != nil {
					return err
				}
				if _, err := builder.CertManager(cmd.Context()); err != nil {
					return err
				}
			}
			e.print("all binaries and images are in %s", builder.Layout.Cache)
			return nil
		},
	}
	command.Flags().BoolVar(&withAddons, "addons", false, "also what \"kube addon\" installs")
	versions.bind(command)
	return command
}

func (e *environment) upCommand() *cobra.Command {
	workers, dnsCache := 3, 0
	var family network.Family
	var versions versionFlags
	command := &cobra.Command{
		Use:   "up",
		Short: "Start the cluster, or complete it when a part of it is missing",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				return provider.ShowCurrent(cmd.Context(), e.out)
			}
			c, err := e.locked()
			if err != nil {
				return err
			}
			builder, err := versions.builder(e)
			if err != nil {
				return err
			}
			if err := c.Up(cmd.Context(), builder, workers, dnsCache, family); err != nil {
				return err
			}
			e.print("use it with: export KUBECONFIG=%s", c.Layout.Kubeconfig())
			return nil
		},
	}
	command.Flags().IntVar(&workers, "workers", workers, "number of worker nodes")
	command.Flags().Func("ip-family", "ipv4 or ipv6; without it a running cluster keeps its own, and a new one gets ipv4",
		func(value string) error {
			if family = network.Family(value); family != network.IPv4 && family != network.IPv6 {
				return errors.New("use ipv4 or ipv6")
			}
			return nil
		})
	command.Flags().IntVar(&dnsCache, "dns-cache", dnsCache, fmt.Sprintf(
		"seconds for which DNS caches answers; without it a running cluster keeps its value, and a new one gets %d",
		cluster.DefaultDNSCache))
	versions.bind(command)
	return command
}

func (e *environment) downCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "down",
		Short: "Remove the cluster and all its data; only the cache of built binaries stays",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				e.print("nothing to do: this program did not start the cluster of the current kubeconfig")
				return nil
			}
			c, err := e.locked()
			if err != nil {
				return err
			}
			if len(c.Leftovers(cmd.Context())) == 0 {
				e.print("nothing is up")
				return nil
			}
			return c.Down(cmd.Context())
		},
	}
}

func (e *environment) statusCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Tell whether the cluster is up, its nodes and where its kubeconfig is",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if e.current() {
				return provider.ShowCurrent(cmd.Context(), e.out)
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			return c.PrintStatus(cmd.Context(), e.out)
		},
	}
}
