package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/state"
)

// neverRan reports whether it is certain that etcd never ran on the member's data: its only Pod has no node, or its
// image cannot be pulled. Not seeing it run proves nothing, because the kubelet may be about to start it. For a member
// without a Pod, this is only known if its volume records a different version than the latch, which changed because no
// member had run.
func neverRan(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	switch {
	case m.RecordedStarted() || m.Probe.Answered:
		return false
	case p != nil:
		return p.Unused && !p.Running && !p.Finished && p.Restarts == 0 && p.LastExit == nil &&
			(p.Node == "" || imageMissing(p.Waiting))
	case m.Volume != nil:
		return c.Latch != nil && state.Minor(m.Volume.Version) != state.Minor(c.Latch.Version)
	default:
		return !m.Launched // else its Pod and volume are yet to be seen, or gone
	}
}

// imageMissing reports whether a container is waiting for an image that cannot be pulled (Kubernetes
// pkg/kubelet/images/types.go).
func imageMissing(waiting string) bool {
	reasons := []string{"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "RegistryUnavailable"}
	return slices.ContainsFunc(reasons, func(reason string) bool { return strings.HasPrefix(waiting, reason) })
}

// origin is the bootstrap that an incarnation records.
type origin struct {
	generation int64
	token      string
	size       int
}

func originOf(m state.Member) origin {
	if v := m.Volume; v != nil {
		return origin{v.Generation, v.Token, v.Size}
	}
	return origin{m.Pod.Generation, m.Pod.Token, m.Pod.Size}
}
