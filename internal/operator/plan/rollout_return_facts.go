package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// returnTime is how long a member that was stopped gracefully may take to serve again.
const returnTime = 2 * time.Minute

// Returns reports whether a voter that is not serving is expected back: it has never served yet, is being defragmented,
// or was stopped gracefully (as in a rollout or a drain) and is still within its time to restart. One that is ready but
// does not respond is partitioned.
func Returns(c *state.Cluster, d Decision, m state.Member) bool {
	p, node := m.Pod, m.NodeName()
	n, known := c.Nodes[node]
	switch {
	case !m.Started && !m.RecordedStarted(), m.Defragmentation.Running:
		return true
	case p == nil:
		return d.starts(m)
	case known && !n.Ready, node != "" && nodeDeleted(c, node):
		return false
	case p.Terminating:
		return p.NotReadySince.IsZero() || c.Now.Sub(p.NotReadySince) < returnTime
	case p.Ready && m.Outlived():
		return true // its kubelet has not yet acted on the new image
	case p.Ready, m.StoppedServing(), p.Finished, p.LastExit != nil && !inGoodOrder(*p.LastExit):
		return false
	case loading(c, m):
		return true
	case p.Running:
		return p.RunningFor < returnTime
	case p.LastExit != nil:
		return c.Now.Sub(p.LastExit.At) < returnTime
	default:
		return c.Now.Sub(p.Created) < returnTime
	}
}

// inGoodOrder reports whether the process was stopped gracefully. etcd then exits with 0, or is terminated by the
// signal.
func inGoodOrder(e state.Exit) bool {
	const terminated = 128 + 15
	return e.Code == 0 || e.Code == terminated
}

// starts reports whether the member gets its Pod now.
func (d Decision) starts(m state.Member) bool {
	s, is := d.Step.(steps.StartMembers)
	return is && slices.ContainsFunc(s.Members, func(l steps.Launch) bool { return l.Incarnation.MemberID == m.ID })
}
