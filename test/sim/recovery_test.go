package sim

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestRecoveries runs random schedules in which a majority of the voters loses its data for good. The user consents to
// the recovery, at last; what was missing may come back before that, and after. They are a tenth as many as of the
// others, when the environment says how many.
func TestRecoveries(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) { recoverySchedule(r, seen, recoveryActions) })
	t.Log(seen)
	checkRecoveries(t, seen, recoveryActions)
}

// manyRecoveries is the number of schedules from which on every step, action and fault has to have happened.
// The rarest occur in about one schedule of fifty, so a hundred schedules often miss one.
const manyRecoveries = 500

// checkRecoveries fails for every step of a recovery, and every action, that never happened.
func checkRecoveries(t *testing.T, seen *coverage, actionsOf func(*world) []action) {
	t.Helper()
	checkReachedHere(t, seen, noRecovery)
	checkExercised(t, seen, actionsOf)
}

func recoverySchedule(r *rapid.T, seen *coverage, actionsOf func(*world) []action) {
	w := newWorld(4)
	defer w.endOperations()
	w.seen.schedules = 1
	drawTLS(r, w)
	create(w, size(r), false)
	for range 30 {
		w.step(0)
		put(w)
	}
	actions := actionsOf(w)
	for range rapid.IntRange(5, 40).Draw(r, "actions") {
		a := rapid.SampledFrom(actions).Draw(r, "action")
		w.seen.actions[a.name]++
		a.do(r)
		w.check()
		stopOnFailure(r, w)
	}
	if len(w.losses.nodes) > 0 {
		w.waitForNodes()
	}
	settle(w)
	stopOnFailure(r, w)
	w.countSteps()
	seen.add(w.seen)
}

func recoveryActions(w *world) []action {
	return slices.Concat(troubles(w), []action{
		{"a majority loses its data for good", func(r *rapid.T) { w.loseQuorum(rapid.IntRange(0, 2).Draw(r, "left")) }},
		{"a majority loses its data while another member lags", func(r *rapid.T) {
			node := rapid.SampledFrom(w.kube.nodes).Draw(r, "node")
			w.partition(node, true)
			for range 8 {
				w.step(0)
				put(w)
			}
			w.loseQuorum(2)
			w.partition(node, false)
		}},
		{"a missing member comes back while the cluster is recovered", func(r *rapid.T) {
			w.loseQuorum(rapid.IntRange(0, 2).Draw(r, "left"))
			w.steps(40) // until the evidence is there
			w.agree(completely)
			w.steps(rapid.IntRange(1, 15).Draw(r, "times"))
			w.comeBack()
		}},
	}, decisions(w))
}

// troubles are what may happen before, in and after any recovery.
func troubles(w *world) []action {
	return []action{
		{"time passes and an operator reconciles several times", func(r *rapid.T) {
			for range rapid.IntRange(2, 40).Draw(r, "times") {
				w.step(0)
				put(w)
			}
		}},
		{"an operator reconciles on a stale cache", func(r *rapid.T) { reconcileStale(r, w) }},
		{"the other operator reconciles", func(*rapid.T) { w.step(1) }},
		{"a fault is due", func(r *rapid.T) { w.faults = append(w.faults, drawFault(r)) }},
		{"the operator restarts", func(*rapid.T) { w.restart(0) }},
		{"a Pod is deleted", func(r *rapid.T) { losePod(r, w, false, "delete") }},
		{"etcd is killed", func(r *rapid.T) { losePod(r, w, false, "kill") }},
		{"a node is cut off, or is connected again", func(r *rapid.T) {
			w.partition(rapid.SampledFrom(w.kube.nodes).Draw(r, "node"), rapid.Bool().Draw(r, "cut off"))
		}},
	}
}

// decisions are what people do about a majority that is missing.
func decisions(w *world) []action {
	return []action{
		{"a missing member comes back", func(*rapid.T) { w.comeBack() }},
		{"the user agrees to a recovery", func(r *rapid.T) {
			w.agree(rapid.SampledFrom([]string{completely, completely, wrongID, incomplete}).Draw(r, "how"))
		}},
		{"the user scales", func(r *rapid.T) { scale(w, size(r)) }},
	}
}

// giveUp does what the status asks a person for when a recovery has stopped, or when there is a loss to agree to.
func (w *world) giveUp(status string) bool {
	asked := func(what string) bool { return says(status, what) }
	switch {
	case asked("cancel the recovery"):
		return deleteTold[*corev1.ConfigMap](w, status, "delete the ConfigMap ", "")
	case asked("holds its data, because its PVC was deleted"):
		return deleteTold[*corev1.Pod](w, status, "only Pod ", " holds its data")
	case asked("holds data from another cluster with this name"):
		w.discardSalvaged()
		return deleteTold[*corev1.PersistentVolumeClaim](w, status, "PersistentVolumeClaim ", " (it holds data from another")
	case asked("no node can attach the volume"):
		gone := slices.IndexFunc(w.losses.nodes, func(node string) bool { return w.kube.node(node) == nil })
		if gone >= 0 {
			w.rejoin(w.losses.nodes[gone])
		}
		return gone >= 0
	case asked("spec.recovery") && w.cluster().Status.QuorumLoss != nil:
		before := w.store.version
		w.agree(completely)
		return w.store.version != before
	}
	return false
}

// discardSalvaged notes that nobody wants what was salvaged for a recovery that was given up.
func (w *world) discardSalvaged() {
	for _, d := range w.kube.disks {
		id := d.dir.ClusterID()
		if _, lost := w.losses.lost[id]; !lost && id != 0 && id != w.formed {
			w.discarded[id] = true
		}
	}
}

// deleteTold deletes the object that the status names between these words.
func deleteTold[T client.Object](w *world, status, before, after string) bool {
	for _, obj := range all[T](w.store) {
		if strings.Contains(status, before+obj.GetName()+after) {
			w.log("a person deletes %s %s", kindOf(obj), obj.GetName())
			must(w.store.remove(refOf(obj), nil, false))
			return true
		}
	}
	return false
}
