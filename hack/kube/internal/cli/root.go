// Package cli is the kube command line: flags and wiring only.
package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/progress"
	"github.com/quorate/quorate/hack/kube/internal/provider"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// environment is what the subcommands share.
type environment struct {
	out      io.Writer
	report   *progress.Reporter
	provider string
}

// New returns the root command.
func New(out io.Writer) *cobra.Command {
	env := &environment{out: out, report: progress.New(out)}
	root := &cobra.Command{
		Use:           "kube",
		Short:         "A real multi-node Kubernetes on one Linux machine, without a container engine or a registry",
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(*cobra.Command, []string) error {
			if _, err := timeout.Scale(); err != nil {
				return err
			}
			return provider.Check(env.provider)
		},
	}
	root.CompletionOptions.DisableDefaultCmd = true
	fromEnvironment := os.Getenv("PROVIDER")
	if fromEnvironment == "" {
		fromEnvironment = provider.Local
	}
	root.PersistentFlags().StringVar(&env.provider, "provider", fromEnvironment,
		"\"local\" for the cluster that this program runs, \"current\" for that of the current kubeconfig (env PROVIDER)")
	root.AddCommand(env.packCommand())
	root.AddCommand(env.commands()...)
	return root
}

func (e *environment) current() bool { return e.provider == provider.Current }

func (e *environment) print(format string, args ...any) {
	_, _ = fmt.Fprintf(e.out, format+"\n", args...)
}
