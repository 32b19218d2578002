package sim

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// restoreForeignPod adds the Pod of a member in another namespace, as Velero does: its files arrive while an init
// container waits. The model has one namespace, so the Pod is never scheduled.
func restoreForeignPod(_ *draws, w *world) {
	const name = clusterName + "-8"
	original := w.podsWithoutHelpers()[0].DeepCopy()
	pod := &corev1.Pod{ObjectMeta: restoredMeta(original), Spec: original.Spec}
	pod.Name, pod.Spec.NodeName, pod.Spec.Volumes = name, "", nil
	pod.Spec.InitContainers = []corev1.Container{{Name: "restore-wait"}}
	for i, arg := range pod.Spec.Containers[0].Args {
		pod.Spec.Containers[0].Args[i] = strings.NewReplacer("."+namespace+".", ".production.", original.Name, name).Replace(arg)
	}
	clear(pod.Annotations)
	w.obstacles.scheduler = func(p *corev1.Pod) string { return map[string]string{name: "it is a copy"}[p.Name] }
	defer func() { w.obstacles.scheduler = nil }()
	must(w.store.create(pod))
	w.steps(5)
	pod, exists := get[*corev1.Pod](w.store, namespace, name)
	if !exists {
		w.fail("a copied Pod is deleted while its files are being restored")
		return
	}
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "restore-wait", Ready: true}}
	w.store.put(pod)
	w.steps(5)
	if _, exists := get[*corev1.Pod](w.store, namespace, name); exists {
		w.fail("a Pod from another namespace is left to start its etcd")
	}
}

func copyMutants() []mutant {
	return []mutant{
		{
			name:   "let a copied Pod run",
			breaks: "a member's Pod from another namespace is deleted",
			themes: "tools", focus: "another namespace",
			edits: []mutation{{"internal/operator/plan/rules/recovery/rebound.go", "if !p.Terminating &&", "if !MUTANT && !p.Terminating &&"}},
		},
		{
			name:   "delete a copied Pod before it has its files",
			breaks: "no Pod is deleted while a tool may be restoring files through it",
			themes: "tools", focus: "another namespace",
			edits: []mutation{{"internal/operator/plan/rules/recovery/rebound.go", "!p.Initializing {", "(!p.Initializing || MUTANT) {"}},
		},
	}
}
