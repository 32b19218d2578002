package status

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	semver "k8s.io/apimachinery/pkg/util/version"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewVersionCommand returns the version command.
func NewVersionCommand(p *cli.Plugin) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Show the plugin and operator versions",
		Long: "Show the plugin and operator versions, and warn if they are too far apart. The exit code is 0 even\n" +
			"if a version cannot be determined.",
		Example: "  kubectl quorate version",
		Args:    cobra.NoArgs, ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			versions(cmd.Context(), p, p.Version())
			return nil
		},
	}
}

func versions(ctx context.Context, p *cli.Plugin, own string) {
	fmt.Fprintf(p.Out, "plugin    %s\n", cmp.Or(own, "unknown"))
	image, err := "", p.Connect()
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, versionTime)
		defer cancel()
		image, err = p.DeployedImage(ctx)
	}
	if err != nil {
		fmt.Fprintf(p.Out, "operator  unknown: %v\n", err)
		return
	}
	operator := view.Clean(versionOfImage(image))
	fmt.Fprintf(p.Out, "operator  %s\n", operator)
	if farApart(own, operator) {
		fmt.Fprintf(p.Err, "The versions are too far apart: install the plugin from the operator's release, "+
			"%s.\n", operator)
	}
}

// versionTime is how long the operator's version is looked for.
const versionTime = 2 * cli.CompletionTime

// versionOfImage is the image's tag; the whole image when it has only a digest.
func versionOfImage(image string) string {
	name, _, _ := strings.Cut(image, "@")
	if _, tag, found := strings.Cut(name[strings.LastIndex(name, "/")+1:], ":"); found {
		return tag
	}
	return image
}

// untagged is a version that Go or git made up for a commit before any release.
var untagged = regexp.MustCompile(`^v?0\.0\.0(-|$)`)

// farApart reports whether two releases differ in more than one minor. Builds of a checkout cannot be compared.
func farApart(plugin, operator string) bool {
	a, errA := semver.ParseSemantic(plugin)
	b, errB := semver.ParseSemantic(operator)
	if errA != nil || errB != nil || untagged.MatchString(plugin) || untagged.MatchString(operator) {
		return false
	}
	minors := int(a.Minor()) - int(b.Minor())
	return a.Major() != b.Major() || minors > 1 || minors < -1
}
