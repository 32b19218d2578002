package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// The times that docs/reference/status.md gives a voter before the cluster is Degraded.
const (
	// stageTime is for each of the four stages of a restart: to stop, to get a Pod, to run and to serve.
	stageTime   = 2 * time.Minute
	restartTime = 4 * stageTime
	// firstStartTime is the longest grace period of a Pod that waits for its node.
	firstStartTime = 30 * time.Minute
)

// voterHistory is what has happened to a voter.
type voterHistory struct {
	pod *corev1.Pod
	// serves means that it does, and is not being stopped. lastServed is when it was last seen to.
	serves     bool
	lastServed time.Time
	// downSince and noPodSince are since when an informed operator could see that; zero otherwise.
	downSince, noPodSince time.Time
}

// isPreempted reports whether the scheduler is deleting the voter's Pod to make room for another Pod.
func (h *voterHistory) isPreempted() bool {
	return h.pod != nil && h.pod.DeletionTimestamp != nil &&
		slices.ContainsFunc(h.pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.DisruptionTarget && c.Reason == corev1.PodReasonPreemptionByScheduler
		})
}

// noteVoters updates the histories.
func (r reading) noteVoters(informed bool) {
	histories := r.claims.voters
	if r.t.quorate {
		maps.DeleteFunc(histories, func(id uint64, _ *voterHistory) bool { return !r.t.lists(id) })
	}
	for _, m := range r.t.members {
		if m.Voter && histories[m.ID] == nil {
			histories[m.ID] = &voterHistory{}
		}
	}
	for id, h := range histories {
		m, _ := r.t.find(id)
		h.pod = r.podOfMember(id)
		h.serves = m.Healthy && h.pod != nil && h.pod.DeletionTimestamp == nil
		h.downSince = r.since(h.downSince, informed && !h.serves)
		h.noPodSince = r.since(h.noPodSince, informed && h.pod == nil)
		if h.serves {
			h.lastServed = r.now
		}
	}
}

// since returns the time since which something has held, given that time so far.
func (r reading) since(began time.Time, holds bool) time.Time {
	if !holds {
		return time.Time{}
	}
	return cmp.Or(began, r.now)
}

// againstCalm: no voter is being preempted, or has been down for longer than a restart may take.
func (r reading) againstCalm() string {
	if r.reason(v1alpha1.ConditionDegraded) != v1alpha1.ReasonAllMembersHealthy {
		return ""
	}
	longer := func(since time.Time, limit time.Duration) bool { return !since.IsZero() && r.now.Sub(since) > limit }
	for id, h := range r.claims.voters {
		limit := restartTime
		if h.lastServed.IsZero() {
			limit = firstStartTime
		}
		switch {
		case h.isPreempted():
			return fmt.Sprintf("the scheduler has preempted voter %x", id)
		case longer(h.noPodSince, stageTime):
			return fmt.Sprintf("voter %x has had no Pod for %s", id, r.now.Sub(h.noPodSince))
		case longer(h.downSince, limit) && !r.occupied[string(ptr.Deref(h.pod, corev1.Pod{}).UID)]:
			return fmt.Sprintf("voter %x has been down for %s", id, r.now.Sub(h.downSince))
		}
	}
	return ""
}

// operatorWorks is the name of the action that lets the operator reconcile.
const operatorWorks = "time passes and an operator reconciles several times"

// plannedActions are what users do to a cluster without any fault.
func plannedActions() []string {
	return []string{
		operatorWorks, "time passes", "time passes and an operator reconciles",
		"minutes pass, and an operator reconciles now and then", "the user scales", "the user asks for a restart",
		"a Pod is deleted", "a node is drained", "the CAs are rotated", "the user asks for a rotation of the CAs",
		"the user upgrades by a minor, and waits for it",
	}
}

// during runs an action of a schedule.
func (j *claims) during(action string, do func()) {
	j.inFault = !slices.Contains(plannedActions(), action)
	j.quiet = j.quiet && !j.inFault
	do()
	j.inFault = false
}

// noteFaults ends the quiet at anything unplanned, and begins it when all is well. A fault may show long after the
// action that caused it, so the voters are examined too.
func (r reading) noteFaults(informed bool) {
	j := r.claims
	well := r.says(v1alpha1.ConditionReady, metav1.ConditionTrue) &&
		r.says(v1alpha1.ConditionDegraded, metav1.ConditionFalse)
	j.quiet = (j.quiet || well) && informed && !j.inFault && r.t.quorate
	for id, h := range j.voters {
		j.quiet = j.quiet && !r.hasFault(id, h)
	}
}

// againstAlarm: no member is blamed while all serve or restart in time, and nothing else has happened.
func (r reading) againstAlarm() string {
	return when(r.claims.quiet && r.reason(v1alpha1.ConditionDegraded) == v1alpha1.ReasonMemberUnhealthy,
		"every voter serves, or is within the time for a restart")
}

// hasFault reports whether the voter is overdue, or the world keeps it from serving or the operator from seeing that.
func (r reading) hasFault(id uint64, h *voterHistory) bool {
	if r.now.Sub(h.lastServed) >= stageTime || r.slow != nil || len(r.etcd.Alarms(r.formed)) > 0 {
		return true
	}
	if h.pod == nil {
		return ptr.Deref(r.c.Spec.Paused, false) || !r.keepsVolume(id)
	}
	if h.isPreempted() || (h.pod.Spec.NodeName == "" && r.now.After(h.pod.CreationTimestamp.Time)) {
		return true
	}
	node, c := h.pod.Spec.NodeName, r.kube.containers[h.pod.UID]
	if r.kube.down[node] || r.partitioned[node] || r.hidden[h.pod.UID] || r.untrusted[h.pod.UID] {
		return true
	}
	if !r.kube.pullable(h.pod.Spec.Containers[0].Image) || (pvcOf(h.pod) != "" && !r.kube.pvcStays(h.pod)) {
		return true
	}
	return c != nil && (c.stuck != "" || (c.last != nil && c.last.ExitCode != 0))
}

// keepsVolume reports whether the member has a PVC on which it could start.
func (w *world) keepsVolume(id uint64) bool {
	return slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store), func(pvc *corev1.PersistentVolumeClaim) bool {
		return pvc.Annotations[metadata.AnnotationMemberID] == metadata.FormatID(id) && pvc.DeletionTimestamp == nil &&
			w.kube.usable(pvc.Spec.VolumeName)
	})
}
