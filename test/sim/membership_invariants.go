package sim

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// provable is the truth as far as operators can verify it: an unreachable member does not count as healthy.
func (w *world) provable() truth {
	t := w.truth()
	for _, pod := range view[*corev1.Pod](w.store) {
		state, _ := w.etcd.State(string(pod.UID))
		for i := range t.members {
			if t.members[i].ID == state.MemberID && w.hidden[pod.UID] {
				t.members[i].Healthy = false
			}
		}
	}
	return t
}

// checkMembership checks a change of the membership just before etcd gets it.
func (w *world) checkMembership(call etcdmodel.Call) {
	w.checkKept(call)
	t := w.provable()
	if !w.truth().quorate {
		return
	}
	target, listed := t.find(call.ID)
	after := t.members
	switch {
	case !listed:
		return // etcd rejects it
	case call.Method == etcdmodel.MethodPromote && !target.Voter:
		after = t.promoted(call.ID)
		if !target.Healthy {
			w.fail("learner %x is promoted, although it is not healthy", call.ID)
		}
		w.checkNotRestarting(call.ID)
	case call.Method == etcdmodel.MethodMoveLeader:
		w.checkTransfereeLinked(call.ID, t.members)
		w.checkNoFlapping(call.Target.PodUID, call.ID)
	case call.Method == etcdmodel.MethodRemove:
		after = t.without(call.ID)
		w.checkCorrectData(call.ID)
		w.checkForeseen(fmt.Sprintf("the removal of member %x", call.ID), t.members, after)
	}
	if voters, healthy := standing(after); !quorate(after) {
		w.fail("%s of member %x breaks the quorum: %d of %d voters would be healthy", call.Method, call.ID, healthy, voters)
	}
}

// checkIntent checks a membership change by what the operator could know when it sent it. If two operators send one at
// the same time, raft rejects the second.
func (w *world) checkIntent(call etcdmodel.Call) {
	switch call.Method {
	case etcdmodel.MethodAddLearner:
		w.checkOneLearner(w.truth())
	case etcdmodel.MethodRemove:
		w.checkRetiring(call.ID)
		w.checkWanted(call)
	case etcdmodel.MethodUpdatePeerURL:
		w.checkPeerURLUpdate(call)
	case etcdmodel.MethodRaiseCorrupt:
		w.checkRaised(call.ID)
	case etcdmodel.MethodDisarm:
		w.checkDisarm(call.ID)
	default:
	}
}

// checkOneLearner: one change of the membership at a time.
func (w *world) checkOneLearner(t truth) {
	for _, m := range t.members {
		if !m.Voter {
			w.fail("a learner is added, although learner %x is in flight", m.ID)
		}
	}
}

// checkRetiring: before a member is removed, its volume or Pod records that, so that the next operator knows what an
// unanswered removal may have done. Objects that are deleted with their EtcdCluster are exempt.
func (w *world) checkRetiring(id uint64) {
	recorded, found := false, false
	look := func(obj client.Object) {
		if !w.ownerless(obj) && obj.GetAnnotations()[metadata.AnnotationMemberID] == metadata.FormatID(id) {
			found = true
			recorded = recorded || obj.GetAnnotations()[metadata.AnnotationRetiring] != ""
		}
	}
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		look(pvc)
	}
	if !found {
		for _, pod := range view[*corev1.Pod](w.store) {
			look(pod)
		}
	}
	if found && !recorded {
		w.fail("member %x is removed, although nothing records that it is retiring", id)
	}
}
