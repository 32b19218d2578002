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
	return m.Defragmentation.Running || m.Process.Busy != "" || IsLoadingData(c, m)
}

// StartingGrace is how long a member's etcd may run without serving before its volume is inspected. A cluster that is
// only restarting is serving by then, or its next restart shows a reason.
const StartingGrace = 30 * time.Second

// NeverRan reports whether it is certain that etcd never ran on the member's data: its only Pod has no node, or its
// image cannot be pulled. Not seeing it run proves nothing, because the kubelet may be about to start it. A Pod that is
// being deleted no longer shows why it waited, so the result that was recorded before the deletion is used.
func NeverRan(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	switch {
	case m.IsRecordedAsStarted() || m.Probe.Answered:
		return false
	case p == nil && m.Volume == nil:
		return !m.Launched // a launched one may have a Pod and PVC that the cache lacks, or have lost them
	case p == nil:
		return recordedAsNeverRun(c, m, m.Volume.Version)
	case !p.VolumeWasNew || p.Running || p.Restarts > 0 || (p.LastExit != nil && !p.LastExit.Presumed):
		return false
	case p.Terminating && recordedAsNeverRun(c, m, p.Version):
		return true
	default:
		return !p.Finished && p.LastExit == nil && (p.Node == "" || imageMissing(p.Waiting))
	}
}

// recordedAsNeverRun reports whether an earlier decision has found that the member never ran. Either its volume records
// that, or the cluster's bootstrap record (the latch) has changed to another minor version, which happens only if no
// member has run.
func recordedAsNeverRun(c *state.Cluster, m state.Member, version string) bool {
	switched := c.Latch != nil && releases.Minor(version) != releases.Minor(c.Latch.Version)
	return switched || (m.Volume != nil && m.Volume.Unused)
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
