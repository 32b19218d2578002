package source

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
)

// Import applies the EtcdCluster that `kubectl quorate import` prints for the StatefulSet, unchanged, and returns the
// manifest. The plugin is the path of kubectl-quorate.
func (s *Source) Import(ctx context.Context, plugin, cluster string) (string, error) {
	manifest, err := s.env.Run(ctx, s.pluginCommand(plugin, "import", Name, "--name", cluster)...)
	if err != nil {
		return "", err
	}
	return manifest, s.apply(ctx, manifest)
}

// Adopt runs `kubectl quorate adopt` and returns everything that it printed.
func (s *Source) Adopt(ctx context.Context, plugin, cluster string, flags ...string) (string, error) {
	argv := append(s.pluginCommand(plugin, "adopt", cluster, "--yes"), flags...)
	output, err := exec.CommandContext(ctx, argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		return string(output), fmt.Errorf("kubectl quorate adopt: %w\n%s", err, output)
	}
	return string(output), nil
}

func (s *Source) pluginCommand(plugin string, args ...string) []string {
	return append([]string{plugin, "--kubeconfig", cmp.Or(s.Kubeconfig, s.env.Kubeconfig()), "-n", s.Namespace}, args...)
}
