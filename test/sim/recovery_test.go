package sim

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// recoveryActions destroy the data of a majority of the voters. Missing volumes may come back at any time.
func recoveryActions(w *world) []action {
	return []action{
		{"a majority loses its data for good", 4, durable | sameUsers, func(r *draws) { w.loseQuorum(number(r, "left", 0, 2)) }},
		{"a majority loses its data while another member lags", 4, durable | sameUsers, func(r *draws) {
			node := pick(r, "node", w.kube.nodes)
			w.partition(node, true)
			for range 8 {
				w.step(0)
				put(w)
			}
			w.loseQuorum(2)
			w.partition(node, false)
		}},
		{"a missing member comes back while the cluster is recovered", 4, durable | sameUsers, func(r *draws) {
			w.loseQuorum(number(r, "left", 0, 2))
			w.steps(40) // until the evidence is collected
			w.agree(completely)
			w.workFor(drawPeriod(r, w, 1, 15))
			w.comeBack()
		}},
		{"a missing member comes back", 4, durable | sameUsers, func(*draws) { w.comeBack() }},
		{"a disaster leaves several sources", 6, durable | sameUsers | noRestores, atRest(w, leaveSources)},
		{retained, 2, durable | sameUsers | noRestores, atRest(w, func(_ *draws, w *world) { recoverRetained(w) })},
		{"the user agrees to a recovery", 4, durable | sameUsers, func(r *draws) { drawConsent(r, w) }},
	}
}

func drawConsent(r *draws, w *world) {
	w.agree(pick(r, "how", []string{completely, completely, wrongID, incomplete}))
}

// giveUp does what the status asks for when a recovery has stopped, or when a loss needs consent.
func (w *world) giveUp(status string) bool {
	asked := func(what string) bool { return says(status, what) }
	switch {
	case asked("cancel the recovery"):
		return deleteAsAdvised[*corev1.ConfigMap](w, status, "delete the ConfigMap ", "")
	case asked("holds its data, because its PVC was deleted"):
		return deleteAsAdvised[*corev1.Pod](w, status, "only Pod ", " holds its data")
	case asked("holds data from another cluster with this name"):
		w.discardSalvaged()
		return deleteAsAdvised[*corev1.PersistentVolumeClaim](w, status, "PersistentVolumeClaim ", " (it holds data from another")
	case asked("no node can attach the volume"):
		gone := slices.IndexFunc(w.losses.nodes, func(node string) bool { return w.kube.node(node) == nil })
		if gone >= 0 {
			w.rejoin(w.losses.nodes[gone])
		}
		return gone >= 0
	case asked("choose one yourself"),
		asked("archive/spec.restore: it holds the data of another etcd cluster") && asked("choose a source yourself"):
		sources, before := w.cluster().Status.QuorumLoss.Sources, w.store.version
		w.agreeTo(sources[slices.IndexFunc(sources, func(s v1alpha1.RecoverySource) bool { return s.ID != nil })].Name, completely)
		return w.store.version != before
	case (asked("spec.recovery") || asked("the next source") || asked("accept the plan in status.quorumLoss")) && w.cluster().Status.QuorumLoss != nil:
		before := w.store.version
		w.agree(completely)
		return w.store.version != before
	}
	return false
}

// discardSalvaged records that the salvaged data of a canceled recovery is no longer needed.
func (w *world) discardSalvaged() {
	for _, d := range w.kube.disks {
		id := d.dir.ClusterID()
		if _, lost := w.losses.lost[id]; !lost && id != 0 && id != w.formed {
			w.discarded[id] = true
		}
	}
}

// deleteAsAdvised deletes the object that the status names between these words.
func deleteAsAdvised[T client.Object](w *world, status, before, after string) bool {
	for _, obj := range all[T](w.store) {
		if strings.Contains(status, before+obj.GetName()+after) {
			w.log("the user deletes %s %s", kindOf(obj), obj.GetName())
			must(w.store.remove(refOf(obj), nil, false))
			return true
		}
	}
	return false
}
