// Package status has the commands status, ui, check and version.
package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

type statusOptions struct {
	all, watch bool
	output     string
}

// NewStatusCommand returns the status command.
func NewStatusCommand(p *cli.Plugin) *cobra.Command {
	var o statusOptions
	cmd := &cobra.Command{
		Use:   "status [CLUSTER]",
		Short: "Show cluster health and any required action",
		Long: "Show the status of one cluster, or of all clusters in the namespace, least healthy first.\n\n" +
			"The exit code is 0 if all are ready, 1 if one is available but changing, waiting or degraded, or its\n" +
			"backups need action, 2 if one is unavailable, and 3 if the status could not be determined.",
		Example: "  kubectl quorate status demo\n  kubectl quorate status -A --watch",
		Args:    cobra.MaximumNArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			return showStatus(cmd.Context(), p, o, strings.Join(args, ""))
		},
	}
	cmd.Flags().BoolVarP(&o.all, "all-namespaces", "A", false, "show the clusters of all namespaces")
	cmd.Flags().BoolVarP(&o.watch, "watch", "w", false, "refresh until you press Ctrl-C")
	cmd.Flags().StringVarP(&o.output, "output", "o", "text", "output format: text, json or yaml")
	return cmd
}

func showStatus(ctx context.Context, p *cli.Plugin, o statusOptions, name string) error {
	switch {
	case !slices.Contains([]string{"text", "json", "yaml"}, o.output):
		return fmt.Errorf("unknown output format %q: choose text, json or yaml", o.output)
	case o.all && name != "":
		return errors.New("specify a cluster or --all-namespaces, not both")
	}
	if err := p.Connect(); err != nil {
		return err
	}
	defer p.Source.Close()
	scope := gather.Scope{Namespace: p.Namespace, Name: name, Focus: !o.all}
	if o.all {
		scope.Namespace = ""
	}
	screen := p.Screen()
	for {
		overview, err := read(ctx, p, &scope)
		if ctx.Err() != nil {
			return nil // Ctrl-C is the normal way to stop --watch
		}
		if err != nil {
			return err
		}
		text, err := render(overview, scope.Name != "", o.output, p.Width())
		if err != nil {
			return err
		}
		if p.Overrides.CurrentContext != "" && scope.Name != "" && o.output == "text" {
			text = view.WithFlags(text, p.ContextFlags())
		}
		if !o.watch {
			fmt.Fprint(p.Out, text)
			return healthStatus(overview)
		}
		screen.Draw(text)
		if !etcd.Sleep(ctx, cli.RefreshInterval) {
			return nil
		}
	}
}

// read makes the view. The only cluster of a namespace is shown as if it had been named.
func read(ctx context.Context, p *cli.Plugin, scope *gather.Scope) (view.Overview, error) {
	known, err := p.Source.Known(ctx, *scope)
	if err != nil {
		return view.Overview{}, err
	}
	if scope.Focus && len(known.Clusters) == 1 {
		scope.Name = known.Clusters[0].Name
	}
	return view.Build(known), nil
}

func healthStatus(o view.Overview) error {
	if health := o.Health(); health > 0 {
		return cli.Exit(health)
	}
	return nil
}

// render shows a cluster alone if one was asked for, so that scripts need not dig for it.
func render(o view.Overview, one bool, format string, width int) (string, error) {
	var shown any = o
	if one {
		shown = o.Clusters[0]
	}
	switch {
	case format == "json":
		text, err := json.MarshalIndent(shown, "", "  ")
		return string(text) + "\n", err
	case format == "yaml":
		text, err := yaml.Marshal(shown)
		return string(text), err
	case one:
		return o.Clusters[0].Text(o.Time, width), nil
	default:
		return o.Text(width), nil
	}
}
