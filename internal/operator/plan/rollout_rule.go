package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// changeMembers changes one member at a time: unhealthy ones first, then the followers, then the leader, and finally
// the one in the surge slot. Another rule removes surplus voters first.
func changeMembers(w *planner) {
	c := w.c
	if !c.Etcd.Listed {
		return
	}
	m, changing := nextToChange(c)
	if len(changing) == 0 {
		return
	}
	n, servesUntilRestart := nextNeed(c, m), m.Outlived() && m.Probe.Answered
	switch {
	case c.VoterCount() > c.Replicas():
	case n.how != relocated && w.awaitsClients(m, quorum.Stop, n):
	case n.how == patched:
		w.patchPod(m, n.activity, n.why)
	case n.how == recreated && n.peerURL:
		w.updatePeerURL(m, n.activity, n.why)
	case n.how == recreated:
		w.restart(m, n.activity, n.why)
	case n.unreachable && m.Health != state.Healthy && !servesUntilRestart && c.VoterCount() > 1:
		if w.mayStop(m, quorum.Remove, n.activity, n.why) {
			w.remove(m, n.activity, n.why)
		}
	default:
		w.resumeUnwanted(0) // no removal before there is one more
	}
	w.report(reasons.Wait(n.activity, changesLeft(c, m, changing)).Of(m.Name))
}

// changesLeft says what is done to the member and why, and which members follow.
func changesLeft(c *state.Cluster, m state.Member, changing []state.Member) string {
	n, fate := nextNeed(c, m), "will be restarted"
	if n.how == relocated {
		fate = "will be replaced by a new member"
	}
	message := fmt.Sprintf("%s %s because %s", m.Name, fate, n.why)
	rest := slices.DeleteFunc(slices.Clone(changing), func(other state.Member) bool { return other.ID == m.ID })
	if len(rest) > 0 {
		message += "; then " + abbreviate(names(rest))
	}
	return message
}
