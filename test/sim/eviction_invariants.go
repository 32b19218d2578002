package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// checkEviction: whenever the PDB lets Kubernetes evict a Pod, a majority remains. The operator cannot know what the
// kubelets have not reported yet.
func (w *world) checkEviction(pod *corev1.Pod) {
	state, _ := w.etcd.State(string(pod.UID))
	t := w.truth()
	leaving, listed := t.find(state.MemberID)
	// A Pod that runs on as a voter must not escape the PDB by a label.
	asVoter := pod.DeepCopy()
	if pod.Labels[metadata.LabelRole] == metadata.RoleLeaving {
		member.SetVoter(asVoter)
	}
	if !t.quorate || w.formed == 0 || !w.hasPDB(asVoter) || !listed || !leaving.Voter || !leaving.Healthy ||
		!w.reported(t) {
		return
	}
	after := t.stopped(state.MemberID)
	if voters, healthy := standing(after); !quorate(after) && voters > 1 {
		w.fail("the PDB allows the eviction of Pod %s, after which %d of %d voters would be healthy",
			pod.Name, healthy, voters)
	}
}

// hasPDB reports whether a PDB covers the Pod. It may have been deleted.
func (w *world) hasPDB(pod *corev1.Pod) bool {
	return slices.ContainsFunc(view[*policyv1.PodDisruptionBudget](w.store), func(pdb *policyv1.PodDisruptionBudget) bool {
		return selects(pdb, pod)
	})
}

// reported reports whether the Pods that are ready are exactly the healthy voters.
func (w *world) reported(t truth) bool {
	for _, pod := range view[*corev1.Pod](w.store) {
		state, _ := w.etcd.State(string(pod.UID))
		m, listed := t.find(state.MemberID)
		if podReady(pod) != (listed && m.Voter && m.Healthy) {
			return false
		}
	}
	return true
}
