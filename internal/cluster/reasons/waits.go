package reasons

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// maxMessage, maxMembers and maxWaits keep status.waits within the limits of the CRD.
	maxMessage = 2000
	maxMembers = 16
	maxWaits   = 16
	// maxSummary is the length in bytes that the message of ActionRequired aims for, and minCause is how much of the
	// cause it keeps in any case.
	maxSummary = 600
	minCause   = 250
)

// wait is the problem as status.waits shows it.
func (t Problem) wait() v1alpha1.Wait {
	w := v1alpha1.Wait{
		Reason: t.Cause.Reason, Message: Shorten(oneLine(t.Text()), maxMessage), Members: withMember(nil, t.Member),
	}
	if do := t.Advice(); do != "" {
		w.Action = &do
	}
	if !t.Deadline.IsZero() {
		w.Deadline = new(metav1.NewTime(t.Deadline.Truncate(time.Second)))
	}
	return w
}

// same reports whether both describe the same problem, regardless of the members.
func same(a, b v1alpha1.Wait) bool {
	return a.Reason == b.Reason && a.Message == b.Message && ptr.Deref(a.Action, "") == ptr.Deref(b.Action, "")
}

// Due reports whether the wait requires action now.
func Due(w v1alpha1.Wait) bool { return ptr.Deref(w.ActionRequired, false) }

// In reports whether the status lists the problem as one that requires action.
func (t Problem) In(waits []v1alpha1.Wait) bool {
	return slices.ContainsFunc(waits, func(w v1alpha1.Wait) bool { return Due(w) && same(w, t.wait()) })
}

// Waits lists each problem once, starting with those that require action. The previous list tells when they began.
func Waits(now time.Time, all []Problem, before []v1alpha1.Wait) []v1alpha1.Wait {
	var list []v1alpha1.Wait
	for _, t := range all {
		wait := t.wait()
		if i := slices.IndexFunc(list, func(w v1alpha1.Wait) bool { return same(w, wait) }); i >= 0 {
			list[i].Members = withMember(list[i].Members, t.Member)
			continue
		}
		since := began(now, t, before)
		wait.Since = new(metav1.NewTime(since))
		if !now.Before(since.Add(t.Cause.GracePeriod)) {
			wait.ActionRequired = new(true)
		}
		list = append(list, wait)
	}
	slices.SortStableFunc(list, func(a, b v1alpha1.Wait) int { return cmp.Compare(rank(b), rank(a)) })
	return list[:min(len(list), maxWaits)]
}

// rank puts what has to be done now before what has to be done by a deadline, then standing warnings, then
// the rest.
func rank(w v1alpha1.Wait) int {
	switch {
	case !Due(w):
		return 0
	case Of(w.Reason).Advisory:
		return 1
	case w.Deadline != nil:
		return 2
	default:
		return 3
	}
}

func withMember(members []string, name string) []string {
	if name == "" || slices.Contains(members, name) || len(members) == maxMembers {
		return members
	}
	return append(members, name)
}

// began is when the problem began, truncated to seconds as the status stores it.
func began(now time.Time, t Problem, before []v1alpha1.Wait) time.Time {
	for _, w := range before {
		if w.Reason == t.Cause.Reason && w.Since != nil && (t.Since.IsZero() || w.Since.Time.Before(t.Since)) {
			return w.Since.Time
		}
	}
	if t.Since.IsZero() || t.Since.After(now) {
		return now.Truncate(time.Second)
	}
	return t.Since.Truncate(time.Second)
}

// ActionRequired is the condition that summarizes the waits: it reports the first one.
func ActionRequired(waits []v1alpha1.Wait) metav1.Condition {
	cond := metav1.Condition{
		Type: v1alpha1.ConditionActionRequired, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNone,
		Message: "no action is required",
	}
	if len(waits) == 0 {
		return cond
	}
	cond.Message = Summary(waits, maxSummary)
	if !Due(waits[0]) {
		cond.Message = "not yet, because this may clear by itself: " + cond.Message
		return cond
	}
	cond.Status, cond.Reason = metav1.ConditionTrue, waits[0].Reason
	return cond
}

// Summary describes the first of the waits in about limit bytes. It shortens only the cause, never the advice.
func Summary(waits []v1alpha1.Wait, limit int) string {
	first, head, tail := waits[0], "", affected(waits[0].Members)
	if Due(first) && first.Deadline != nil {
		head = "act before " + first.Deadline.UTC().Format(time.RFC3339) + ": "
	}
	if first.Action != nil {
		tail += ". " + *first.Action
	}
	if more := len(slices.DeleteFunc(slices.Clone(waits[1:]), func(w v1alpha1.Wait) bool { return !Due(w) })); more > 0 {
		tail += fmt.Sprintf("; %d more in status.waits", more)
	}
	if first.Action == nil { // the message contains the advice
		return head + first.Message + tail
	}
	return head + Shorten(first.Message, max(minCause, limit-len(head)-len(tail))) + tail
}

func affected(members []string) string {
	switch len(members) {
	case 0:
		return ""
	case 1:
		return " (affects " + members[0] + ")"
	default:
		return fmt.Sprintf(" (affects %d members)", len(members))
	}
}

// OfReady derives status.waits and ActionRequired from the Ready condition of an EtcdArchive, EtcdBackup or EtcdUser,
// and from any other problems that leave Ready alone.
func OfReady(
	now time.Time, ready metav1.Condition, before []v1alpha1.Wait, others ...Problem,
) ([]v1alpha1.Wait, metav1.Condition) {
	var all []Problem
	if cause := Of(ready.Reason); cause.Action != "" && ready.Status != metav1.ConditionTrue {
		all = []Problem{{Cause: cause, What: ready.Message}}
	}
	waits := Waits(now, append(all, others...), before)
	return waits, ActionRequired(waits)
}
