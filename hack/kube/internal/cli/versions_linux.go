package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/build"
)

// versionFlags choose the releases of etcd and Kubernetes.
type versionFlags struct {
	etcd       etcdReleases
	kubernetes string
	quick      bool
}

func (v *versionFlags) bind(command *cobra.Command) {
	v.etcd.bind(command)
	command.Flags().StringVar(&v.kubernetes, "kubernetes", "", fmt.Sprintf(
		"minor version of Kubernetes, one of %s (default %s)",
		strings.Join(build.KubernetesMinors(), ", "), build.Minor(build.KubernetesVersion)))
	command.Flags().BoolVar(&v.quick, "quick", false,
		"take an older Kubernetes from conda-forge instead of compiling the default (needs micromamba)")
}

// builder returns what builds the chosen releases.
func (v *versionFlags) builder(e *environment) (*build.Builder, error) {
	if minors := build.KubernetesMinors(); v.kubernetes != "" && !slices.Contains(minors, v.kubernetes) {
		return nil, fmt.Errorf("--kubernetes: there is no %s here: choose one of %s",
			v.kubernetes, strings.Join(minors, ", "))
	}
	builder, err := e.builder()
	if err != nil {
		return nil, err
	}
	builder.Kubernetes, builder.Quick = v.kubernetes, v.quick
	builder.Etcd, err = v.etcd.chosen()
	return builder, err
}
