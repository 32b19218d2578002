package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func (w *world) editAdopt(what string, do func(*v1alpha1.AdoptSpec)) {
	w.editSpec(what, func(s *v1alpha1.EtcdClusterSpec) {
		if s.Adopt != nil {
			do(s.Adopt)
		}
	})
}

func (w *world) consentTo(id uint64) {
	w.takeover.agreed[id] = true
	w.editAdopt("take over "+metadata.FormatID(id), func(a *v1alpha1.AdoptSpec) { a.TakeOver = new(metadata.FormatID(id)) })
}

// consent copies the ID from the status, which may be out of date.
func (w *world) consent() {
	if id, err := metadata.ParseID(w.takeoverStatus().SourceID); err == nil {
		w.consentTo(id)
	}
}

func (w *world) withdrawConsent() {
	w.editAdopt("no consent", func(a *v1alpha1.AdoptSpec) { a.TakeOver = nil })
}

func (w *world) removeAdopt() {
	w.takeover.abandoned = true
	w.editSpec("no adopt", func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = nil })
}

func (w *world) setMaxPause(d time.Duration) {
	w.editAdopt("maxPause "+d.String(), func(a *v1alpha1.AdoptSpec) { a.MaxPause = &metav1.Duration{Duration: d} })
}

func (w *world) takeoverStatus() v1alpha1.TakeOverStatus {
	return ptr.Deref(w.cluster().Status.TakeOver, v1alpha1.TakeOverStatus{})
}

// asked is the reason for which the status asks for an administrator, or "".
func (w *world) asked() string {
	c := w.cluster()
	if !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired) ||
		ptr.Deref(c.Status.ObservedGeneration, 0) != c.Generation {
		return ""
	}
	return w.conditionReason(v1alpha1.ConditionActionRequired)
}

// followStatus does what the status asks for during a takeover, and nothing unless it asks.
func (w *world) followStatus() {
	s, status := w.takeover.current(), describeStatus(w.cluster())
	switch reason := w.asked(); {
	case reason == v1alpha1.ReasonTakeOverRefused && says(status, "Increase spec.adopt.maxPause"):
		w.setMaxPause(10 * time.Minute)
	case reason == v1alpha1.ReasonTakeOverReady:
		w.consent()
	case reason == v1alpha1.ReasonStopSource:
		w.stopSource(false, s.members...)
	case reason == v1alpha1.ReasonTakeOverCanceled && says(status, "delete pvc "):
		deleteAsAdvised[*corev1.PersistentVolumeClaim](w, status, "delete pvc ", "")
	case reason == v1alpha1.ReasonTakeOverCanceled:
		w.withdrawConsent()
	case reason == v1alpha1.ReasonSourceStillFenced:
		w.pause(false)
		w.bringSourceBack()
	case reason == v1alpha1.ReasonVersionRefused:
		w.undoRefused()
	case reason != v1alpha1.ReasonTakeOverRefused:
	case says(status, "did not see it stop"):
		if len(s.disarmed)+len(w.takeover.sources[1].disarmed) > 0 { // the user is not sure
			w.bringSourceBack()
		} else {
			w.setMaxPause(24 * time.Hour)
		}
	case says(status, "stop the source and remove spec.adopt"):
		w.stopSource(false, s.members...)
		w.removeAdopt()
	case says(status, v1alpha1.AnnotationPodNames):
		w.allowPodNames()
	case says(status, "correct one of the two"):
		w.withdrawConsent()
	default:
		w.repairSource(status)
	}
}

// bringSourceBack starts the cluster that the status names.
func (w *world) bringSourceBack() {
	if w.takeoverStatus().SourceID == metadata.FormatID(w.takeover.sources[1].id) {
		w.replaceSource()
	}
	w.startSource(w.takeover.current().members...)
}

// repairSource resolves what a trial copy was refused for, and repeats the trial if the status says how.
func (w *world) repairSource(status string) {
	w.startSource(w.takeover.current().members...)
	if says(status, "has the alarm") {
		w.disarmByHand()
	}
	for _, pod := range view[*corev1.Pod](w.store) {
		if pod.DeletionTimestamp == nil && says(status, "delete pod "+pod.Name) {
			deleteNamed(w, "Pod", pod.Name)
		}
	}
}

// stride is a step that takes longer while nothing happens, because most waits of a takeover last for minutes.
func (w *world) stride() {
	writes := w.writes
	w.step(0)
	w.pace = tickLength
	if w.writes == writes && len(w.takeover.programs) == 0 {
		w.pace = 5 * tickLength
	}
}

// strideUntil reports whether something became true within 300 strides, and before an invariant was broken.
func (w *world) strideUntil(reached func() bool) bool {
	defer func() { w.pace = tickLength }()
	for range 300 {
		if w.stride(); w.failed() {
			return false
		}
		if reached() {
			return true
		}
	}
	return false
}

// leaveTakeoverAlone ends the faults, but no one touches the source or the spec. The takeover must finish, or be
// canceled with its fence lifted, or ask for an administrator. A pause must not last while the operator could end it.
func (w *world) leaveTakeoverAlone() {
	w.log("the faults end, and no one acts")
	w.faults, w.interruptions = nil, nil
	w.hibernate(false)
	w.endMaintenance()
	w.correctMistakes()
	w.reviveNodes()
	reason, calm := "", 0
	ended := w.strideUntil(func() bool {
		if calm++; w.asked() != reason || reason == v1alpha1.ReasonStopSource && w.takeoverStatus().Deadline != nil {
			reason, calm = w.asked(), 0
		}
		return w.takeover.launched || w.formed != 0 && w.takeover.abandoned || reason != "" && calm >= 8
	})
	switch s := w.takeover.current(); {
	case w.failed():
	case !ended && reason == v1alpha1.ReasonStopSource && w.cluster().Spec.Adopt.MaxPause.Hours() > 1:
		// The user has allowed a pause that outlasts the schedule.
	case !ended:
		w.fail("the takeover neither finishes nor asks for an administrator: %s", describeStatus(w.cluster()))
	case w.takeover.launched:
		w.seen.faults[finishedAlone]++
	case w.takeover.taken == nil && s.fenced() && s.quorate() && !w.takeover.strayFence:
		w.fail("the source stays fenced, although the operator can reach it: %s", describeStatus(w.cluster()))
	case reason != "":
		w.seen.faults[endsWith+reason]++
	}
}

// finishTakeover follows the status until the cluster is as specified. No cluster but the one taken over stays fenced.
func (w *world) finishTakeover() {
	m := w.takeover
	w.log("the user follows the status")
	w.setMaxPause(max(2*time.Minute, w.maxPause()))
	if !w.strideUntil(func() bool { w.followStatus(); return m.launched || w.formed != 0 && m.abandoned }) {
		if !w.failed() {
			w.fail("following the status does not finish the takeover: %s", describeStatus(w.cluster()))
		}
		return
	}
	w.removeOldServices()
	if w.settleRestores(); w.failed() {
		return
	}
	if m.taken != nil || !m.abandoned {
		w.checkTakenOver()
	}
	if slices.ContainsFunc(m.sources[:], func(s *source) bool {
		return s.fenced() && !m.strayFence && (m.taken == nil || m.taken.source != s)
	}) {
		w.fail("a cluster that was not taken over stays fenced")
	}
}

func (w *world) maxPause() time.Duration {
	if a := w.cluster().Spec.Adopt; a != nil && a.MaxPause != nil {
		return a.MaxPause.Duration
	}
	return 0
}

// checkReturnIsReported starts the source again, as Helm or Argo CD might.
func (w *world) checkReturnIsReported() {
	if !w.strideUntil(func() bool {
		w.bringSourceBack() // a member may still have been stopping
		return says(describeStatus(w.cluster()), v1alpha1.ReasonSourceRunning)
	}) && !w.failed() {
		w.fail("the status does not warn that the source runs again: %s", describeStatus(w.cluster()))
	}
	w.seen.faults[sourceReturns]++
}
