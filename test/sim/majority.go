package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// voter is a member's real state. The simulation has its own quorum arithmetic, because it checks the product's.
type voter struct {
	ID      uint64
	Voter   bool
	Healthy bool
}

// standing returns how many voters there are, and how many of them serve.
func standing(members []voter) (voters, healthy int) {
	for _, m := range members {
		if m.Voter {
			voters++
			if m.Healthy {
				healthy++
			}
		}
	}
	return voters, healthy
}

// quorate reports whether a majority of the voters serves.
func quorate(members []voter) bool {
	voters, healthy := standing(members)
	return voters > 0 && 2*healthy > voters
}

// changed returns the members after one of them is changed, or removed if to is nil.
func (t truth) changed(id uint64, to func(voter) *voter) []voter {
	var list []voter
	for _, m := range t.members {
		if m.ID == id {
			if after := to(m); after != nil {
				list = append(list, *after)
			}
			continue
		}
		list = append(list, m)
	}
	return list
}

func (t truth) without(id uint64) []voter {
	return t.changed(id, func(voter) *voter { return nil })
}

func (t truth) stopped(id uint64) []voter {
	return t.changed(id, func(m voter) *voter { m.Healthy = false; return &m })
}

func (t truth) promoted(id uint64) []voter {
	return t.changed(id, func(m voter) *voter { m.Voter = true; return &m })
}

func (t truth) find(id uint64) (voter, bool) {
	for _, m := range t.members {
		if m.ID == id {
			return m, true
		}
	}
	return voter{}, false
}

// affordable reports whether a majority of the voters keep their Pods, data and connections without these. The operator
// is not to blame for what the schedule destroys.
func (w *world) affordable(leaving ...*corev1.Pod) bool {
	staying := map[uint64]bool{}
	for _, pod := range view[*corev1.Pod](w.store) {
		state, _ := w.etcd.State(string(pod.UID))
		d := w.kube.diskOf(pod)
		intact := pvcOf(pod) == "" || d != nil && !d.lost && !d.damaged && w.kube.pvcStays(pod)
		intact = intact && !w.etcd.Corrupted(state.ClusterID, state.MemberID)
		staying[state.MemberID] = pod.DeletionTimestamp == nil && intact &&
			!slices.ContainsFunc(leaving, func(p *corev1.Pod) bool { return p.UID == pod.UID })
	}
	t := w.truth()
	for i, m := range t.members {
		t.members[i].Healthy = m.Healthy && staying[m.ID]
	}
	return quorate(t.members)
}

// pvcStays reports whether neither the Pod's PVC nor its volume is being deleted.
func (k *kube) pvcStays(pod *corev1.Pod) bool {
	pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, pvcOf(pod))
	return exists && pvc.DeletionTimestamp == nil && k.usable(pvc.Spec.VolumeName)
}
