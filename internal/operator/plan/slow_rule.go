package plan

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// blipTime is the longest fault that is not worth a restart.
	blipTime = 30 * time.Second
	// lastEpisode is the one that asks for action at once.
	lastEpisode = 3
)

// closeConnections restarts an avoided member whose clients still suffer. Clients keep their connections for days, and
// etcd has no other way to close them. A member that a rollout restarts anyway is left to that.
func closeConnections(w *planner) {
	c := w.c
	n := need{activity: v1alpha1.ReasonMemberSlow, why: "it is slow, and its clients must reconnect to other members"}
	for _, m := range toAvoid(c) {
		if !strandsClients(m) || !c.Etcd.Listed || m.ID == c.Etcd.Leader || !survivesPodDeletion(c, m) ||
			restartedRecently(c, m) || needOf(c, m).how != untouched {
			continue
		}
		w.PDB.ProtectAll = w.PDB.ProtectAll || m.Slowness.Failing < 2*blipTime // so that the disruption controller is done in time
		if m.Slowness.Failing >= blipTime && !w.awaitsClients(m, quorum.Stop, n) &&
			w.mayInterrupt(m, n.activity, n.why) && m.Slowness.LateNow {
			w.restartOnRecord(m, n, metadata.AnnotationSlowRestart)
		}
	}
}

// slowMembers reports each outlier, and a shared slowdown once.
func slowMembers(w *planner) {
	c := w.c
	if again := c.Etcd.MeasureAgain; again > 0 {
		w.wakeAfter(again)
	}
	for _, m := range c.MembersWith(state.Member.Slow) {
		s := m.Slowness
		p := reasons.MemberSlow.With(m.Name + " " + s.Detail).About(m.Name).Then(slowResponse(c, m)).Do(slowAdvice(c, m))
		switch {
		case !s.Outlier:
			p = reasons.MemberSlow.With("the whole cluster " + s.Detail).About(c.Object.Name).Do(p.Action)
		case s.Episodes >= lastEpisode:
			p = p.Then(fmt.Sprintf("This has happened %d times. %s", s.Episodes, p.Next)).Within(0)
		case s.Recovering:
			p = reasons.MemberRecovering.With(m.Name + " was slow").About(m.Name).Then(p.Next)
		case strandsClients(m) && (s.Failing >= 2*blipTime || s.Failing >= blipTime && restartedRecently(c, m)):
			p = p.Within(0) // clients are known to fail
		case m.Pod != nil && !m.Pod.NotReadySince.IsZero() && c.Now.Sub(m.Pod.NotReadySince) >= time.Minute:
			p = p.Within(0) // the cluster lacks a voter
		}
		w.report(p.Of(m.Name))
	}
}

// slowResponse says what the operator does about an outlier.
func slowResponse(c *state.Cluster, m state.Member) string {
	avoids := fmt.Sprintf("The operator keeps clients away from it until it has been normal for %.0f minutes",
		m.Slowness.RecoveryTime().Minutes())
	switch off := slownessOnlyReported(c); {
	case m.Avoided && ptr.Deref(c.Object.Spec.Paused, false):
		return "It stays out of the Services until it has recovered"
	case off != "":
		return "The operator only reports this, because " + off
	case m.Slowness.Recovering && !m.Avoided:
		return "It answers on time again"
	case m.Slowness.Recovering:
		return "It answers on time again. " + avoids
	case !includes(toAvoid(c), m):
		return "It still serves clients, because the other members that do are no majority"
	case strandsClients(m) && !survivesPodDeletion(c, m):
		return avoids + ". Open connections stay, because it would not survive a restart"
	case strandsClients(m) && restartedRecently(c, m):
		return avoids + ". Open connections stay, because it was already restarted, and is not restarted again before " +
			restEnds(m.Volume.SlowRestart)
	default:
		return avoids
	}
}
