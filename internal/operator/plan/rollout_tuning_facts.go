package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// provenTuning returns the record of a running member whose extra flags and variables m must start with, because
// another member is still trying the spec's. It is empty if m gets the spec's.
// Invariant: while a member runs with the former ones, flags that etcd rejects stop at most one voter, even if the Pods
// of others are deleted meanwhile.
func provenTuning(c *state.Cluster, m state.Member) string {
	if m.Learner || c.Ephemeral() {
		return "" // no voter starts with them before a learner has
	}
	asked := member.Applied(c.Object, c.Version())
	proven, tried := "", false
	for _, other := range c.Members {
		switch p := other.Pod; {
		case p == nil:
			tried = tried || !other.Learner && other.Slot < m.Slot && m.Pod == nil // both start in one step
		case !member.SameTuning(p.Applied, asked):
			if other.Probe.Answered {
				proven = p.Applied
			}
		case other.Probe.Answered, other.Slot == m.Slot:
			return ""
		default:
			tried = true
		}
	}
	if !tried {
		return ""
	}
	return proven
}

// TuningAdvice is the action for a member that keeps crashing with the spec's extra flags and variables, while only
// members with other ones run; NoAction for any other problem.
func TuningAdvice(c *state.Cluster, m state.Member, p reasons.Problem) reasons.Action {
	if p.Reason != reasons.CrashLoop.Reason || p.Cause == reasons.FlagRejected {
		return reasons.NoAction
	}
	asked := member.Applied(c.Object, c.Version())
	running := membersThat(c, func(other state.Member) bool { return other.Pod != nil && other.Probe.Answered })
	hasAsked := func(m state.Member) bool { return member.SameTuning(m.Pod.Applied, asked) }
	if !hasAsked(m) || len(running) == 0 || slices.ContainsFunc(running, hasAsked) {
		return reasons.NoAction
	}
	return reasons.CorrectTuning.And(p.Advice())
}
