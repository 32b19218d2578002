package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

const (
	nothingToDo = "nothing to do"
	notYet      = "no action is required yet"
	// NothingUrgent is the advice next to a remark from the operator, which may recommend something.
	NothingUrgent = "nothing urgent"
	// SeeMessage is the advice to show when the message already contains the instructions.
	SeeMessage = "follow the instructions in the message"
	// fleeting is how long a problem is left out if it may clear by itself. Most changes cause some for a few seconds.
	fleeting = 15 * time.Second
)

// setHeadline sets the state, the required action and its cause.
func (c *Cluster) setHeadline(k Known, obj *v1alpha1.EtcdCluster) {
	conditions := conditionsOf(obj)
	available, progressing := conditions[v1alpha1.ConditionAvailable], conditions[v1alpha1.ConditionProgressing]
	c.State, c.Advice = state(obj, conditions), nothingToDo
	since := conditions[v1alpha1.ConditionReady]
	slow := slices.IndexFunc(obj.Status.Waits, func(w v1alpha1.Wait) bool {
		return w.Reason == v1alpha1.ReasonMemberSlow
	})
	switch {
	case !c.State.Serves():
		since = available
		c.setCause(available)
		if explains(progressing, available) {
			c.setCause(progressing)
		}
	case since.Status != metav1.ConditionTrue:
		c.setCause(progressing)
	case progressing.Reason != v1alpha1.ReasonAsSpecified: // work in the background, which leaves Ready as it is
		since = progressing
		c.setCause(progressing)
	case c.State == Degraded: // and Ready, so Progressing does not say why
		since = conditions[v1alpha1.ConditionDegraded]
		c.setCause(since)
		c.preferWait(obj.Status.Waits)
	case slow >= 0: // the whole cluster is
		w := obj.Status.Waits[slow]
		c.Reason, c.Message, c.Advice = w.Reason, w.Message, notYet
		since.LastTransitionTime = ptr.Deref(w.Since, metav1.Time{})
	case progressing.Message != since.Message:
		since.LastTransitionTime = ptr.Deref(c.setRemark(progressing, obj.Status.Waits), since.LastTransitionTime)
	}
	if !since.LastTransitionTime.IsZero() && c.State != Paused { // no condition changes its status for a pause
		c.Since = new(since.LastTransitionTime.Time)
	}
	c.setAction(obj, conditions)
	if began := outageBegan(conditions); c.State == Down && !began.IsZero() {
		c.Since, c.DownSince = &began, &began
	}
	if quiet, silent := silentSince(k, obj); silent {
		c.unwatch(k, quiet)
	}
	c.undated = c.undated && !c.Act
	if !c.Act {
		c.Until = nextDeadline(obj.Status.Waits, k.Time)
		c.forewarn(obj.Status.Waits, k.Time)
	}
	if c.Advice == nothingToDo && slices.ContainsFunc(obj.Status.Waits, reasons.IsNotice) {
		c.Advice = NothingUrgent
	}
}

// setRemark shows what the operator says about a cluster at rest, and returns when that began. The newest notice leads.
// A recommendation is only in Progressing, which does not change its time for it.
func (c *Cluster) setRemark(progressing metav1.Condition, waits []v1alpha1.Wait) *metav1.Time {
	c.setCause(progressing)
	c.Advice = NothingUrgent
	notices := slices.DeleteFunc(slices.Clone(waits), func(w v1alpha1.Wait) bool {
		return !reasons.IsNotice(w) || w.Since == nil
	})
	if len(notices) == 0 {
		c.undated = true
		return nil
	}
	newest := slices.MaxFunc(notices, func(a, b v1alpha1.Wait) int { return a.Since.Compare(b.Since.Time) })
	c.Message, c.recommendation = newest.Message, withoutRepeats(progressing.Message, notices)
	return newest.Since
}

// withoutRepeats leaves out the sentences of a message that the waits also have.
func withoutRepeats(message string, waits []v1alpha1.Wait) string {
	return strings.Join(slices.DeleteFunc(strings.Split(message, ". "), func(sentence string) bool {
		return slices.ContainsFunc(waits, func(w v1alpha1.Wait) bool {
			return strings.Contains(strings.ToLower(w.Message), strings.ToLower(sentence))
		})
	}), ". ")
}

// outageBegan is when a cluster that is down stopped serving. After a hibernation, Available has been False since that
// began, and the outage began with the wake, when Ready changed. In any other outage, Ready changes first.
func outageBegan(conditions map[string]metav1.Condition) time.Time {
	available, ready := conditions[v1alpha1.ConditionAvailable], conditions[v1alpha1.ConditionReady]
	if ready.LastTransitionTime.After(available.LastTransitionTime.Time) {
		return ready.LastTransitionTime.Time
	}
	return available.LastTransitionTime.Time
}

// forewarn shows the first problem that will require action unless it clears by itself.
func (c *Cluster) forewarn(waits []v1alpha1.Wait, now time.Time) {
	for _, w := range waits {
		if reasons.Due(w) || reasons.IsNotice(w) || w.Action == nil || w.Since == nil || now.Sub(w.Since.Time) < fleeting {
			continue
		}
		c.IfItLasts = waitText(w) + ". " + *w.Action
		if strings.Contains(c.Message, w.Message) { // say each only once
			c.Message, c.IfItLasts = strings.Replace(c.Message, ". "+*w.Action, "", 1), *w.Action
		}
		if c.Advice == nothingToDo || c.Advice == NothingUrgent {
			c.Advice = notYet
		}
		return
	}
}

// preferWait takes the message from the wait with the same reason, which has it in full and without the action.
func (c *Cluster) preferWait(waits []v1alpha1.Wait) {
	if i := slices.IndexFunc(waits, func(w v1alpha1.Wait) bool { return w.Reason == c.Reason }); i >= 0 {
		c.Message = waits[i].Message
	}
}

// setCause copies the details of a condition.
func (c *Cluster) setCause(cond metav1.Condition) { c.Reason, c.Message = cond.Reason, cond.Message }

// explains reports whether the operator's current action or wait says more than that no client is served.
func explains(progressing, available metav1.Condition) bool {
	return progressing.Status == metav1.ConditionTrue && progressing.Message != "" &&
		available.Reason != v1alpha1.ReasonHibernated
}

func conditionsOf(obj *v1alpha1.EtcdCluster) map[string]metav1.Condition {
	conditions := make(map[string]metav1.Condition, len(obj.Status.Conditions))
	for _, cond := range obj.Status.Conditions {
		conditions[cond.Type] = cond
	}
	return conditions
}

func state(obj *v1alpha1.EtcdCluster, conditions map[string]metav1.Condition) State {
	available, progressing := conditions[v1alpha1.ConditionAvailable], conditions[v1alpha1.ConditionProgressing]
	serves := available.Status == metav1.ConditionTrue
	switch {
	case !obj.DeletionTimestamp.IsZero() || progressing.Reason == v1alpha1.ReasonDeleting:
		return Deleting
	case !serves && progressing.Reason == v1alpha1.ReasonRestoring && obj.Spec.Restore.StartsIfEmpty():
		return Starting // there may be no backup to restore
	case !serves && (progressing.Reason == v1alpha1.ReasonRecovering || progressing.Reason == v1alpha1.ReasonRestoring):
		return Restoring
	case available.Reason == v1alpha1.ReasonHibernated:
		return Hibernated
	case available.Reason == v1alpha1.ReasonTrialCopy, available.Reason == v1alpha1.ReasonTakingOver:
		return TakingOver
	case available.Reason == "", available.Reason == v1alpha1.ReasonBootstrapping,
		available.Reason == v1alpha1.ReasonWaking:
		return Starting
	case available.Status == metav1.ConditionUnknown:
		return Unknown
	case !serves:
		return Down
	case progressing.Reason == v1alpha1.ReasonPaused:
		return Paused
	case conditions[v1alpha1.ConditionReady].Status == metav1.ConditionTrue &&
		conditions[v1alpha1.ConditionDegraded].Reason != v1alpha1.ReasonMemberSlow:
		return Serving
	case conditions[v1alpha1.ConditionDegraded].Status == metav1.ConditionTrue:
		return Degraded
	case reasons.Of(progressing.Reason).InProgress && !reasons.Of(progressing.Reason).NeedsAction:
		return Working
	default:
		return Waiting
	}
}

// setAction sets the required action from the ActionRequired condition.
func (c *Cluster) setAction(obj *v1alpha1.EtcdCluster, conditions map[string]metav1.Condition) {
	switch action := conditions[v1alpha1.ConditionActionRequired]; {
	case ptr.Deref(obj.Status.ObservedGeneration, 0) < obj.Generation:
		c.Advice = "wait for the operator to process the latest change"
		c.Edited = c.AtRest() || c.State == Working || c.State == Waiting
	case action.Status == metav1.ConditionTrue:
		c.callFor(obj.Status.Waits, action)
	}
	if !c.Act && c.Advice == nothingToDo && (c.State == Degraded || c.MayFail()) {
		c.Advice = notYet
	}
	if !c.Act && c.State == Paused {
		c.Advice = fmt.Sprintf("resume it when you are done: kubectl quorate resume %s -n %s", c.Name, c.Namespace)
	}
}

// callFor sets the message and advice from the most urgent wait, and lists the others.
func (c *Cluster) callFor(waits []v1alpha1.Wait, action metav1.Condition) {
	c.setCause(action)
	c.act(SeeMessage)
	if c.State == Working {
		c.State = Waiting
	}
	if len(waits) == 0 {
		return
	}
	first := waits[0]
	if first.Since != nil {
		c.Since = &first.Since.Time
	}
	if first.Deadline != nil {
		c.ActBefore = &first.Deadline.Time
	}
	c.Message = waitText(first)
	if first.Action != nil {
		c.act(*first.Action)
	}
	for _, w := range waits[1:] {
		if ptr.Deref(w.ActionRequired, false) {
			c.Also = append(c.Also, strings.TrimSpace(waitText(w)+". "+ptr.Deref(w.Action, "")))
		}
	}
}

// waitText is a wait's message, with the members that it is about.
func waitText(w v1alpha1.Wait) string {
	if len(w.Members) == 0 {
		return w.Message
	}
	return w.Message + " (affects " + strings.Join(w.Members, ", ") + ")"
}

func (c *Cluster) act(advice string) { c.Act, c.Advice = true, advice }

// unwatch reports that the operator has been down since the given time, so the status is stale.
func (c *Cluster) unwatch(k Known, since time.Time) {
	c.Reason, c.Since, c.ActBefore = "", &since, nil
	switch {
	case c.State == Hibernated:
		c.Message = "the operator is not responding, so the cluster cannot be woken"
	case c.Quorum.unknown:
		c.State, c.DownSince = Unknown, nil
		c.Message = "the operator is not responding. The Pods could not be read, so etcd may or may not be serving"
	case c.Quorum.Healthy < c.Quorum.Required || c.Quorum.Voters == 0:
		c.State, c.Message = Down, "the operator is not responding, so no member is started or repaired"
	default:
		c.State = Unwatched
		c.Message = "the operator is not responding. etcd keeps running, but nothing is repaired and certificates " +
			"are not renewed"
	}
	if k.Operator.Renewed.IsZero() {
		c.Message = "the operator has never run here, so the cluster is unmanaged"
		c.act("install the operator. To check the prerequisites: kubectl quorate check")
		return
	}
	c.act("check that the operator is running: kubectl get pods -n " + k.Operator.Namespace)
}

// silentSince reports whether the operator is down, and since when, based on its Lease.
func silentSince(k Known, obj *v1alpha1.EtcdCluster) (time.Time, bool) {
	if k.Operator == nil || !k.Operator.Silent(k.Time) {
		return time.Time{}, false
	}
	if k.Operator.Renewed.IsZero() {
		return obj.CreationTimestamp.Time, true
	}
	return k.Operator.Renewed, true
}

// nextDeadline is the next time at which the operator stops waiting; nil if there is none.
func nextDeadline(waits []v1alpha1.Wait, now time.Time) *time.Time {
	var first *time.Time
	for _, w := range waits {
		if w.Deadline != nil && w.Deadline.After(now) && (first == nil || w.Deadline.Time.Before(*first)) {
			first = &w.Deadline.Time
		}
	}
	return first
}
