package plan

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// closeConnections restarts an avoided member once. Clients keep their connections for days, and etcd has no other way
// to close them. It waits for a rollout, during which the member is needed repeatedly.
func closeConnections(w *planner) {
	c := w.c
	changes := func(m state.Member) bool { return needOf(c, m).how != untouched }
	for _, m := range toAvoid(c) {
		if m.Pod == nil || !m.Pod.Running || m.Avoided && m.Pod.Clients != state.ClientsClosing || m.Slowness.Recovering ||
			!c.Etcd.Listed || m.ID == c.Etcd.Leader || !survivesPodDeletion(c, m) ||
			slices.ContainsFunc(c.Voters(), changes) {
			continue
		}
		const why = "it is slow, and its clients must reconnect to other members"
		if m.Avoided {
			w.restart(m, v1alpha1.ReasonMemberSlow, why)
			return
		}
		// The disruption controller can work while the Services change. If one of them never does, drains must continue.
		w.announce = w.announce || !c.Steered
		w.report(reasons.Wait(v1alpha1.ReasonMemberSlow, m.Name+" will be restarted because "+why).Of(m.Name).
			Then("First, the Services must leave it out"))
	}
}

// slowMembers reports the slow members. Those that share a cause are reported together, with the figures of the first.
func slowMembers(w *planner) {
	c := w.c
	if again := c.Etcd.MeasureAgain; again > 0 {
		w.wakeAfter(again)
	}
	for _, m := range membersThat(c, state.Member.Slow) {
		first := m
		if !m.Slowness.Outlier {
			first = membersThat(c, func(other state.Member) bool {
				return other.Slowness.Cause == m.Slowness.Cause && !other.Slowness.Outlier
			})[0]
		}
		w.report(reasons.MemberSlow.With(first.Name + " " + first.Slowness.Detail).About(first.Name).Of(m.Name).
			Then(slowResponse(c, first)).Do(slowAdvice(c, first)))
	}
}

// slowResponse says what the operator does about a slow member.
func slowResponse(c *state.Cluster, m state.Member) string {
	avoids := fmt.Sprintf("The operator keeps clients away from it until it has been normal for %.0f minutes",
		state.SlowRecovery.Minutes())
	switch off := slownessOnlyReported(c); {
	case !m.Slowness.Outlier:
		return "No other member would serve its clients much better"
	case m.Avoided && ptr.Deref(c.Object.Spec.Paused, false):
		return "It stays out of the Services while spec.paused is set"
	case off != "":
		return "The operator only reports this, because " + off
	case m.Slowness.Recovering && !m.Avoided:
		return "It seems to have recovered"
	case !includes(toAvoid(c), m):
		return "It still serves clients, because the other members that do are no majority"
	case c.Ephemeral():
		return avoids + ". Open connections stay, because a restart would lose its data"
	default:
		return avoids
	}
}
