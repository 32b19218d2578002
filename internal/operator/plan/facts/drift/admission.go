package drift

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Admission often treats the update of a Pod differently from its creation: it may rewrite images or add pull Secrets
// only in new Pods, or deny only updates. A change that fails in place is then made with a new Pod.

// imageRefused reports whether admission has refused to patch the member's Pod to the image of this version, and a new
// Pod could get the image instead.
func imageRefused(c *state.Cluster, m state.Member, version string) bool {
	return m.Pod.ImageRefused == member.Image(c, version) && newPodCanReachVersion(c, m, version)
}

// newPodCanReachVersion reports whether the member can reach the version through a new Pod. With ephemeral storage,
// that works only within a minor version: a new Pod means a new member, which always joins with the cluster's current
// minor version.
func newPodCanReachVersion(c *state.Cluster, m state.Member, version string) bool {
	return !c.Ephemeral() || releases.Minor(version) == releases.Minor(m.Pod.Version)
}

// LaunchInNewPod returns how the named member would start in a new Pod with this etcd version, or with its current
// version if version is empty. The second result is false if a new Pod is no alternative to a change in place.
func LaunchInNewPod(c *state.Cluster, member, version string) (steps.Launch, bool) {
	for _, m := range c.Members {
		if m.Name != member || m.Pod == nil || m.Health != state.Healthy {
			continue
		}
		l := launch.Prepare(c, m)
		if version != "" {
			l.Incarnation.Version = version
		}
		return l, newPodCanReachVersion(c, m, l.Incarnation.Version)
	}
	return steps.Launch{}, false
}

// cannotCreate are the kubelet's reasons for a container that it cannot create from its image (kubelet
// pkg/kubelet/images/types.go, kuberuntime).
var cannotCreate = []string{"ErrImage", "ImagePullBackOff", "ImageInspectError", "InvalidImageName", "CreateContainer"}

// StuckAfterImagePatch reports whether the container cannot be created since its image was changed in place, and a new
// Pod could replace the member's Pod. The new Pod was never patched, so an image that is really missing causes no loop.
// Invariant: the data is on a volume, and the member is already down.
func StuckAfterImagePatch(c *state.Cluster, m state.Member) bool {
	waits := func(reason string) bool { return strings.HasPrefix(m.Pod.Waiting, reason) }
	return !c.Ephemeral() && m.Pod.PatchedContainer != "" && slices.ContainsFunc(cannotCreate, waits) &&
		launch.WhyCannotStart(c, m) == "" && templates.WhyUnschedulable(c, m) == "" && !nodes.IsCordoned(c, m)
}
