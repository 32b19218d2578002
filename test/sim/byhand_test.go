package sim

import (
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// This file acts as a user who does what the status asks for, where the operator does not do it automatically. When
// such a feature is added, delete its function: the cluster must then converge without it.

// byHand performs one manual action, if any is needed, and reports whether it did.
func (w *world) byHand() bool {
	return w.undoRefused() || w.replaceDamaged() || w.replaceAsAdvised() || w.recreateLatch()
}

// recreateLatch puts a deleted latch back. The operator cannot rebuild it during a restore or a recovery.
func (w *world) recreateLatch() bool {
	if !says(describeStatus(w.cluster()), "Recreate it as it was") || w.deletedLatch == nil || w.latch().Token != "" {
		return false
	}
	w.log("the user recreates the latch")
	latch := w.deletedLatch.DeepCopy()
	latch.UID, latch.ResourceVersion = "", ""
	must(w.store.create(latch))
	return true
}

var replaceAdvice = regexp.MustCompile(`To replace it, run [^=]*` + v1alpha1.AnnotationReplaceMember + `=([0-9a-f]+)`)

// replaceAsAdvised requests the member replacement that the status advises.
func (w *world) replaceAsAdvised() bool {
	c := w.cluster()
	match := replaceAdvice.FindStringSubmatch(describeStatus(c))
	if match == nil || c.Annotations[v1alpha1.AnnotationReplaceMember] == match[1] {
		return false
	}
	w.log("the user requests the replacement of %s", match[1])
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplaceMember, match[1])
	must(w.store.update(c, false))
	return true
}

// undoRefused reverts edits that are refused or not rolled out, once the status reflects the last one.
func (w *world) undoRefused() bool {
	c := w.cluster()
	if ptr.Deref(c.Status.ObservedGeneration, 0) != c.Generation {
		return false
	}
	asked := func(what string) bool { return says(describeStatus(c), what) }
	switch {
	case asked("else remove spec.restore"), asked("Set spec.restore.leasedKeys"):
		w.withdrawRefused()
	case asked("remove it to cancel the restore") && w.restoredCopyIsLost():
		w.takeRestoreBack()
	case asked("The spec has failed three times") && !w.hasMistake():
		w.restartAll()
	case asked("it needs different flags"):
		for _, pod := range view[*corev1.Pod](w.store) {
			w.editVersion(versionOf(pod.Spec.Containers[0].Image))
			return true
		}
	case asked("set spec.version back"):
		for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
			if pvc.Annotations[metadata.AnnotationRetired] == "" {
				w.editVersion(pvc.Annotations[metadata.AnnotationVersion])
				return true
			}
		}
		for _, pod := range view[*corev1.Pod](w.store) { // ephemeral
			if v := versionOf(pod.Spec.Containers[0].Image); !crashes(v) {
				w.editVersion(v)
				return true
			}
		}
	case w.launchedToCrash() != "" && asked("set spec.version to another release of "):
		w.editVersion(w.launchedToCrash())
	case c.Spec.Version == nil && asked("CrashLoopBackOff") && w.launchedToCrash() != "":
		w.editVersion(w.launchedToCrash())
	case asked("set spec.version to a release of 3.7"):
		w.editVersion("3.7.3")
	case asked("set spec.version to a later release"), asked("set spec.version to a release of 3.6"):
		w.editVersion("3.6.16") // between any two of the others
	case c.Spec.PodTemplate != nil && asked("Lower podTemplate.spec.resources.requests"):
		w.editSpec("less cpu", func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m")}
		})
	default:
		return false
	}
	return true
}

// replaceDamaged requests the replacement of a member that crashes on its data and is the only one with its template.
// The operator cannot know whether the data or the template is the cause.
func (w *world) replaceDamaged() bool {
	c := w.cluster()
	for _, pod := range view[*corev1.Pod](w.store) {
		id := pod.Annotations[metadata.AnnotationMemberID]
		d := w.kube.diskOf(pod)
		if d == nil || !d.damaged || w.sharesTemplate(pod) || c.Annotations[v1alpha1.AnnotationReplaceMember] == id {
			continue
		}
		w.log("the user requests the replacement of %s", pod.Name)
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplaceMember, id)
		must(w.store.update(c, false))
		return true
	}
	return false
}

// sharesTemplate reports whether another Pod runs with the same template.
func (w *world) sharesTemplate(pod *corev1.Pod) bool {
	return slices.ContainsFunc(w.runningPods(), func(other running) bool {
		return other.pod.UID != pod.UID &&
			other.pod.Annotations[metadata.AnnotationApplied] == pod.Annotations[metadata.AnnotationApplied]
	})
}

// launchedToCrash returns another release of the minor version that a crashing member was launched with, or "".
func (w *world) launchedToCrash() string {
	for _, pod := range view[*corev1.Pod](w.store) {
		for _, v := range versions() {
			if has := versionOf(pod.Spec.Containers[0].Image); crashes(has) && releases.Minor(has) == releases.Minor(v) {
				return v
			}
		}
	}
	return ""
}
