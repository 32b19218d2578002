package status

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewVersionCommand returns the version command.
func NewVersionCommand(p *cli.Plugin) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Show the plugin and operator versions",
		Long: "Show the plugin and operator versions, and warn if they differ. The exit code is 0 even\n" +
			"if a version cannot be determined.",
		Example: "  kubectl quorate version",
		Args:    cobra.NoArgs, ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			versions(cmd.Context(), p)
			return nil
		},
	}
}

func versions(ctx context.Context, p *cli.Plugin) {
	fmt.Fprintf(p.Out, "plugin    %s\n", cmp.Or(p.Version(), "unknown"))
	image, err := "", p.Connect()
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, cli.VersionTime)
		defer cancel()
		image, err = p.DeployedImage(ctx)
	}
	if err != nil {
		fmt.Fprintf(p.Out, "operator  unknown: %v\n", err)
		return
	}
	fmt.Fprintf(p.Out, "operator  %s\n", view.Clean(cli.VersionOfImage(image)))
	p.WarnOfImage(image)
}
