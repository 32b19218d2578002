package sim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// admissionActions reject Pods for a while, or let webhooks mutate them. The mutation outlasts the faults.
func admissionActions(w *world) []action {
	how := func(r *draws) string { return pick(r, "how", admissionRefusals()) }
	return append(roomActions(w), []action{
		{"Pods are refused for a while", 5, always, func(r *draws) {
			member := ""
			if slot := number(r, "slot", -2, 5); slot >= 0 {
				member = metadata.MemberName(clusterName, slot)
			}
			w.refusePods(how(r), member)
			if flip(r, "the user asks for a restart") {
				w.restartAll()
			}
			w.workFor(drawPeriod(r, w, 1, 20))
			if flip(r, "that ends") {
				w.refusePods("", "")
			}
		}},
		{"a member loses its Pod, and no other is created", 5, always, func(r *draws) {
			pod := anyPod(r, w)
			if pod == nil || pvcOf(pod) == "" && !w.affordable(pod) {
				return
			}
			w.refusePods(how(r), pod.Name)
			must(w.store.remove(refOf(pod), nil, false))
			w.workFor(drawPeriod(r, w, 3, 20))
		}},
		{"webhooks change Pods, or no longer", 5, always, func(r *draws) {
			w.admission.mirror, w.admission.injects = flip(r, "mirror"), flip(r, "injects")
			w.log("webhooks change Pods: image %t, defaults %t", w.admission.mirror, w.admission.injects)
			if pods := all[*corev1.Pod](w.store); len(pods) > 0 {
				w.restartAll()
			}
		}},
	}...)
}
