package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// refusesTypos models a provisioner that has neither the class "typo" nor volumes of a terabyte.
func (w *world) refusesTypos() {
	w.obstacles.scheduler = func(pod *corev1.Pod) string {
		for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
			mounts := func(v corev1.Volume) bool {
				return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc.Name
			}
			if hasTypo(pvc) && slices.ContainsFunc(pod.Spec.Volumes, mounts) {
				return "0/5 nodes are available: pod has unbound immediate PersistentVolumeClaims."
			}
		}
		return ""
	}
	w.obstacles.resizer = func(pvc *corev1.PersistentVolumeClaim) bool {
		return pvc.Spec.Resources.Requests.Storage().Value() >= 1<<40
	}
}

func hasTypo(pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.Spec.VolumeName == "" &&
		(ptr.Deref(pvc.Spec.StorageClassName, "") == "typo" || pvc.Spec.Resources.Requests.Storage().Value() >= 1<<40)
}

func TestPendingPVC_ReplacedWhenSpecIsCorrected(t *testing.T) {
	edited := func(w *advised, edits ...specEdit) *advised {
		w.refusesTypos()
		w.edit(edits...)
		return w
	}
	for operation, begin := range map[string]func(*testing.T, specEdit) *advised{
		"bootstrap": func(t *testing.T, typo specEdit) *advised { return newCluster(t, typo) },
		"restore":   func(t *testing.T, typo specEdit) *advised { return restoringNew(t, 1, noConsent, typo) },
		"learner": func(t *testing.T, typo specEdit) *advised {
			return edited(atRestWith(t, 1), typo, func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = new(int32(3)) })
		},
		"recovery": func(t *testing.T, typo specEdit) *advised {
			w := edited(withoutQuorum(t, 1), typo)
			w.approve("")
			return w
		},
		"takeover": func(t *testing.T, typo specEdit) *advised {
			w := beginTakeover(t, typo)
			w.always(w.continueTakeover)
			return w.advised
		},
	} {
		for correction, edits := range map[string][2]specEdit{
			"another class": {inClass("typo"), inClass(defaultClass)},
			"no class":      {inClass("typo"), func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil }},
			"another size":  {sized("8Ti"), sized("8Gi")},
		} {
			t.Run(operation+" with "+correction, func(t *testing.T) {
				w := begin(t, edits[0])
				w.refusesTypos()
				pending := func() bool { return slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store), hasTypo) }
				w.await("a pending PVC", pending)
				if w.wait(time.Minute); !pending() {
					t.Fatal("the PVC was bound without the correction")
				}
				w.edit(edits[1])
				w.rest()
				w.await("no pending PVC", func() bool { return !pending() })
			})
		}
	}
}

// mistypeClass keeps a member down while the spec names a class that does not exist, and then corrects the spec.
func mistypeClass(r *draws, w *world) {
	before, voters := ptr.Deref(w.cluster().Spec.Storage.StorageClassName, ""), w.truth().members
	w.obstacles.scheduler = func(*corev1.Pod) string { return "0/5 nodes are available: 5 Insufficient cpu." }
	deleteNamed(w, "Pod", pickPod(r, w.podsWithoutHelpers()).Name)
	w.steps(10)
	w.editStorageClass("typo")
	w.steps(40)
	w.refusesTypos()
	w.steps(15)
	for _, m := range voters {
		if !w.truth().lists(m.ID) {
			w.fail("member %x is removed for a StorageClass that does not exist", m.ID)
		}
	}
	w.editStorageClass(before)
	settle(w)
	w.obstacles.scheduler, w.obstacles.resizer = nil, nil
}

func pendingPVCMutants() []mutant {
	return []mutant{{
		name:   "replace a bound PVC like a pending one",
		breaks: "a PVC is replaced for an edit without a copy of its data only if it was never bound",
		themes: "tools",
		focus:  "mistypes the StorageClass",
		edits: []mutation{{
			planDir + "facts/volumes/volumes.go", "v == nil || !v.NeverBound() {", "v == nil || !v.NeverBound() && !MUTANT {",
		}},
	}}
}
