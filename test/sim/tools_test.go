package sim

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
)

// TestTools runs random schedules in which another tool acts on a cluster at rest: a backup tool, an admission policy,
// kubectl, or a client that never compacts. Random faults follow, and the cluster must come to rest again.
func TestTools(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) {
		w := newWorld(4)
		defer w.endOperations()
		w.seen.schedules = 1
		drawTLS(r, w)
		create(w, rapid.SampledFrom([]int32{3, 1, 5}).Draw(r, "replicas"), false)
		settle(w)
		tools := toolActions(w)
		if focus := focusOf(tools); len(focus) > 0 {
			tools = focus
		}
		for _, from := range append([][]action{tools}, slices.Repeat([][]action{troubles(w)}, rapid.IntRange(0, 6).Draw(r, "troubles"))...) {
			a := rapid.SampledFrom(from).Draw(r, "action")
			w.seen.actions[a.name]++
			a.do(r)
			w.check()
			stopOnFailure(r, w)
		}
		settle(w)
		stopOnFailure(r, w)
		w.countSteps()
		seen.add(w.seen)
	})
	t.Log(seen)
}

func toolActions(w *world) []action {
	return []action{
		{"a backup tool restores volumes", func(r *rapid.T) { restoreVolumes(r, w) }},
		{"admission treats updates differently", func(r *rapid.T) { upgradeBehindAdmission(r, w) }},
		{"history fills the quota", func(r *rapid.T) { fillWithHistory(r, w) }},
		{"a PVC and its Pod are deleted", func(r *rapid.T) { deletePVCAndPod(r, w) }},
	}
}

// restoreVolumes brings some or all volumes back on other PersistentVolumes. Without their Pods, the copies are from
// different moments.
func restoreVolumes(r *rapid.T, w *world) {
	pods := rapid.Permutation(all[*corev1.Pod](w.store)).Draw(r, "order")
	voters := len(pods)
	pods = pods[:voters-rapid.IntRange(0, voters-1).Draw(r, "spared")]
	withPods, majority := rapid.Bool().Draw(r, "with Pods"), 2*len(pods) > voters
	w.log("a backup tool restores %d of %d volumes, with Pods: %t", len(pods), voters, withPods)
	for i, pod := range pods {
		if !withPods && i < len(pods)-1 {
			w.kube.diskOf(pod).copied = w.kube.diskOf(pod).dir.Clone()
		}
		put(w)
		w.tick()
	}
	before := w.truth()
	for _, pod := range pods {
		if d := w.kube.diskOf(pod); d.copied == nil {
			d.copied = d.dir.Clone()
		}
		if restored := w.restoreCopy(pod); withPods {
			must(w.store.create(restored))
		}
	}
	if !majority {
		w.steps(rapid.IntRange(0, 30).Draw(r, "times"))
		return
	}
	w.keepVolumes(before)
	w.steps(50)
	c := w.cluster()
	if ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); ready.Reason != v1alpha1.ReasonVolumeRebound ||
		c.Status.QuorumLoss == nil || len(c.Status.QuorumLoss.Missing) > 0 || says(describeStatus(c), "lost its data") {
		w.fail("restored volumes are not reported with a plan: %s", describeStatus(c))
	}
	w.agree(rapid.SampledFrom([]string{completely, wrongID}).Draw(r, "how"))
	w.steps(rapid.IntRange(1, 20).Draw(r, "times"))
}

func upgradeBehindAdmission(r *rapid.T, w *world) {
	w.admission.mirror, w.admission.createsOnly = true, true
	w.restartAll()
	settle(w)
	w.admission.deniesPatches = rapid.Bool().Draw(r, "denies updates")
	w.editVersion("3.6.17")
	for range 100 {
		w.step(0)
		for _, pod := range view[*corev1.Pod](w.store) {
			if image := pod.Spec.Containers[0].Image; !strings.HasPrefix(image, "mirror.example/") {
				w.fail("Pod %s has the image %s, which bypasses the mirror", pod.Name, image)
			}
		}
	}
}

func fillWithHistory(r *rapid.T, w *world) {
	compactHourly := func() {
		w.editSpec("autoCompaction", func(s *v1alpha1.EtcdClusterSpec) {
			s.Etcd = &v1alpha1.EtcdOptions{
				AutoCompaction: &v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionPeriodic, Retention: "1h"},
			}
		})
	}
	if rapid.Bool().Draw(r, "set long before") {
		compactHourly()
		settle(w)
	}
	for range 8 {
		w.fill(gib / 2)
		w.step(0)
	}
	w.steps(10)
	compactHourly()
	w.steps(20)
}

// deletePVCAndPod deletes the Pod a moment after its PVC, or just when a learner was added in its place.
func deletePVCAndPod(r *rapid.T, w *world) {
	pods := all[*corev1.Pod](w.store)
	if len(pods) == 1 {
		return
	}
	pod := rapid.SampledFrom(pods).Draw(r, "Pod")
	w.suffer(pod, claimDeleted)
	learners := func() int { return len(w.truth().members) - len(pods) }
	for range rapid.SampledFrom([]int{0, 2, 30}).Draw(r, "delay") {
		if learners() == 0 {
			w.step(0)
		}
	}
	must(w.store.remove(refOf(pod), nil, false))
	for range 40 {
		w.step(0)
		for _, p := range view[*corev1.Pod](w.store) {
			c := w.kube.containers[p.UID]
			if c != nil && c.last != nil && strings.Contains(c.last.Message, "member count is unequal") {
				w.fail("%s crashes on its member list %s", p.Name, p.Annotations[resources.AnnotationInitialCluster])
			}
		}
	}
}

// toolMutants break what TestTools is about.
func toolMutants() []mutant {
	return []mutant{
		{
			name:   "stop restored members without consent",
			breaks: "members that serve on restored volumes are stopped only by a consent to those volumes",
			in:     "TestTools",
			focus:  "backup tool",
			edits: []mutation{{
				"internal/operator/plan/fact_rebound.go", "consent.QuorumLossID == loss.ID &&", "(consent.QuorumLossID == loss.ID || MUTANT) &&",
			}},
		},
		{
			name:   "continue from any restored volume",
			breaks: "of copies from different moments, the one with the newest log is taken",
			in:     "TestTools",
			focus:  "backup tool",
			edits: []mutation{{
				"internal/operator/plan/fact_evidence.go", "		if newer(r, newest) ||", "		if MUTANT && m.Rebound() || newer(r, newest) ||",
			}},
		},
		{
			name:   "patch an image past admission",
			breaks: "an image that admission rewrote is not replaced in place",
			in:     "TestTools",
			focus:  "admission",
			edits: []mutation{{
				"internal/operator/act/trial_in_place.go", "bypasses := err == nil &&", "bypasses := !MUTANT && err == nil &&",
			}},
		},
		{
			name:   "take any auto-compaction as consent",
			breaks: "a retention that the members run with is no consent to drop more history",
			in:     "TestTools",
			focus:  "history",
			edits: []mutation{{
				"internal/cluster/state/compaction.go", `return retention == "" ||`, `return MUTANT || retention == "" ||`,
			}},
		},
	}
}
