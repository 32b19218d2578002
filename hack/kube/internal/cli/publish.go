package cli

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/publish"
)

func (e *environment) publishCommand() *cobra.Command {
	var release publish.Release
	var out string
	command := &cobra.Command{
		Use:   "publish --image FILE.tar --chart FILE.tgz --charts ADDRESS --sbom FILE.json --out FILE",
		Short: "Push a release to its registry, unless its version exists with other content",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			published, err := release.Publish(cmd.Context(), e.report.Say)
			if err != nil {
				return err
			}
			return os.WriteFile(out, []byte(strings.Join(published, "\n")+"\n"), 0o644)
		},
	}
	flags := command.Flags()
	flags.StringVar(&release.Image, "image", "", "archive of \"kube join\"")
	flags.StringVar(&release.Chart, "chart", "", "packaged Helm chart")
	flags.StringVar(&release.Charts, "charts", "", "where the chart goes, such as registry.example/charts")
	flags.StringVar(&release.Materials, "sbom", "", "bill of materials of the image")
	flags.StringVar(&out, "out", "", "file to write, with image and chart by tag and digest, one a line")
	for _, required := range []string{"image", "chart", "charts", "sbom", "out"} {
		_ = command.MarkFlagRequired(required)
	}
	command.AddCommand(&cobra.Command{
		Use:   "check IMAGE_REPOSITORY CHART_REPOSITORY",
		Short: "Check that a release can be pushed to these repositories",
		Args:  cobra.ExactArgs(2),
		RunE:  func(cmd *cobra.Command, args []string) error { return publish.Check(cmd.Context(), args[0], args[1]) },
	})
	return command
}
