package member

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
)

// DefaultVersion returns the release for a new cluster without spec.version, given the operator's image repository.
//
// Such a manifest may have been written for the first default, so it gets the current one only if it pulls that
// release's official image. A mirror, a digest or a preloaded image may provide no other release. Flags and sources
// need no check, because the current default accepts all that the first did, which tests with real etcd confirm.
func DefaultVersion(c *v1alpha1.EtcdCluster, repository string) string {
	official := ImageOf(c, repository, releases.Default) == DefaultImageRepository+":v"+releases.Default
	if official && PullPolicy(c.Spec.Image) != corev1.PullNever {
		return releases.Default
	}
	return releases.FirstDefault
}

// VersionFollowsData reports whether a backup decides the minor version of the cluster that starts from it: the cluster
// has no version yet, from its spec or from having run, and its image has every release.
func VersionFollowsData(c *state.Cluster) bool {
	hasRun := c.Formed() || (c.Latch != nil && c.Latch.Template != "")
	return c.Object.Spec.Version == nil && !hasRun && DefaultVersion(c.Object, c.ImageRepository) == releases.Default
}

// AwaitsDataVersion reports whether a restore still needs to read the minor version of its backup.
func AwaitsDataVersion(c *state.Cluster, r state.Reseed) bool {
	return r.Kind() == state.KindRestore && !r.VersionFromData && VersionFollowsData(c)
}
