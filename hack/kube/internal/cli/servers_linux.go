package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"
)

func (e *environment) serversCommand() *cobra.Command {
	var versions versionFlags
	command := &cobra.Command{
		Use:   "servers LINK",
		Short: "Get only Kubernetes and etcd, for tests without nodes, and point LINK to the directory of Kubernetes",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			builder, err := versions.builder(e)
			if err != nil {
				return err
			}
			artifacts, err := builder.Servers(cmd.Context())
			if err != nil {
				return err
			}
			return replaceLink(args[0], artifacts.KubernetesDir)
		},
	}
	versions.bind(command)
	return command
}

// replaceLink creates or changes a symbolic link. It fails if anything else has that name.
func replaceLink(link, target string) error {
	if _, err := os.Readlink(link); err == nil {
		if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("link to Kubernetes: %w", err)
		}
	}
	if err := os.Symlink(target, link); err != nil {
		return fmt.Errorf("link to Kubernetes: %w", err)
	}
	return nil
}
