package sim

import "testing"

// publishActions add members, which miss their own publish entry as they do when they join by snapshot. Kubelets may
// restart them only after they have begun to serve.
func publishActions(w *world) []action {
	return []action{{"members join", 8, always, func(r *draws) {
		w.kube.patchLag = pick(r, "kubelet's delay", []int{0, 1, 12})
		scale(w, pick(r, "replicas", []int32{5, 5, 3, 3, 7}))
		w.steps(number(r, "times", 1, 30))
	}}}
}

func TestLearner_RestartedOnceAfterMissedPublishEntry(t *testing.T) {
	for _, ephemeral := range []bool{false, true} {
		w := newWorld(4)
		w.etcd.PublishTicks = 1000 // only a restart helps
		create(w, 3, ephemeral)
		settle(w)
		scale(w, 5)
		settle(w)
		w.countSteps()
		if n := w.seen.steps["RestartLearner"]; n != 2 || w.failed() {
			t.Errorf("ephemeral %t: %d restarts of two learners; failures: %v", ephemeral, n, w.failures)
		}
		w.endOperations()
	}
}

func publishMutants() []mutant {
	return []mutant{{
		name:   "promote a learner whose restart is pending",
		breaks: "a learner is promoted only on the answers of the container that will keep running",
		themes: "publish",
		edits: []mutation{{
			"internal/cluster/resources/member/pod_alias.go",
			`	metadata.SetAnnotation(pod, metadata.AnnotationPatchedContainer, status.ContainerID+" "+container.Image)`,
			`	if !MUTANT { metadata.SetAnnotation(pod, metadata.AnnotationPatchedContainer, status.ContainerID+" "+container.Image) }`,
		}},
	}}
}
