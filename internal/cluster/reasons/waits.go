package reasons

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// maxMessage, maxSubject, maxMembers and maxWaits keep status.waits within the limits of the CRD.
	maxMessage = 2000
	maxSubject = 1024
	maxMembers = 16
	maxWaits   = 16
	// maxSummary is the length in bytes that the message of ActionRequired aims for, and minCause is how much of the
	// cause it keeps in any case.
	maxSummary = 600
	minCause   = 250
)

// wait is the problem as status.waits shows it.
func (p Problem) wait() v1alpha1.Wait {
	w := v1alpha1.Wait{
		Reason: p.Cause.Reason, Message: Shorten(oneLine(Join(p.Message, p.Next)), maxMessage),
		Members: withMember(nil, p.Member),
	}
	if p.Subject != "" && len(p.Subject) <= maxSubject {
		w.Subject = &p.Subject
	}
	if do := p.Advice(); do != NoAction {
		w.Action = &do.text
	}
	if !p.Deadline.IsZero() {
		w.Deadline = new(metav1.NewTime(p.Deadline.Truncate(time.Second)))
	}
	return w
}

// OfWait turns an entry of status.waits back into a warning.
func OfWait(w v1alpha1.Wait) Problem {
	p := Of(w.Reason).variant("", NoAction).With(w.Message).About(ptr.Deref(w.Subject, "")).
		Do(Action{ptr.Deref(w.Action, "")})
	if Due(w) {
		return p.Within(0)
	}
	return p
}

// MayBeAbout reports whether the problem has this subject, or has none, as in a status up to format 4.
func (p Problem) MayBeAbout(subject string) bool { return p.Subject == subject || p.Subject == "" }

// same reports whether both describe the same problem, regardless of the members.
func same(a, b v1alpha1.Wait) bool {
	return a.Reason == b.Reason && a.Message == b.Message && ptr.Deref(a.Action, "") == ptr.Deref(b.Action, "")
}

// Due reports whether the wait requires action now.
func Due(w v1alpha1.Wait) bool { return ptr.Deref(w.ActionRequired, false) }

// IsNotice reports whether the wait is a warning that will never require action.
func IsNotice(w v1alpha1.Wait) bool { return !Due(w) && LevelOf(w) == LevelNotice }

// HoldsUp reports whether the wait keeps the operator from finishing a change. One with a deadline does not.
func HoldsUp(w v1alpha1.Wait) bool {
	return Due(w) && w.Deadline == nil && LevelOf(w).Effects().ExplainsStall
}

// In reports whether the status lists the problem as one that requires action.
func (p Problem) In(waits []v1alpha1.Wait) bool {
	return p.Cause != nil &&
		slices.ContainsFunc(waits, func(w v1alpha1.Wait) bool { return Due(w) && same(w, p.wait()) })
}

// Waits lists each problem that has a cause once, starting with those that require action. The previous list shows when
// they began.
func Waits(now time.Time, all []Problem, before []v1alpha1.Wait) []v1alpha1.Wait {
	var list []v1alpha1.Wait
	for _, p := range all {
		if p.Cause == nil {
			continue
		}
		wait := p.wait()
		if i := slices.IndexFunc(list, func(w v1alpha1.Wait) bool { return same(w, wait) }); i >= 0 {
			list[i].Members = withMember(list[i].Members, p.Member)
			continue
		}
		since := began(now, p, before)
		wait.Since = new(metav1.NewTime(since))
		if p.Cause.Level.Effects().MayRequireAction && !now.Before(since.Add(p.Cause.GracePeriod)) {
			wait.ActionRequired = new(true)
		}
		list = append(list, wait)
	}
	slices.SortStableFunc(list, func(a, b v1alpha1.Wait) int { return cmp.Compare(rank(b), rank(a)) })
	return list[:min(len(list), maxWaits)]
}

// rank puts what has to be done now before what has to be done by a deadline, then advisory warnings, then what may
// still clear by itself, and notices last.
func rank(w v1alpha1.Wait) int {
	switch {
	case IsNotice(w):
		return -1
	case !Due(w):
		return 0
	case !LevelOf(w).Effects().Urgent:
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
func began(now time.Time, p Problem, before []v1alpha1.Wait) time.Time {
	for _, w := range before {
		if w.Reason == p.Cause.Reason && w.Since != nil && (p.Since.IsZero() || w.Since.Time.Before(p.Since)) {
			return w.Since.Time
		}
	}
	if p.Since.IsZero() || p.Since.After(now) {
		return now.Truncate(time.Second)
	}
	return p.Since.Truncate(time.Second)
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
	if IsNotice(waits[0]) { // and so are all the others
		cond.Message += ", but see status.waits: " + joinReasons(waits)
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

func joinReasons(waits []v1alpha1.Wait) string {
	var words []string
	for _, w := range waits {
		words = append(words, w.Reason)
	}
	return strings.Join(slices.Compact(words), ", ")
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

// OfReady returns the problem behind the Ready condition of an EtcdArchive, EtcdBackup or EtcdUser. It has a cause only
// if the condition is not True, and its reason has a runbook.
func OfReady(ready metav1.Condition) Problem {
	p := Problem{Level: LevelBlocker, Reason: ready.Reason, Message: ready.Message}
	if cause := Of(ready.Reason); cause.Runbook != "" && ready.Status != metav1.ConditionTrue {
		p.Cause = cause
	}
	return p
}

// RefusesPod reports whether the wait is about a request that admission refuses, and might accept for a different Pod.
func RefusesPod(w v1alpha1.Wait) bool {
	causes := []*Cause{QuotaExceeded, QuotaNeedsResources, LimitExceeded, PolicyViolated, ObjectNotFound}
	return len(w.Members) == 0 && slices.ContainsFunc(causes, func(c *Cause) bool { return c.Reason == w.Reason })
}
