package view

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// maxRecent is how much of the past is shown.
const maxRecent = 20

// notes returns reminders of settings that are easy to forget, and the operator's notices.
func notes(obj *v1alpha1.EtcdCluster, headline string) []string {
	var list []string
	if ptr.Deref(obj.Spec.Paused, false) {
		list = append(list, "paused: no repairs or certificate renewals until spec.paused is removed")
	}
	if ptr.Deref(obj.Spec.Hibernated, false) {
		list = append(list, "hibernated: the members stay stopped until spec.hibernated is removed")
	}
	if r := obj.Spec.Repair; r != nil && ptr.Deref(r.Mode, v1alpha1.RepairAutomatic) == v1alpha1.RepairManual {
		list = append(list, "manual repair: a lost member is replaced only on request")
	}
	if wish := obj.Annotations[v1alpha1.AnnotationPreferredLeader]; wish != "" {
		list = append(list, fmt.Sprintf("preferred leader: %s is the leader whenever all members are healthy", wish))
	}
	id := obj.Annotations[v1alpha1.AnnotationReplaceMember]
	for _, m := range obj.Status.Members {
		if id != "" && id == ptr.Deref(m.ID, "") {
			list = append(list, fmt.Sprintf("replacement requested for %s (%s)", m.Name, id))
		}
	}
	if tls := obj.Status.TLS; tls != nil && ptr.Deref(tls.ClientsMustLoad, "") != "" {
		list = append(list, fmt.Sprintf("The client CA has changed: all clients must reload Secret %s",
			ptr.Deref(tls.ClientSecret, "")))
	}
	for _, w := range obj.Status.Waits {
		if !reasons.IsNotice(w) || (w.Message == headline && w.Action == nil) {
			continue
		}
		note := reasons.Join(waitText(w), ptr.Deref(w.Action, ""))
		if w.Since != nil {
			note = "since " + w.Since.UTC().Format(time.RFC3339) + ": " + note
		}
		list = append(list, note)
	}
	return append(list, TakeoverNotes(obj)...)
}

// archives returns the cluster's archives, failing ones first.
func archives(k Known, obj *v1alpha1.EtcdCluster) []Archive {
	var list []Archive
	for _, a := range k.Archives {
		if a.Namespace != obj.Namespace || a.Spec.ClusterName != obj.Name {
			continue
		}
		archiving := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionArchiving)
		proven := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionProven)
		action := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionActionRequired)
		shown := Archive{Name: a.Name, Gaps: len(a.Status.Gaps), Message: "the operator has not reconciled it yet"}
		shown.setTimes(a.Status)
		shown.Starting = isArchiveStarting(archiving, a.Status)
		if archiving != nil {
			shown.OK, shown.Message = archiving.Status == "True", archiving.Message
		}
		if shown.OK && proven != nil {
			shown.OK = proven.Status != "False"
			shown.Message += "; " + proven.Message
		}
		ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady)
		if shown.OK && ready != nil && ready.Status == metav1.ConditionFalse {
			shown.OK, shown.Message = false, ready.Message
		}
		repeated := slices.ContainsFunc(obj.Status.Waits, func(w v1alpha1.Wait) bool {
			return action != nil && w.Reason == action.Reason && reasons.OfHistories(w)
		})
		if action != nil && action.Status == metav1.ConditionTrue && !repeated {
			shown.OK, shown.Starting, shown.Act, shown.Message = false, false, true, action.Message
		}
		if _, stale := silentSince(k, obj); stale && archiving != nil {
			shown.Message = "last reported: " + shown.Message
		}
		list = append(list, shown)
	}
	slices.SortStableFunc(list, func(a, b Archive) int {
		if a.OK != b.OK {
			return map[bool]int{false: -1, true: 1}[a.OK]
		}
		return cmp.Compare(a.Name, b.Name)
	})
	return list
}

// recent merges status.recent with Kubernetes events, newest first.
func recent(k Known, obj *v1alpha1.EtcdCluster) []Happening {
	var list []Happening
	for _, e := range k.Events {
		if e.InvolvedObject.Kind != "EtcdCluster" || e.Namespace != obj.Namespace || e.InvolvedObject.Name != obj.Name ||
			(e.InvolvedObject.UID != "" && e.InvolvedObject.UID != obj.UID) {
			continue
		}
		at := e.EventTime.Time
		if e.Series != nil {
			at = e.Series.LastObservedTime.Time
		}
		if at.IsZero() {
			at = e.LastTimestamp.Time
		}
		list = append(list, Happening{
			Time: at, Reason: e.Reason, Message: e.Message, Warning: e.Type == corev1.EventTypeWarning,
		})
	}
	for _, h := range obj.Status.Recent {
		if !slices.ContainsFunc(list, func(l Happening) bool { return l.Reason == h.Reason && l.Message == h.Message }) {
			means := reasons.Of(h.Reason)
			list = append(list, Happening{
				Time: ptr.Deref(h.Time, metav1.Time{}).Time, Reason: h.Reason, Message: h.Message,
				Warning: means.NeedsAction || (means.Degrades && !means.InProgress),
			})
		}
	}
	slices.SortStableFunc(list, func(a, b Happening) int { return b.Time.Compare(a.Time) })
	return list[:min(len(list), maxRecent)]
}

// isArchiveStarting includes a new archive that waits for the first start of its cluster.
func isArchiveStarting(archiving *metav1.Condition, status v1alpha1.EtcdArchiveStatus) bool {
	if archiving == nil || archiving.Reason == v1alpha1.ReasonStarting {
		return true
	}
	return archiving.Reason == v1alpha1.ReasonNoCluster && status.RecoverableFrom == nil
}
