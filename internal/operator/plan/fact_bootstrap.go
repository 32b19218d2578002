package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/state"
)

// neverRan reports whether surely no etcd ran on what is there of the member's data: its only Pod has no node, or its
// image cannot be pulled; that it is not seen to run proves nothing, because its kubelet may be about to start it. Of a
// member without a Pod that is known only when its volume was given another version than the latch has by now: the
// latch took that up because none had run.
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

// imageMissing reports whether a container waits for an image that cannot be had (Kubernetes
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
