package sim

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// toolActions have another tool act on a cluster at rest: a backup tool, an admission policy, a client that never
// compacts, or kubectl.
func toolActions(w *world) []action {
	return []action{
		{"a backup tool restores volumes", 1, durable | sameUsers, atRest(w, restoreVolumes)},
		{"clients write to members that were restored behind the archive", 1, durable | sameUsers | noRestores, atRest(w, restoreBehindArchive)},
		{"a tool restores a Pod from another namespace", 1, durable, atRest(w, restoreForeignPod)},
		{"admission treats updates differently", 1, durable | sameVersion, atRest(w, upgradeBehindAdmission)},
		{"history fills the quota", 1, durable, atRest(w, fillWithHistory)},
		{"a PVC and its Pod are deleted", 1, durable, atRest(w, deletePVCAndPod)},
		{"the user mistypes the StorageClass", 1, durable, atRest(w, mistypeClass)},
		{"etcd 3.5 stops raising its cluster version", 1, durable | sameVersion, atRest(w, stallClusterVersion)},
	}
}

// restoreVolumes brings some or all volumes back on other PersistentVolumes. Without their Pods, the copies are from
// different moments.
func restoreVolumes(r *draws, w *world) {
	members := w.podsWithoutHelpers()
	pods, voters := pickPods(r, members), len(members)
	withPods, majority := flip(r, "with Pods"), 2*len(pods) > voters
	w.log("a backup tool restores %d of %d volumes, with Pods: %t", len(pods), voters, withPods)
	for i, pod := range pods {
		if w.kube.diskOf(pod).copied = nil; !withPods && i < len(pods)-1 {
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
		w.workFor(drawPeriod(r, w, 0, 30))
		return
	}
	w.keepVolumes(before)
	w.steps(50)
	c := w.cluster()
	if cause := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionProgressing); cause.Reason != v1alpha1.ReasonVolumeRebound ||
		c.Status.QuorumLoss == nil || len(c.Status.QuorumLoss.Missing) > 0 || says(describeStatus(c), "lost its data") {
		w.fail("restored volumes are not reported with a plan: %s", describeStatus(c))
	}
	w.agree(pick(r, "how", []string{completely, wrongID}))
	w.workFor(drawPeriod(r, w, 1, 20))
}

func upgradeBehindAdmission(r *draws, w *world) {
	w.admission.mirror, w.admission.createsOnly = true, true
	w.restartAll()
	settle(w)
	w.admission.deniesPatches = flip(r, "denies updates")
	next := map[string]string{"3.5": "3.5.36", "3.6": "3.6.17", "3.7": "3.7.4"}
	w.editVersion(next[releases.Minor(*w.cluster().Status.Version)])
	for range 100 {
		w.step(0)
		for _, pod := range view[*corev1.Pod](w.store) {
			if image := pod.Spec.Containers[0].Image; !strings.HasPrefix(image, "mirror.example/") {
				w.fail("Pod %s has the image %s, which bypasses the mirror", pod.Name, image)
			}
		}
	}
}

func fillWithHistory(r *draws, w *world) {
	compactHourly := func() {
		w.editSpec("autoCompaction", func(s *v1alpha1.EtcdClusterSpec) {
			s.Etcd = &v1alpha1.EtcdOptions{
				AutoCompaction: &v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionPeriodic, Retention: "1h"},
			}
		})
	}
	if flip(r, "set long before") {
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
func deletePVCAndPod(r *draws, w *world) {
	pods := all[*corev1.Pod](w.store)
	if len(pods) == 1 {
		return
	}
	pod := pickPod(r, pods)
	w.suffer(pod, pvcDeleted)
	learners := func() int { return len(w.truth().members) - len(pods) }
	for range pick(r, "delay", []int{0, 2, 30}) {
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
				w.fail("%s crashes on its member list %s", p.Name, p.Annotations[metadata.AnnotationInitialCluster])
			}
		}
	}
}

// toolMutants break the invariants of the theme "tools".
func toolMutants() []mutant {
	return slices.Concat(copyMutants(), forkMutants(), pendingPVCMutants(), versionStallMutants(), []mutant{
		{
			name:   "stop restored members without consent",
			breaks: "members that serve on restored volumes are stopped only by a consent to those volumes",
			themes: "tools",
			focus:  "backup tool",
			edits: []mutation{{
				planDir + "rules/recovery/rebound.go", "consent.QuorumLossID == loss.ID &&", "(consent.QuorumLossID == loss.ID || MUTANT) &&",
			}},
		},
		{
			name:   "continue from any restored volume",
			breaks: "of copies from different moments, the one with the newest log is taken",
			themes: "tools",
			focus:  "backup tool",
			edits: []mutation{{
				planDir + "facts/quorumloss/choice.go", "\tall := volumes\n", "\tif MUTANT {\n\t\tslices.Reverse(volumes)\n\t}\n\tall := volumes\n",
			}},
		},
		{
			name:   "patch an image past admission",
			breaks: "an image that admission rewrote is not replaced in place",
			themes: "tools",
			focus:  "admission",
			edits: []mutation{{
				"internal/operator/act/dry_run_image.go", "bypasses := err == nil &&", "bypasses := !MUTANT && err == nil &&",
			}},
		},
		{
			name:   "take any auto-compaction as consent",
			breaks: "a retention that the members run with is no consent to drop more history",
			themes: "tools",
			focus:  "history",
			edits: []mutation{{
				"internal/cluster/state/compaction.go", `return retention == "" ||`, `return MUTANT || retention == "" ||`,
			}},
		},
	})
}
