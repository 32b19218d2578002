package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// runsWell reports whether the member serves clients with everything that its Pod records.
func runsWell(m state.Member) bool {
	return m.Health == state.Healthy && m.Pod.Ready && m.Pod.Resize.Pending == ""
}

// provenBy is what the proven template becomes if the member stays healthy.
func provenBy(c *state.Cluster, m state.Member) string {
	return member.Prove(c.Latch.Template, member.SpecTemplate(c), difference(c, m, c.Version()),
		otherClass(c, m.Volume) == "")
}

// tryingSpec reports whether the member is a canary whose result is open. One whose node has no room for a resize is
// not, because it may wait for days.
func tryingSpec(c *state.Cluster, m state.Member) bool {
	return c.Latch.Canaries.Has(m.Name) &&
		(m.Health != state.Healthy || provenBy(c, m) != c.Latch.Template && !m.Pod.Resize.Harmless)
}

// otherCanary names another member that is trying the spec; empty if there is none.
func otherCanary(c *state.Cluster, m state.Member) string {
	for _, other := range c.Members {
		if other.Name != m.Name && tryingSpec(c, other) {
			return other.Name
		}
	}
	return ""
}

// otherVoterDown reports whether a voter with another name does not run.
func otherVoterDown(c *state.Cluster, name string) bool {
	return slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Name != name && m.Health == state.Unhealthy && (!m.Probe.Answered || !c.Etcd.Serving)
	})
}

// urgentWork names what goes before the rollout of an unproven template; empty if nothing does.
func urgentWork(c *state.Cluster) string {
	switch {
	case c.Hibernated():
		return "the hibernation"
	case restorePending(c):
		return "the restore"
	case c.Underway() != nil, len(c.Inspections) > 0, !c.Formed():
		return "the recovery"
	case repairing(c):
		return "the replacement of a member"
	}
	for _, m := range c.Voters() {
		if requested(c, m) || lost(c, m) != "" || endangered(c, m) != "" && replaceable(c, m) {
			return "the replacement of " + m.Name
		}
		if inSurgeSlot(c, m) && !c.Latch.Canaries.Has(m.Name) {
			return "the replacement of a member"
		}
	}
	return ""
}

// repairing reports whether the cluster lacks a voter that it had. Its Service is kept until the cluster is whole.
func repairing(c *state.Cluster) bool {
	return c.VoterCount() < min(c.Replicas(), len(c.MemberServices))
}

// retryAt is when the rollout may try the spec again. It is false after the third failure, when the user must ask.
func retryAt(canaries state.Canaries) (time.Time, bool) {
	if canaries.Failures == 0 {
		return time.Time{}, true
	}
	return state.Backoff{At: canaries.Since, Count: canaries.Failures}.Ends(time.Minute), canaries.Failures < 3
}

func specValid(c *state.Cluster) bool { return len(member.Validate(c.Object, c.Version())) == 0 }

// rolloutHeld reports whether the spec is unproven, and no further member may try it now.
func rolloutHeld(c *state.Cluster) bool {
	if c.Latch == nil || c.Latch.Canaries.Spec == "" {
		return false
	}
	at, retried := retryAt(c.Latch.Canaries)
	return !retried || len(c.Latch.Canaries.Members) == 0 && c.Now.Before(at) || urgentWork(c) != ""
}

// rolloutTarget returns the cluster with the spec that a rollout brings the member to.
func rolloutTarget(c *state.Cluster, m state.Member) *state.Cluster {
	if rolloutHeld(c) {
		return member.ClusterFor(c, m.Name)
	}
	return c
}

// CanaryAdvice is the action for a canary that keeps crashing; NoAction for any other problem.
func CanaryAdvice(c *state.Cluster, m state.Member, p reasons.Problem) reasons.Action {
	if p.Reason != reasons.CrashLoop.Reason || p.Cause == reasons.FlagRejected ||
		!member.Unproven(c) || !c.Latch.Canaries.Has(m.Name) || c.Latch.Canaries.Rescued {
		return reasons.NoAction
	}
	return reasons.CorrectTemplate.And(p.Advice())
}
