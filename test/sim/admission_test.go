package sim

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/cluster/resources"
)

// TestSchedulesWithAdmission runs random schedules in which the API server does not create the Pods of some members, or
// of all, for a while; and in which webhooks change them, which does not end with the faults. They are a tenth as many
// as of the others, when the environment says how many.
func TestSchedulesWithAdmission(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) { scheduleOf(r, seen, actionsWithAdmission) })
	t.Log(seen)
	faults := []string{injected, mirrored}
	for _, how := range admissionRefusals() {
		faults = append(faults, "a Pod is not created: "+how)
	}
	checkExercised(t, seen, admissionActions, faults...)
}

func actionsWithAdmission(w *world, ephemeral bool) []action {
	list := actionsOf(w, ephemeral)
	if ephemeral {
		list = append(list, editActions(w)...)
	}
	return append(list, slices.Repeat(admissionActions(w), 4)...)
}

func admissionActions(w *world) []action {
	how := func(r *rapid.T) string { return rapid.SampledFrom(admissionRefusals()).Draw(r, "how") }
	return []action{
		{"Pods are refused for a while", func(r *rapid.T) {
			member := ""
			if slot := rapid.IntRange(-2, 5).Draw(r, "slot"); slot >= 0 {
				member = resources.MemberName(clusterName, slot)
			}
			w.refusePods(how(r), member)
			if rapid.Bool().Draw(r, "the user asks for a restart") {
				w.restartAll()
			}
			w.steps(rapid.IntRange(1, 20).Draw(r, "times"))
			if rapid.Bool().Draw(r, "that ends") {
				w.refusePods("", "")
			}
		}},
		{"a member loses its Pod, and no other is created", func(r *rapid.T) {
			pod := anyPod(r, w)
			if pod == nil || claimOf(pod) == "" && !w.affordable(pod) {
				return
			}
			w.refusePods(how(r), pod.Name)
			must(w.store.remove(refOf(pod), nil, false))
			w.steps(rapid.IntRange(3, 20).Draw(r, "times"))
		}},
		{"webhooks change Pods, or no longer", func(r *rapid.T) {
			w.admission.mirror, w.admission.injects = rapid.Bool().Draw(r, "mirror"), rapid.Bool().Draw(r, "injects")
			w.log("webhooks change Pods: image %t, defaults %t", w.admission.mirror, w.admission.injects)
			if pods := all[*corev1.Pod](w.store); len(pods) > 0 {
				w.restartAll()
			}
		}},
	}
}
