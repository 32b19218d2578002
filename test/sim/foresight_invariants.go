package sim

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// ended returns the members as they will be once the terminating Pods, and the containers with a changed image, have
// stopped.
func (w *world) ended(members []voter) []voter {
	going := map[uint64]bool{}
	for _, pod := range view[*corev1.Pod](w.store) {
		state, known := w.etcd.State(string(pod.UID))
		if known && state.Running && (pod.DeletionTimestamp != nil || w.kube.patched(pod)) {
			going[state.MemberID] = true
		}
	}
	after := make([]voter, 0, len(members))
	for _, m := range members {
		m.Healthy = m.Healthy && !going[m.ID]
		after = append(after, m)
	}
	return after
}

// checkForeseen: the next step does not break the quorum in combination with evictions and deletions that are already
// under way. A single voter is exempt.
func (w *world) checkForeseen(what string, before, after []voter) {
	w.checkLinked(what, before, after)
	before, after = w.ended(before), w.ended(after)
	voters, healthy := standing(after)
	if !quorate(before) || quorate(after) || voters <= 1 {
		return
	}
	w.fail("%s breaks the quorum: %d of %d voters would be healthy once the Pods that are being deleted, or were given "+
		"another image, have ended", what, healthy, voters)
}

// checkPatch: a new image restarts a member's container, so the majority must not depend on that member.
func (w *world) checkPatch(pod *corev1.Pod) {
	live, exists := get[*corev1.Pod](w.store, pod.Namespace, pod.Name)
	if !exists || live.UID != pod.UID || len(pod.Spec.Containers) == 0 ||
		live.Spec.Containers[0].Image == pod.Spec.Containers[0].Image {
		return
	}
	state, known := w.etcd.State(string(pod.UID))
	t := w.truth()
	if !known || !state.Running || !t.quorate || w.formed == 0 || !t.lists(state.MemberID) || w.useless(live) {
		return
	}
	w.checkRoomIsKept(pod, t)
	w.checkForeseen("another image for Pod "+pod.Name, t.members, t.stopped(state.MemberID))
}

// checkNotRestarting: a learner is not promoted while its kubelet has yet to restart it with another image.
func (w *world) checkNotRestarting(id uint64) {
	for _, pod := range view[*corev1.Pod](w.store) {
		if state, known := w.etcd.State(string(pod.UID)); known && state.MemberID == id && w.kube.patched(pod) {
			w.fail("learner %x is promoted, although Pod %s is about to be restarted", id, pod.Name)
		}
	}
}

// checkWanted: a serving voter is removed only if there are more voters than the current spec asks for, if etcd reports
// its data as corrupt, or if it runs on a copy that may have forgotten votes and writes. On request, so is one of four
// or six healthy voters, which adds no failure tolerance.
func (w *world) checkWanted(call etcdmodel.Call) {
	c, t := w.cluster(), w.provable()
	m, listed := t.find(call.ID)
	if c == nil || !listed || !m.Voter || !m.Healthy || w.interrupted || w.calledCorrupt(m.ID) || w.runsOnCopy(m.ID) {
		return
	}
	voters, healthy := standing(t.members)
	requested := c.Annotations[v1alpha1.AnnotationReplaceMember] == metadata.FormatID(m.ID)
	if spare := voters > 2 && voters%2 == 0 && healthy == voters; voters <= wantedVoters(c) && (!requested || !spare) {
		w.fail("voter %x is removed, although it serves and the spec asks for %d of the %d voters", call.ID,
			wantedVoters(c), voters)
	}
}

// written is one of an operator's own writes, as the API server confirmed it.
type written struct {
	uid     types.UID
	version string
	deleted bool
}

// remember records a write that the API server confirmed to the operator. The cache need not show status writes.
func (op *operator) remember(verb string, obj client.Object) {
	if strings.HasPrefix(verb, "update status") {
		return
	}
	op.own[refOf(obj)] = written{obj.GetUID(), obj.GetResourceVersion(), verb == "delete"}
}

// blindTo names an object that the operator wrote but whose old version is still in its cache, or returns "". An object
// that is missing from the cache cannot be distinguished from one that lost the selected label.
func (w *world) blindTo(op *operator) string {
	for _, obj := range sorted(op.cache.view, "") {
		own, wrote := op.own[refOf(obj)]
		now := w.store.objects[refOf(obj)]
		if !wrote || now == nil || now.GetUID() != own.uid || obj.GetUID() != own.uid {
			continue
		}
		if own.deleted && obj.GetDeletionTimestamp() == nil || !own.deleted && older(obj.GetResourceVersion(), own.version) {
			return kindOf(obj) + " " + obj.GetName()
		}
	}
	return ""
}

// older compares resource versions, which are numbers.
func older(a, b string) bool { return len(a) < len(b) || len(a) == len(b) && a < b }

// wantedVoters is what the spec asks for now.
func wantedVoters(c *v1alpha1.EtcdCluster) int { return int(ptr.Deref(c.Spec.Replicas, 1)) }

// runsOnCopy reports whether the member's PVC is bound to another PersistentVolume than it recorded.
func (w *world) runsOnCopy(id uint64) bool {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if memberOf(pvc) == id && w.isRebound(pvc) {
			return true
		}
	}
	return false
}
