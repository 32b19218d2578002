package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// losses tracks permanent quorum losses.
type losses struct {
	// kept are the PVCs that held a cluster's data when its quorum was lost. Only the user may delete them.
	kept map[types.UID]bool
	// lost are the lost clusters with their members at the time. gone are the last one's missing volumes, which may
	// come back.
	lost map[uint64]truth
	gone map[string]*corev1.PersistentVolume
	// nodes were lost with a majority, and may come back.
	nodes []string
	// agreed are the IDs of losses to which the user consented, and recovered those that were acted on.
	agreed, recovered map[string]bool
	// vault is what the cluster's EtcdArchive holds, if it has one.
	vault vault
	// descents are the origins that restores and recoveries have written, by the ID of the new cluster.
	descents map[uint64]podresult.Descent
}

func newLosses() losses {
	return losses{
		kept: map[types.UID]bool{}, lost: map[uint64]truth{}, gone: map[string]*corev1.PersistentVolume{},
		agreed: map[string]bool{}, recovered: map[string]bool{}, descents: map[uint64]podresult.Descent{},
	}
}

// loseQuorum removes the volumes and Pods of voters until no majority is left.
func (w *world) loseQuorum(left int) {
	t := w.truth()
	voters, _ := standing(t.members)
	if w.formed == 0 || !t.quorate || 2*left >= voters {
		return
	}
	w.log("all but %d of %d voters lose their volumes", left, voters)
	w.seen.faults["a majority loses its data"]++
	for _, pvc := range w.keepVolumes(t) {
		if m, listed := t.find(memberOf(pvc)); listed && m.Voter && left > 0 {
			left--
			continue
		}
		w.detach(pvc)
	}
}

// keepVolumes records that the quorum is lost, and which volumes only the user may delete from now on.
func (w *world) keepVolumes(t truth) []*corev1.PersistentVolumeClaim {
	w.losses.lost[w.formed] = t
	var kept []*corev1.PersistentVolumeClaim
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		if memberOf(pvc) != 0 && pvc.Annotations[metadata.AnnotationRetired] == "" && !w.isRestoredCopy(pvc) {
			w.losses.kept[pvc.UID] = true
			kept = append(kept, pvc)
		}
	}
	return kept
}

// memberOf returns the volume's member ID, or 0.
func memberOf(pvc *corev1.PersistentVolumeClaim) uint64 {
	id, err := metadata.ParseID(pvc.Annotations[metadata.AnnotationMemberID])
	if err != nil {
		return 0
	}
	return id
}

// detach removes a volume but keeps its content. A process on a partitioned node keeps running.
func (w *world) detach(pvc *corev1.PersistentVolumeClaim) {
	for _, pod := range all[*corev1.Pod](w.store) {
		if slices.Contains(pvcsOf(pod), pvc.Name) {
			if !w.partitioned[pod.Spec.NodeName] {
				w.etcd.Stop(string(pod.UID))
			}
			must(w.store.remove(refOf(pod), nil, true))
		}
	}
	pv, exists := get[*corev1.PersistentVolume](w.store, "", pvc.Spec.VolumeName)
	if !exists {
		return
	}
	w.kube.disks[pv.Name].lost = true
	w.losses.gone[pv.Name] = pv
	w.store.drop(refOf(pv))
}

// comeBack brings back a missing volume.
func (w *world) comeBack() {
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		pv := w.losses.gone[pvc.Spec.VolumeName]
		if pv == nil {
			continue
		}
		w.log("the volume of PVC %s comes back", pvc.Name)
		w.seen.faults["a missing member comes back"]++
		delete(w.losses.gone, pv.Name)
		w.kube.disks[pv.Name].lost = false
		must(w.store.create(pv))
		pvc.Status.Phase = corev1.ClaimBound
		w.store.put(pvc)
		return
	}
}

// agree has the user consent to the loss in the status: completely, with a wrong ID, or without confirming the missing
// members.
func (w *world) agree(how string) { w.agreeTo("", how) }

// agreeTo is agree for the named source.
func (w *world) agreeTo(source, how string) {
	c := w.cluster()
	if c == nil || c.Status.QuorumLoss == nil {
		return
	}
	loss, consent := c.Status.QuorumLoss, &v1alpha1.RecoverySpec{QuorumLossID: c.Status.QuorumLoss.ID}
	for _, s := range loss.Sources {
		if s.Name == source {
			consent.QuorumLossID = *s.ID
		}
	}
	for _, m := range loss.Missing {
		if !ptr.Deref(m.Fenced, false) {
			consent.ConfirmMissing = append(consent.ConfirmMissing, m.Name)
		}
	}
	switch {
	case how == wrongID:
		consent.QuorumLossID = "0123456789abcdef"
	case how == incomplete && len(consent.ConfirmMissing) > 0:
		consent.ConfirmMissing = consent.ConfirmMissing[1:]
	}
	for _, m := range loss.Missing {
		if slices.Contains(consent.ConfirmMissing, m.Name) {
			w.endMember(m.MemberID)
		}
	}
	w.losses.agreed[consent.QuorumLossID] = true
	w.editSpec("consent to "+consent.QuorumLossID+", "+how, func(s *v1alpha1.EtcdClusterSpec) { s.Recovery = consent })
}

// ways in which a user consents.
const (
	completely = "complete"
	wrongID    = "of another loss"
	incomplete = "not naming all members"
)

// checkSalvage: no member of the lost cluster runs during the salvage, the newest log is salvaged, and only an empty
// volume is written to. A missing member may be back by now, in which case the latch must not change.
func (w *world) checkSalvage(pod *corev1.Pod, from, into *disk) {
	if from.dir.InUse() || into.dir.InUse() {
		w.fail("Pod %s works on a volume on which etcd runs", pod.Name)
	}
	if from.flaw == torn {
		w.fail("Pod %s salvages a torn copy", pod.Name)
	}
	chosen, _ := from.dir.Inspect()
	missing := w.missing(option(pod, "--quorum-loss-id="))
	for name, d := range w.kube.disks {
		r, found := d.dir.Inspect()
		readable := found && !d.lost && !d.damaged && d.flaw == flawless && w.kube.node(d.node) != nil
		if !readable || r.ClusterID != chosen.ClusterID || missing[r.MemberID] {
			continue
		}
		if r.LastTerm > chosen.LastTerm || r.LastTerm == chosen.LastTerm && r.LastIndex > chosen.LastIndex {
			w.fail("Pod %s salvages a log that ends at %d in term %d, although that of %s ends at %d in term %d",
				pod.Name, chosen.LastIndex, chosen.LastTerm, name, r.LastIndex, r.LastTerm)
		}
	}
	if r, found := into.dir.Inspect(); found && r.ClusterID == chosen.ClusterID {
		w.fail("Pod %s writes on the volume of member %x", pod.Name, r.MemberID)
	}
}

// recoveries returns the recorded recoveries.
func (w *world) recoveries() []*state.Reseed {
	var list []*state.Reseed
	for _, cm := range view[*corev1.ConfigMap](w.store) {
		if r, err := records.ParseReseed(clusterName, cm); err == nil {
			list = append(list, r)
		}
	}
	return list
}

// missing returns the missing members according to the record of the recovery from this loss.
func (w *world) missing(loss string) map[uint64]bool {
	ids := map[uint64]bool{}
	for _, r := range w.recoveries() {
		for _, m := range r.Loss.Missing {
			ids[m.MemberID] = ids[m.MemberID] || r.Loss.ID == loss
		}
	}
	return ids
}

// checkLatchOf: a formed cluster is replaced only with a complete consent, and only once for each consent.
func (w *world) checkLatchOf(latch state.Latch) {
	if w.formed == 0 || latch.ClusterID == w.formed || w.dataLost {
		return
	}
	for _, r := range w.recoveries() {
		if r.To != latch.Token {
			continue
		}
		if !w.losses.agreed[r.Loss.ID] || w.losses.recovered[r.Loss.ID] {
			w.fail("the cluster is recovered from loss %s without the user's consent, or for the second time", r.Loss.ID)
		}
		w.checkAbsence(r)
		w.log("cluster %x replaces %x", latch.ClusterID, w.formed)
		w.losses.recovered[r.Loss.ID] = true
		w.user.lost = true // clients that trusted the former CAs are locked out
		w.formed = 0
		if latch.Formed {
			w.formed = latch.ClusterID
		}
		return
	}
	w.fail("the latch names cluster %x, but %x has formed", latch.ClusterID, w.formed)
}

// checkLosses: no member of a lost cluster runs next to its replacement, even if its Pod is gone. Members that were
// removed earlier are harmless.
func (w *world) checkLosses() {
	old, present := uint64(0), false
	for uid := range w.kube.containers {
		s, _ := w.etcd.State(string(uid))
		former, lost := w.losses.lost[s.ClusterID]
		switch {
		case !s.Running, lost && !former.lists(s.MemberID):
		case lost:
			old = max(old, s.MemberID)
		case s.ClusterID == w.formed:
			present = true
		}
	}
	if _, lost := w.losses.lost[w.formed]; lost && w.truth().quorate {
		w.log("a majority came back")
		delete(w.losses.lost, w.formed)
		clear(w.losses.kept)
	}
	if old != 0 && present && w.formed != 0 {
		w.fail("member %x of the lost cluster runs beside the new one", old)
	}
}
