// Command release joins the images of a release into one multi-arch archive, and pushes it to a registry with its SBOM
// and the Helm charts. A published version is never overwritten. The targets in hack/dist/dist.mk run it.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

func main() {
	root := &cobra.Command{
		Use: "release", Short: "Build the multi-arch image of a release, and publish it",
		SilenceUsage: true, SilenceErrors: true,
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.AddCommand(joinCommand(), checkCommand(), publishCommand())
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	err := root.ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func joinCommand() *cobra.Command {
	var reference, out string
	command := &cobra.Command{
		Use:   "join --ref REFERENCE --out FILE.tar IMAGE.tar...",
		Short: "Join image tarballs of several architectures into an OCI archive, and print its digest",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, tarballs []string) error {
			digest, err := Join(reference, tarballs, out)
			if err != nil {
				return err
			}
			fmt.Println(digest)
			return nil
		},
	}
	flags := command.Flags()
	flags.StringVar(&reference, "ref", "", "image reference, such as quorate.dev/quorate:dev")
	flags.StringVar(&out, "out", "", "archive to write")
	for _, required := range []string{"ref", "out"} {
		_ = command.MarkFlagRequired(required)
	}
	return command
}

func checkCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check IMAGE_REPOSITORY [CHART_REPOSITORY...]",
		Short: "Check that a release can be pushed to these repositories",
		Args:  cobra.MinimumNArgs(1),
		RunE:  func(cmd *cobra.Command, args []string) error { return Check(cmd.Context(), args...) },
	}
}

func publishCommand() *cobra.Command {
	var release Release
	var out string
	command := &cobra.Command{
		Use:   "publish --image FILE.tar [--chart FILE.tgz --charts ADDRESS] [--sbom FILE.json] --out FILE",
		Short: "Push a release to its registry, unless its version exists with other content",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			start := time.Now()
			published, err := release.Publish(cmd.Context(), func(format string, args ...any) {
				fmt.Printf("[%6.1fs] %s\n", time.Since(start).Seconds(), fmt.Sprintf(format, args...))
			})
			if err != nil {
				return err
			}
			return os.WriteFile(out, []byte(strings.Join(published, "\n")+"\n"), 0o644)
		},
	}
	flags := command.Flags()
	flags.StringVar(&release.Image, "image", "", "archive of \"release join\"")
	flags.StringArrayVar(&release.Packaged, "chart", nil, "packaged Helm chart; can be repeated")
	flags.StringVar(&release.Charts, "charts", "", "where the charts go, such as registry.example/charts")
	flags.StringVar(&release.Materials, "sbom", "", "bill of materials of the image")
	flags.StringVar(&out, "out", "", "file to write, with image and charts by tag and digest, one a line")
	command.MarkFlagsRequiredTogether("chart", "charts")
	for _, required := range []string{"image", "out"} {
		_ = command.MarkFlagRequired(required)
	}
	return command
}
