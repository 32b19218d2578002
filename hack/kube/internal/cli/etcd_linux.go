package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/build"
)

// etcdReleases is the flag --etcd: the releases that Pods on the nodes can use.
type etcdReleases []string

const (
	allEtcd     = "all"
	defaultEtcd = "default"
	newestEtcd  = "newest"
)

func (e *etcdReleases) bind(command *cobra.Command) {
	command.Flags().StringSliceVar((*[]string)(e), "etcd", []string{allEtcd}, fmt.Sprintf(
		"etcd releases to compile: %q, %q (%s), %q (of each minor version) or some of %s",
		allEtcd, defaultEtcd, build.DefaultEtcdVersion, newestEtcd, strings.Join(build.EtcdVersions(), ",")))
}

func (e *etcdReleases) chosen() ([]string, error) {
	known := build.EtcdVersions()
	var versions []string
	for _, release := range *e {
		switch {
		case release == allEtcd:
			versions = append(versions, known...)
		case release == defaultEtcd:
			versions = append(versions, build.DefaultEtcdVersion)
		case release == newestEtcd:
			versions = append(versions, build.NewestEtcdVersions()...)
		case slices.Contains(known, release):
			versions = append(versions, release)
		default:
			return nil, fmt.Errorf("--etcd: %q is none of the releases that can be compiled: %s, %s, %s, %s",
				release, allEtcd, defaultEtcd, newestEtcd, strings.Join(known, ", "))
		}
	}
	return versions, nil
}
