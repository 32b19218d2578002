package sim

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/etcdmodel"
)

// What can disturb a rollback, at one of the operator's calls or after one of its reconciles.
const (
	undisturbed    = "nothing"
	crashesBefore  = "the operator crashes before a call"
	crashesAfter   = "the operator crashes after a call"
	replyIsLost    = "a reply is lost"
	requestRemoved = "the request is removed during a call"
	sourceFails    = "the source fails again"
	sourceIsEmpty  = "the source comes back empty"
	sourceIsGone   = "the source never starts"
	memberHangs    = "a member's Pod does not terminate"
	recordIsLost   = "the record is deleted afterward"
)

func rollBackDisturbances() []string {
	return []string{
		undisturbed, crashesBefore, crashesAfter, replyIsLost, requestRemoved, sourceFails, sourceIsEmpty, sourceIsGone,
		memberHangs, recordIsLost,
	}
}

// rollBackActions are only for stored schedules, because nothing can follow a rollback.
func rollBackActions(w *world) []action {
	return []action{{"the user finishes the takeover, and rolls it back", 0, takingOver, func(r *draws) {
		w.rollBack(pick(r, "disturbance", rollBackDisturbances()), number(r, "at", 1, 30))
	}}}
}

func (w *world) askRollBack(asked bool) {
	w.takeover.shown = w.takeover.shown && !asked
	w.editAdopt("rollBack", func(a *v1alpha1.AdoptSpec) { a.RollBack = &asked })
}

// rollBack follows the status until the rollback has ended either way. It reports whether the disturbance came in time.
func (w *world) rollBack(disturbance string, at int) bool {
	if w.finishTakeover(); w.failed() {
		return false
	}
	w.askRollBack(true)
	if f, is := map[string]fault{
		crashesBefore: {crash: true}, crashesAfter: {crash: true, after: true}, replyIsLost: {what: etcdmodel.LoseReply},
		requestRemoved: {meanwhile: &interruption{name: requestRemoved, do: func() { w.askRollBack(false) }}},
	}[disturbance]; is {
		f.in = at
		w.faults = append(w.faults, f)
	}
	if disturbance == memberHangs {
		w.holdMembers(true)
	}
	for round := 1; !w.rollBackEnded() && !w.failed(); round++ {
		if round == at && disturbance == sourceFails {
			w.stopSource(true, w.takeover.current().members...)
			at = 0
		} else {
			w.followRollBack(disturbance, round)
		}
		w.steps(1)
		if w.checkWritable(); round == 400 {
			w.fail("following the status does not end the rollback: %s", describeStatus(w.cluster()))
		}
	}
	disturbed := len(w.faults) == 0 && (disturbance != sourceFails || at == 0)
	w.faults = nil
	w.tempt(disturbance)
	return disturbed
}

// tempt gives a cluster that was rolled back a reason to start again.
func (w *world) tempt(disturbance string) {
	switch {
	case !w.takeover.resumed:
		return
	case disturbance == recordIsLost:
		deleteNamed(w, "ConfigMap", w.recoveries()[0].Object)
	default:
		w.log("Git takes the request back")
		w.askRollBack(false)
	}
	w.bringSourceBack()
	w.steps(8)
}

// holdMembers adds a finalizer to the members' Pods, or removes it.
func (w *world) holdMembers(held bool) {
	for _, pod := range w.podsOfMembers() {
		pod = pod.DeepCopy()
		if pod.Finalizers = nil; held {
			pod.Finalizers = []string{"example.com/hold"}
		}
		must(w.store.update(pod, false))
	}
}

func (w *world) followRollBack(disturbance string, round int) {
	switch reason := w.asked(); {
	case reason == v1alpha1.ReasonStartSource && disturbance == sourceIsGone:
		if round > 20 {
			w.askRollBack(false)
		}
	case reason == v1alpha1.ReasonStartSource && disturbance == sourceIsEmpty:
		w.wipeSource()
	case reason == v1alpha1.ReasonStartSource:
		w.bringSourceBack()
	case reason == v1alpha1.ReasonTakeOverRefused:
		w.stopSource(true, w.takeover.current().members...)
		w.askRollBack(false)
	case reason != "" && disturbance == memberHangs:
		w.holdMembers(false)
	}
}

func (w *world) rollBackEnded() bool {
	c := w.cluster()
	return ptr.Deref(w.takeoverStatus().Result, "") == v1alpha1.TakeOverRolledBack || !w.rollsBack() &&
		ptr.Deref(c.Status.ObservedGeneration, 0) == c.Generation &&
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
}

func TestRollBack_DisturbedAtEveryStep(t *testing.T) {
	t.Parallel()
	members := 1
	if *gateFlag {
		members = 3
	}
	for _, disturbance := range []string{crashesBefore, crashesAfter, replyIsLost, requestRemoved, sourceFails} {
		t.Run(disturbance, func(t *testing.T) {
			t.Parallel()
			steps, resumed := 0, 0
			for disturbed := true; disturbed; steps++ {
				w := newWorld(3)
				w.tls = plainText()
				w.beginTakeover(members, int32(members))
				if disturbed = w.rollBack(disturbance, steps+1); w.takeover.resumed {
					w.checkRolledBack()
					resumed++
				}
				if w.endGoroutines(); w.failed() {
					t.Fatalf("at step %d: %s\n%s", steps+1, w.failures[0], strings.Join(w.trace[max(0, len(w.trace)-30):], "\n"))
				}
			}
			t.Logf("%d steps, of which %d ended with the source", steps, resumed)
			if steps < 4 || resumed == 0 || (resumed < steps) != (disturbance == requestRemoved) {
				t.Error("only a request that is removed in time may end with the new cluster")
			}
		})
	}
}

// A source that cannot take over costs the members nothing, and one that can is waited for until an action is required.
func TestRollBack_Obstacles(t *testing.T) {
	t.Parallel()
	for disturbance, resumes := range map[string]bool{
		sourceIsEmpty: false, sourceIsGone: false, memberHangs: true, recordIsLost: true,
	} {
		t.Run(disturbance, func(t *testing.T) {
			t.Parallel()
			w := newWorld(3)
			w.tls = plainText()
			w.beginTakeover(3, 3)
			w.rollBack(disturbance, 1)
			if w.endGoroutines(); w.failed() {
				t.Fatalf("%s\n%s", w.failures[0], strings.Join(w.trace[max(0, len(w.trace)-30):], "\n"))
			}
			if w.takeover.resumed != resumes {
				t.Errorf("the source has resumed: %t, want %t", w.takeover.resumed, resumes)
			}
		})
	}
}

// checkWritable: in a rollback, the two clusters never both accept writes. If neither does for longer than maxPause, the
// status asks for an administrator.
func (w *world) checkWritable() {
	m, members := w.takeover, 0
	for uid := range w.kube.containers {
		if s, _ := w.etcd.State(string(uid)); s.Running {
			members++
		}
	}
	old, cluster := m.taken.source.quorate() && !m.taken.source.fenced(), 2*members > int(*w.cluster().Spec.Replicas)
	switch outage := w.now.Sub(m.writable); {
	case old && members > 0:
		w.fail("the source and a member both accept writes")
	case old, cluster, m.writable.IsZero():
		m.writable = w.now
	case outage > w.maxPause()+3*tickLength && w.asked() == "":
		w.fail("no cluster has accepted writes for %s, and the status asks for nothing", outage)
	}
}
