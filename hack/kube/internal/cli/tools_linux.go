package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/hack/kube/internal/provider"
)

func (e *environment) loadCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "load FILE.tar...",
		Short: "Import image tarballs on all nodes",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, files []string) error {
			if e.current() {
				return provider.LoadCurrent(cmd.Context(), e.report, files)
			}
			nodes, err := e.nodes()
			if err != nil {
				return err
			}
			return e.report.Step("load "+strings.Join(files, ", "), func() error {
				return nodes.Load(cmd.Context(), files)
			})
		},
	}
}

func (e *environment) execCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "exec NODE -- COMMAND [ARG...]",
		Short: "Run a command of the host in a node's network, with the cluster's DNS",
		Args:  cobra.MinimumNArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := e.requireLocal("running a command in a node's network"); err != nil {
				return err
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			return c.Exec(args[0], args[1:])
		},
	}
}

func (e *environment) joinCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "join",
		Short: "Give the calling test as much CPU time as the control plane; \"kube down\" then kills it too",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if err := e.requireLocal("sharing CPU time"); err != nil {
				return err
			}
			c, err := e.cluster()
			if err != nil {
				return err
			}
			return c.Join(os.Getppid())
		},
	}
}

func (e *environment) kubectlCommand() *cobra.Command {
	return &cobra.Command{
		Use:                "kubectl [ARG...]",
		Short:              "Run the kubectl of the cluster's version with its kubeconfig",
		DisableFlagParsing: true,
		RunE: func(_ *cobra.Command, args []string) error {
			c, err := e.cluster()
			if err != nil {
				return err
			}
			nodes, err := c.Nodes()
			if err != nil {
				return err
			}
			kubectl := nodes.Artifacts.Kubernetes("kubectl")
			// Not appended: kubectl would use the first of two values, which may name a real cluster.
			if err := os.Setenv("KUBECONFIG", c.Layout.Kubeconfig()); err != nil {
				return err
			}
			// The plugin is built next to this program, and sudo replaces the caller's PATH.
			self, err := os.Executable()
			if err != nil {
				return err
			}
			if err := os.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Dir(self)); err != nil {
				return err
			}
			return fmt.Errorf("run %s: %w", kubectl, unix.Exec(kubectl, append([]string{"kubectl"}, args...), os.Environ()))
		},
	}
}
