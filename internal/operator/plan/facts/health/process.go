package health

import (
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
)

// BusyWithDatabase reports whether the member is known to be working on its database: loading, defragmenting or
// receiving it.
func BusyWithDatabase(c *state.Cluster, m state.Member) bool {
	return m.Defragmentation.Running || m.Process.Busy != "" || IsLoading(c, m)
}

// StartingGrace is how long a member's etcd may run without serving before its volume is inspected. A cluster that is
// only restarting is serving by then, or its next restart shows a reason.
const StartingGrace = 30 * time.Second

// NeverRan reports whether it is certain that etcd never ran on the member's data: its only Pod has no node, or its
// image cannot be pulled. Not seeing it run proves nothing, because the kubelet may be about to start it. For a member
// without a Pod, this is only known if its volume records a different version than the latch, which changed because no
// member had run.
func NeverRan(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	switch {
	case m.RecordedStarted() || m.Probe.Answered:
		return false
	case p != nil:
		return p.VolumeWasNew && !p.Running && !p.Finished && p.Restarts == 0 && p.LastExit == nil &&
			(p.Node == "" || imageMissing(p.Waiting))
	case m.Volume != nil:
		return c.Latch != nil && releases.Minor(m.Volume.Version) != releases.Minor(c.Latch.Version)
	default:
		return !m.Launched // a launched one may have a Pod and PVC that the cache lacks, or have lost them
	}
}

// imageMissing reports whether a container is waiting for an image that cannot be pulled (Kubernetes
// pkg/kubelet/images/types.go).
func imageMissing(waiting string) bool {
	reasons := []string{"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "RegistryUnavailable"}
	return slices.ContainsFunc(reasons, func(reason string) bool { return strings.HasPrefix(waiting, reason) })
}

// ExitedGracefully reports whether the process was stopped gracefully. etcd then exits with 0, or is terminated by the
// signal.
func ExitedGracefully(e state.Exit) bool {
	const terminated = 128 + 15
	return e.Code == 0 || e.Code == terminated
}

// killTime is how long after the end of its grace period a Pod may take to disappear.
const killTime = time.Minute

// OutlivesGracePeriod reports whether the kubelet should have stopped the Pod by now. A process that waits for a hung
// disk ignores even SIGKILL.
func OutlivesGracePeriod(c *state.Cluster, p state.Pod) bool {
	return p.Terminating && !p.GraceEnds.IsZero() && c.Now.Sub(p.GraceEnds) >= killTime
}
