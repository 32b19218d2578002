package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	etcdsource "github.com/quorate/quorate/internal/etcd/source"
)

// checkFence: nothing is fenced unless the answering cluster has the ID of a consent.
func (w *world) checkFence(s *source) {
	if !w.takeover.agreed[s.id] {
		w.fail("cluster %x is fenced, although spec.adopt.takeOver has never named it", s.id)
	}
}

// checkCopy: only a copy with our fence and no other alarm is restored without a bump, and only if the source's answer
// after the copy showed the fence and the same revisions.
func (w *world) checkCopy(p *program) {
	switch c, a := p.copied, p.after; {
	case !slices.Contains(c.Alarms, etcdsource.Fence(c.fence)):
		w.fail("a copy without the fence is restored without a bump")
	case len(c.Alarms) > 1:
		w.fail("a copy with the alarms %v is restored", c.Alarms)
	case a == nil || !a.Fenced(c.fence) || a.Revision != c.Revision:
		w.fail("a copy of revision %d is restored, although the source's answer after it was %+v", c.Revision, a)
	case a.AuthRevision != c.AuthRevision:
		w.fail("a copy is restored, although the source's users changed while it was taken")
	}
}

// checkLift: the operator lifts a fence only when its takeover is canceled for good, and its Pod is gone.
func (w *world) checkLift(fence uint64) {
	c, latch := w.cluster(), w.latch()
	if w.takeover.taken != nil && (w.rollsBack() || w.takeover.resumed) {
		w.checkResume()
		return
	}
	for _, r := range w.recoveries() {
		if records.FenceOf(c, *r) == fence && (r.From == latch.Token || r.To == latch.Token) {
			w.fail("the fence is lifted, although its takeover is not canceled")
		}
	}
	for _, pod := range view[*corev1.Pod](w.store) {
		if isCopier(pod) && fenceOf(pod) == fence {
			w.fail("the fence is lifted, although Pod %s can set it again", pod.Name)
		}
	}
	for _, copied := range w.takeover.restored {
		copied.lifted = copied.lifted || copied.fence == fence
	}
}

// checkTakeoverWrite checks the writes that start or delete a copy, by what was true when the operator sent them.
func (w *world) checkTakeoverWrite(op *operator, verb string, obj client.Object) {
	if w.takeover == nil {
		return
	}
	switch o := obj.(type) {
	case *corev1.ConfigMap:
		next, err := records.ParseLatch(o)
		if r := w.restoring(); verb == "update" && err == nil && r.Kind() == state.KindTakeover && r.To == next.Token {
			w.checkTakeOver(op, r)
		}
	case *corev1.Pod:
		if verb == "create" && !isHelper(o) && len(w.podsOfMembers()) == 0 {
			w.checkFirstPod(op, o)
		}
		if verb == "delete" && !isHelper(o) {
			w.checkStopForRollBack(o)
		}
		if verb == "delete" && o.Name == clusterName+"-"+metadata.ComponentHolder {
			w.checkRelease(op)
		}
	case *discoveryv1.EndpointSlice:
		if verb != "delete" {
			w.checkSlice(o)
		}
	case *corev1.PersistentVolumeClaim:
		if verb == "delete" {
			w.checkCopyDeletion(o.Name)
		}
	}
}

func (w *world) podsOfMembers() []*corev1.Pod {
	return slices.DeleteFunc(view[*corev1.Pod](w.store), isHelper)
}

// copyOf is the finished copy on a volume of the cluster with this token, or nil.
func (w *world) copyOf(token string) *sourceCopy {
	for _, pvc := range w.pvcsWith(token) {
		if c := w.copyOn(pvc); c != nil {
			return c
		}
	}
	return nil
}

func (w *world) copyOn(pvc *corev1.PersistentVolumeClaim) *sourceCopy {
	if d := w.kube.disks[pvc.Spec.VolumeName]; d != nil {
		return w.takeover.restored[d.dir]
	}
	return nil
}

// checkTakeOver: the latch switches only with consent, to a copy whose fence the operator has not lifted, when the
// source is silent or stopping, and when its last answer showed the fence and the copy's revisions.
func (w *world) checkTakeOver(op *operator, r *state.Reseed) {
	c, spec := w.copyOf(r.To), w.cluster().Spec.Adopt
	if c == nil {
		w.fail("the latch is switched, although no volume holds a fenced copy")
		return
	}
	s := c.source
	switch last := op.sources.last[s]; {
	case !op.surprised && (spec == nil || ptr.Deref(spec.TakeOver, "") != metadata.FormatID(s.id)):
		w.fail("the latch is switched without consent to take over cluster %x", s.id)
	case c.lifted:
		w.fail("the latch is switched to a copy whose fence the operator has lifted")
	case s.serving() != nil && !w.behindLock(op, s):
		w.fail("the latch is switched while %s still serves", s.serving().name)
	case op.sources.highest[s] > c.Revision:
		w.fail("the latch is switched to revision %d, although the source has shown %d", c.Revision, op.sources.highest[s])
	case last.copies >= c.number && (!slices.Equal(last.Alarms, c.Alarms) || last.AuthRevision != c.AuthRevision):
		w.fail("the latch is switched, although the source's last answer was %+v", last.Answer)
	case !slices.Equal(c.values, s.values):
		w.checkLostWrites(op, r, c)
	}
}

// checkLostWrites: a switch loses no acknowledged write. The one exception is documented: someone disarms the fence
// before the deadline, and the source then stops before an operator that has just started can reach it.
func (w *world) checkLostWrites(op *operator, r *state.Reseed, c *sourceCopy) {
	deadline := (&state.Cluster{Object: w.cluster()}).PauseDeadline(r)
	watchedAll := !slices.ContainsFunc(c.source.members, func(m *sourceMember) bool {
		watch := op.sources.watches[watchKey{m.url, c.source.id}]
		return watch == nil || !watch.Proven
	})
	if watchedAll || !c.disarmedBy(deadline) {
		w.fail("the switch loses %d acknowledged writes", len(c.source.values)-len(c.values))
	}
	w.seen.faults[unnoticedWrite]++
}

// checkFirstPod: no new member starts while an old one answers, and none starts empty while spec.adopt is set.
func (w *world) checkFirstPod(op *operator, pod *corev1.Pod) {
	m := w.takeover
	switch c := w.copyOf(w.latch().Token); {
	case m.resumed:
		w.fail("Pod %s is created, although the source accepts writes again", pod.Name)
	case m.launched:
	case c == nil && !m.abandoned:
		w.fail("Pod %s is created without the source's data", pod.Name)
	case c != nil && c.source.serving() != nil && !w.behindLock(op, c.source):
		w.fail("Pod %s is created while %s still serves", pod.Name, c.source.serving().name)
	case c != nil && !m.abandoned && op.sources.highest[c.source] > c.Revision:
		w.fail("Pod %s is created, although the source has shown writes that the copy lacks", pod.Name)
	default:
		m.returned, m.relyOnLock = false, c != nil && c.source.serving() != nil
	}
}

// checkCopyDeletion: the operator never deletes the copy of a source that lost its data when it was stopped.
func (w *world) checkCopyDeletion(name string) {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, name)
	if !exists || pvc.DeletionTimestamp != nil {
		return
	}
	if c := w.copyOn(pvc); c != nil && c.sole {
		w.fail("PVC %s is deleted, although it holds the only copy of the source's data", name)
	}
}

// checkLease: the client renews its lease at any old member that serves it, so the lease must not be running out in the
// new cluster meanwhile. No operator can keep someone from starting the source again later, or from deleting the holder
// while the source is stopping.
func (w *world) checkLease() {
	m := w.takeover
	if m.taken == nil {
		m.taken = w.copyOf(w.latch().Token)
	}
	if m.taken == nil {
		return
	}
	for uid := range w.kube.containers {
		s, _ := w.etcd.State(string(uid))
		m.launched = m.launched || s.Running
	}
	if old := m.taken.source.serving(); m.launched && !m.returned && !m.relyOnLock && old != nil {
		w.fail("the client renews its lease at %s, while the lease expires in the new cluster", old.name)
	}
}

// checkTakenOver: the cluster begins with all writes of its copy, and the source keeps its fence.
func (w *world) checkTakenOver() {
	c, has := w.takeover.taken, w.etcd.AcknowledgedWrites(w.formed)
	switch {
	case c == nil:
		w.fail("the cluster is ready without the source's data")
	case !slices.Equal(has[:min(len(has), len(c.values))], c.values):
		w.fail("the cluster has %v, want it to begin with %v", has, c.values)
	case !c.source.fenced() && len(c.source.disarmed) == c.disarms:
		w.fail("the source that was replaced has lost its fence")
	default:
		w.seen.faults[tookOver]++
	}
}
