package sim

import (
	"errors"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// The VolumeAttributesClasses that modifyDisks knows. Any other does not exist.
const (
	fastDisks    = "fast"
	tooFastDisks = "too-fast"
	// slowChange stays in progress, and flakyChange keeps failing.
	slowChange  = "slow-change"
	flakyChange = "flaky-change"
)

// modifyDisks sets the statuses that a CSI driver's external-resizer sets.
func (w *world) modifyDisks() {
	w.obstacles.resizer = func(pvc *corev1.PersistentVolumeClaim) bool {
		class, before := ptr.Deref(pvc.Spec.VolumeAttributesClassName, ""), pvc.Status.DeepCopy()
		if class == "" || class == ptr.Deref(pvc.Status.CurrentVolumeAttributesClassName, "") {
			return false
		}
		status := &corev1.ModifyVolumeStatus{TargetVolumeAttributesClassName: class}
		switch class {
		case fastDisks:
			pvc.Status.CurrentVolumeAttributesClassName, status = &class, nil
		case tooFastDisks:
			status.Status = corev1.PersistentVolumeClaimModifyVolumeInfeasible
		case slowChange:
			status.Status = corev1.PersistentVolumeClaimModifyVolumeInProgress
		case flakyChange:
			status.Status = corev1.PersistentVolumeClaimModifyVolumeInProgress
			pvc.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
				Type: corev1.PersistentVolumeClaimVolumeModifyVolumeError, Status: corev1.ConditionTrue, Message: w.now.String(),
			}}
		default:
			status.Status = corev1.PersistentVolumeClaimModifyVolumePending
		}
		pvc.Status.ModifyVolumeStatus = status
		if !equal(*before, pvc.Status) {
			w.store.put(pvc)
		}
		return true // the model of expansions would remove the condition
	}
}

func withAttributes(class string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.VolumeAttributesClassName = &class }
}

func withoutAttributes(s *v1alpha1.EtcdClusterSpec) { s.Storage.VolumeAttributesClassName = nil }

// requestedAttributes returns the class of each member's PVC.
func (w *world) requestedAttributes() (classes []string) {
	for _, pod := range w.podsWithoutHelpers() {
		if pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(pod)); exists {
			classes = append(classes, ptr.Deref(pvc.Spec.VolumeAttributesClassName, ""))
		}
	}
	return classes
}

func (w *world) allRequest(class string) bool {
	return slices.Equal(w.requestedAttributes(), slices.Repeat([]string{class}, int(*w.cluster().Spec.Replicas)))
}

func volumeAttributesScenarios(w *world) []action {
	return []action{{
		"the user names a missing VolumeAttributesClass, replaces a member, and corrects the class", 0, durable,
		atRest(w, correctAttributesClass),
	}}
}

func correctAttributesClass(_ *draws, w *world) {
	w.modifyDisks()
	w.editSpec("a missing VolumeAttributesClass", withAttributes("fsat"))
	w.mustReach("the PVCs request the missing class", func() bool { return w.allRequest("fsat") })
	id := *w.cluster().Status.Members[0].ID
	w.annotate(v1alpha1.AnnotationReplaceMember, id)
	w.mustReach("the replacement requests it too", func() bool {
		members := w.cluster().Status.Members
		return !slices.ContainsFunc(members, func(m v1alpha1.MemberStatus) bool { return ptr.Deref(m.ID, id) == id }) &&
			w.allRequest("fsat")
	})
	w.editSpec("the right VolumeAttributesClass", withAttributes(fastDisks))
	w.mustReach("the PVCs request the right class", func() bool { return w.allRequest(fastDisks) })
}

// forbidDisturbance fails the test if, from now on, the cluster is not Ready, a Pod is created, or the latch changes.
func (w *advised) forbidDisturbance() {
	identities := func() (list []string) {
		for _, pod := range view[*corev1.Pod](w.store) {
			list = append(list, string(pod.UID)+" "+pod.ResourceVersion)
		}
		return append(list, existing[*corev1.ConfigMap](w, "demo-latch").ResourceVersion)
	}
	w.wait(5 * time.Minute)
	before := identities()
	w.always(func() {
		if c := w.cluster(); !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) {
			w.t.Fatalf("the cluster is not Ready:\n%s", describeStatus(c))
		}
		if now := identities(); !slices.Equal(now, before) {
			w.t.Fatalf("the Pods and the latch were %v, and are %v", before, now)
		}
	})
}

// writesNothing checks that the operator changes no object for half an hour.
func (w *advised) writesNothing() {
	w.t.Helper()
	w.wait(time.Minute)
	before := w.writes
	if w.wait(30 * time.Minute); w.writes != before {
		w.t.Errorf("%d writes at rest", w.writes-before)
	}
}

func (w *advised) checkNoNotice() {
	w.t.Helper()
	if c := w.cluster(); len(c.Status.Waits) > 0 {
		w.t.Errorf("want no notice:\n%s", describeStatus(c))
	}
}

func (w *advised) checkAttributes(want ...string) {
	w.t.Helper()
	if got := w.requestedAttributes(); !slices.Equal(got, want) {
		w.t.Errorf("the PVCs request the classes %q, want %q", got, want)
	}
}

// countClassChanges counts the requests that change a PVC's class, and lets answer reject or alter them.
func (w *advised) countClassChanges(answer func(*corev1.PersistentVolumeClaim) error) *int {
	count := new(0)
	w.obstacles.pvcUpdate = func(pvc *corev1.PersistentVolumeClaim) error {
		was := existing[*corev1.PersistentVolumeClaim](w, pvc.Name)
		if ptr.Equal(was.Spec.VolumeAttributesClassName, pvc.Spec.VolumeAttributesClassName) {
			return nil
		}
		*count++
		return meets(answer, pvc)
	}
	return count
}

func TestVolumeAttributes_ChangeOnline(t *testing.T) {
	w := atRestWith(t, 3)
	w.modifyDisks()
	w.forbidDisturbance()
	changes := w.countClassChanges(nil)
	w.edit(withAttributes(fastDisks))
	w.writesNothing()
	w.checkAttributes(fastDisks, fastDisks, fastDisks)
	w.checkNoNotice()

	w.edit(withoutAttributes)
	modify(w, pvcOf(w.pod("demo-1")), func(pvc *corev1.PersistentVolumeClaim) { pvc.Spec.VolumeAttributesClassName = new("own") })
	w.writesNothing()
	w.checkAttributes(fastDisks, "own", fastDisks)
	w.checkNoNotice()
	if *changes != 3 {
		t.Errorf("%d changes of a class, want one for each PVC", *changes)
	}
}

func TestVolumeAttributes_ReachNewVolumesOnceBound(t *testing.T) {
	w := emptyWorld(t, 5)
	w.modifyDisks()
	w.obstacles.admission = func(obj client.Object) error {
		if pvc, is := obj.(*corev1.PersistentVolumeClaim); is && pvc.Spec.VolumeAttributesClassName != nil {
			t.Errorf("PVC %s is created with a class, which could keep it from being bound", pvc.Name)
		}
		return nil
	}
	w.countClassChanges(func(pvc *corev1.PersistentVolumeClaim) error {
		if pvc.Status.Phase != corev1.ClaimBound {
			t.Errorf("PVC %s gets a class before it is bound", pvc.Name)
		}
		return nil
	})
	w.apply(3, withAttributes("fsat"))
	w.rest()
	w.checkAttributes("fsat", "fsat", "fsat")

	w.replace("demo-1")
	w.rest()
	w.checkAttributes("fsat", "fsat", "fsat")

	w.edit(withAttributes(fastDisks))
	w.askRestore(2, withConsent)
	w.await("the restore has switched", func() bool { return len(w.restores.done) == 1 })
	w.wait(5 * time.Minute)
	w.rest()
	w.checkAttributes(fastDisks, fastDisks, fastDisks)

	w.edit(withoutAttributes)
	w.replace("demo-2")
	w.rest()
	w.checkAttributes(fastDisks, fastDisks, "")
}

func TestVolumeAttributes_UnfinishedChangeIsOnlyReported(t *testing.T) {
	for class, words := range map[string]string{
		"fsat": "probably does not exist", tooFastDisks: "rejects", slowChange: "is applying", flakyChange: "is retrying",
	} {
		t.Run(class, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.modifyDisks()
			w.forbidDisturbance()
			changes := w.countClassChanges(nil)
			w.edit(withAttributes(class))
			w.writesNothing()
			w.checkNotice(reasons.VolumeModifying, words)
			if *changes != 3 {
				t.Errorf("%d changes of a class, want one for each PVC", *changes)
			}
		})
	}
}

func TestVolumeAttributes_OutageOfAdmissionIsRetriedSoon(t *testing.T) {
	w := atRestWith(t, 1)
	w.modifyDisks()
	w.forbidDisturbance()
	w.countClassChanges(func(*corev1.PersistentVolumeClaim) error {
		return apierrors.NewInternalError(errors.New(`failed calling webhook "pvc.example": connection refused`))
	})
	w.edit(withAttributes(fastDisks))
	w.wait(time.Minute)
	w.checkNotice(reasons.VolumeAttributesRefused, "pvc.example")
	w.obstacles.pvcUpdate = nil
	w.wait(2 * time.Minute)
	w.checkAttributes(fastDisks)
	w.checkNoNotice()
}

func TestVolumeAttributes_GiveWayToAnotherOwner(t *testing.T) {
	w := atRestWith(t, 1, withAttributes(fastDisks))
	changes := w.countClassChanges(nil)
	w.always(func() {
		if w.allRequest(fastDisks) {
			modify(w, pvcOf(w.pod("demo-0")), func(pvc *corev1.PersistentVolumeClaim) { pvc.Spec.VolumeAttributesClassName = new("own") })
		}
	})
	w.wait(time.Hour)
	w.checkNotice(reasons.FieldConceded, "spec.volumeAttributesClassName")
	if *changes > 6 {
		t.Errorf("the operator changed the class %d times in an hour", *changes)
	}
}

func TestAdvice_VolumeNotModified(t *testing.T) {
	t.Run("the driver cannot modify volumes", func(t *testing.T) {
		w := atRestWith(t, 3, withAttributes(fastDisks))
		w.follow(advice.Follows(t, reasons.VolumeModificationNotBegun.Action), func(string) { w.modifyDisks() })
	})
	t.Run("the class does not exist", func(t *testing.T) {
		w := atRestWith(t, 3, withAttributes("fsat"))
		w.modifyDisks()
		w.follow(advice.Follows(t, reasons.VolumeModificationPending.Action), w.editing(withAttributes(fastDisks)))
		w.checkAttributes(fastDisks, fastDisks, fastDisks)
	})
	t.Run("the driver rejects the class", func(t *testing.T) {
		w := atRestWith(t, 3, withAttributes(tooFastDisks))
		w.modifyDisks()
		w.follow(advice.Follows(t, reasons.ChooseOtherAttributesClass), func(text string) {
			existing[*corev1.PersistentVolumeClaim](w, w.named(text, "describe pvc "))
			w.edit(withAttributes(fastDisks))
		})
		w.checkAttributes(fastDisks, fastDisks, fastDisks)
	})
}

func TestAdvice_VolumeAttributesNotAccepted(t *testing.T) {
	// In three hours, the attempts come after 0, 5, 15, 35, 75 and 135 minutes.
	follow := func(w *advised, proof *advice.Proof, answer func(*corev1.PersistentVolumeClaim) error) {
		w.modifyDisks()
		w.forbidDisturbance()
		attempts := w.countClassChanges(answer)
		w.edit(withAttributes(fastDisks))
		w.follow(proof, func(string) {
			w.wait(3 * time.Hour)
			w.checkNotice(reasons.VolumeAttributesRefused, "VolumeAttributesClass")
			if *attempts != 6 {
				w.t.Errorf("%d attempts in three hours, want 6", *attempts)
			}
			w.obstacles.pvcUpdate = nil
		})
		w.checkAttributes(fastDisks)
	}
	t.Run("the feature gate is off", func(t *testing.T) {
		follow(atRestWith(t, 1), advice.Follows(t, reasons.VolumeAttributesDropped.Action),
			func(pvc *corev1.PersistentVolumeClaim) error {
				pvc.Spec.VolumeAttributesClassName = nil
				return nil
			})
	})
	t.Run("a quota has no room", func(t *testing.T) {
		follow(atRestWith(t, 1), advice.Follows(t, reasons.VolumeAttributesRefused.Action),
			func(pvc *corev1.PersistentVolumeClaim) error {
				return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), pvc.Name, errors.New("exceeded quota: "+
					"fast, requested: persistentvolumeclaims=1, used: persistentvolumeclaims=0, limited: persistentvolumeclaims=0"))
			})
	})
}
