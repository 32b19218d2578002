package sim

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// This file has sequences of actions. Schedules draw each of the actions anyway, but hardly ever in the order and at
// the moment that matter.

// leads reports whether some member has a leader.
func (w *world) leads() bool {
	for _, pod := range view[*corev1.Pod](w.store) {
		if state, known := w.etcd.State(string(pod.UID)); known && state.Running && state.Leader != 0 {
			return true
		}
	}
	return false
}

// untilLed advances time until a member leads. If the cluster is forming, no operator has seen that yet.
func (w *world) untilLed() bool {
	for range 10 {
		if w.leads() {
			return true
		}
		w.step(0)
	}
	return false
}

func (w *world) steps(n int) {
	for range n {
		w.step(0)
		put(w)
	}
}

// race has the second operator bootstrap the cluster at the same moment as the first. It does nothing if a latch
// exists.
func (w *world) race() {
	latch := metadata.LatchName(clusterName)
	if w.store.objects[ref{"ConfigMap", namespace, latch}] != nil {
		return
	}
	w.faults = append(w.faults, fault{in: 1, at: "create ConfigMap " + latch, other: true})
	w.steps(6)
}

// hideAllBut lets operators reach only one member for a while.
func (w *world) hideAllBut(seen *corev1.Pod, during period) {
	for _, pod := range all[*corev1.Pod](w.store) {
		w.hide(pod, pod.UID != seen.UID)
	}
	w.workFor(during)
	for _, pod := range all[*corev1.Pod](w.store) {
		w.hide(pod, false)
	}
}

// outage cuts the power of all nodes. One member's volume is lost or comes back empty, and its Pod is force-deleted.
// Its node boots first, and the others once it has had time to start.
func (w *world) outage(victim *corev1.Pod, what mishap, alone, together int) {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, victim.Namespace, pvcOf(victim))
	d := w.kube.diskOf(victim)
	spared := w.formed == 0 || w.kube.pvcStays(victim) && w.affordable(victim)
	if !exists || d == nil || d.lost || !spared || w.kube.node(d.node) == nil {
		return
	}
	var dark []string
	for _, node := range w.kube.nodes {
		if !w.kube.down[node] {
			dark = append(dark, node)
			w.kube.powerOff(node)
		}
	}
	w.log("%s is force-deleted", victim.Name)
	must(w.store.remove(refOf(victim), nil, true))
	w.loseUnused(pvc, what)
	w.kube.powerOn(d.node)
	w.steps(alone)
	for _, node := range dark {
		if w.kube.down[node] && w.kube.node(node) != nil {
			w.kube.powerOn(node)
		}
	}
	w.steps(together)
}

// loseUnused destroys the data on a PVC that no Pod uses.
func (w *world) loseUnused(pvc *corev1.PersistentVolumeClaim, what mishap) {
	if pvc.Annotations[metadata.AnnotationStarted] == "" {
		what = pvcDeleted // until that is recorded, an emptied volume looks like an unused one
	}
	w.log("%s: %s", pvc.Name, what)
	w.seen.faults[string(what)]++
	switch d := w.kube.disks[pvc.Spec.VolumeName]; what {
	case pvcDeleted:
		must(w.store.remove(refOf(pvc), nil, false))
	default:
		d.dir.Wipe()
	}
}

// loseAsleep has the user hibernate the cluster, and wake it when one member's data is gone.
func (w *world) loseAsleep(victim *corev1.Pod, what mishap, during period) {
	name, t := pvcOf(victim), w.truth()
	voters, _ := standing(t.members)
	learning := voters < len(t.members) // a learner may still become a voter that the quorum needs
	if w.formed == 0 || learning || !w.kube.pvcStays(victim) || !w.affordable(victim) {
		return
	}
	w.hibernate(true)
	for range 60 {
		if len(view[*corev1.Pod](w.store)) == 0 {
			break
		}
		w.step(0)
	}
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, name)
	asleep := len(view[*corev1.Pod](w.store)) == 0 && exists && pvc.DeletionTimestamp == nil
	if asleep && w.kube.usable(pvc.Spec.VolumeName) && pvc.Annotations[metadata.AnnotationRetired] == "" {
		w.loseUnused(pvc, what)
	}
	w.hibernate(false)
	w.workFor(during)
}

// thinkBetter has the user scale down, and revert that later. The operator sees the revert late.
func (w *world) thinkBetter(after period, late int) {
	c := w.cluster()
	if c == nil || ptr.Deref(c.Spec.Replicas, 0) < 3 {
		return
	}
	before := *c.Spec.Replicas
	scale(w, before-2)
	w.workFor(after)
	scale(w, before)
	for range late {
		w.operators[0].cache.syncBut("EtcdCluster")
		w.reconcile(0)
		w.tick()
	}
}

// evictDuringRemoval has the user scale down, and evicts a Pod just as a member is removed.
func (w *world) evictDuringRemoval(pod int, during period) {
	c := w.cluster()
	if c == nil || ptr.Deref(c.Spec.Replicas, 0) < 3 {
		return
	}
	w.faults = append(w.faults, fault{in: 1, at: string(etcdmodel.MethodRemove), evicted: pod})
	scale(w, *c.Spec.Replicas-2)
	w.workFor(during)
}

// rotateLate rotates the CAs while kubelets see changes late and rarely resync. Clients reload as soon as they are
// asked to.
func (w *world) rotateLate(during period) {
	w.kube.lag, w.kube.resync = max(w.kube.lag, tickLength), defaultResync
	w.askForRotation()
	during(func() {
		w.user.acknowledge()
		w.step(0)
	})
}

// standStill stops an operator's watch of one kind for a while.
func (w *world) standStill(kind string, during period) {
	w.log("the watch of %s stalls", kind)
	during(func() {
		w.operators[0].cache.syncBut(kind)
		w.reconcile(0)
		w.tick()
	})
}
