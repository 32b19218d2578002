package sim

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

const noLostPublish = "TestSchedulesWithLostPublish has schedules of its own"

// TestSchedulesWithLostPublish has new members miss their own publish entry, as they do when they join by snapshot,
// with kubelets that may restart them only after they have begun to serve.
func TestSchedulesWithLostPublish(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) { scheduleOf(r, seen, actionsWithLostPublish) })
	t.Log(seen)
	checkReachedHere(t, seen, noLostPublish)
}

func actionsWithLostPublish(w *world, ephemeral bool) []action {
	w.etcd.PublishTicks = 7
	join := action{"members join", func(r *rapid.T) {
		w.kube.patchLag = rapid.SampledFrom([]int{0, 1, 12}).Draw(r, "kubelet's delay")
		scale(w, rapid.SampledFrom([]int32{5, 3, 7}).Draw(r, "replicas"))
		w.steps(rapid.IntRange(1, 30).Draw(r, "times"))
	}}
	return append(actionsOf(w, ephemeral), slices.Repeat([]action{join}, 6)...)
}

func TestALearnerThatMissedItsPublishEntryIsRestartedOnce(t *testing.T) {
	for _, ephemeral := range []bool{false, true} {
		w := newWorld(4)
		w.etcd.PublishTicks = 1000 // only a restart helps
		create(w, 3, ephemeral)
		settle(w)
		scale(w, 5)
		settle(w)
		w.countSteps()
		if n := w.seen.steps["RestartLearner"]; n != 2 || len(w.failures) > 0 {
			t.Errorf("ephemeral %t: %d restarts of two learners; failures: %v", ephemeral, n, w.failures)
		}
		w.endOperations()
	}
}

func publishMutants() []mutant {
	return []mutant{{
		name:   "promote a learner whose restart is pending",
		breaks: "a learner is promoted only on the answers of the container that will keep running",
		in:     "TestSchedulesWithLostPublish",
		edits: []mutation{{
			"internal/cluster/resources/pod_alias.go",
			`	setAnnotation(pod, AnnotationPatchedContainer, status.ContainerID+" "+container.Image)`,
			`	if !MUTANT { setAnnotation(pod, AnnotationPatchedContainer, status.ContainerID+" "+container.Image) }`,
		}},
	}}
}
