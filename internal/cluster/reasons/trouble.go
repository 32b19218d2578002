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

// Trouble is one occurrence of a Cause: a problem that an administrator may have to fix.
type Trouble struct {
	Cause *Cause
	// About is the subject that the text of the cause names, such as an image.
	About string
	// What replaces the text of the cause.
	What string
	// Do replaces the advice of the cause.
	Do string
	// Member is the affected member; empty if the problem affects the whole cluster.
	Member string
	// Since is when the problem began; zero if only the status remembers that.
	Since time.Time
}

// Text says what is wrong.
func (t Trouble) Text() string {
	if t.What != "" {
		return t.What
	}
	return strings.Replace(cmp.Or(t.Cause.Says, "%s"), "%s", t.About, 1)
}

// Advice says what to do; empty if the text already does.
func (t Trouble) Advice() string {
	if t.Do != "" || t.Cause.OwnAdvice && strings.Contains(t.What, ". ") {
		return t.Do
	}
	return t.Cause.Do
}

// wait is the problem as status.waits shows it.
func (t Trouble) wait() v1alpha1.Wait {
	w := v1alpha1.Wait{Reason: t.Cause.Reason, Message: short(t.Text(), maxMessage), Members: withMember(nil, t.Member)}
	if do := t.Advice(); do != "" {
		w.Action = &do
	}
	return w
}

// same reports whether both are about the same trouble, of whichever members.
func same(a, b v1alpha1.Wait) bool {
	return a.Reason == b.Reason && a.Message == b.Message && ptr.Deref(a.Action, "") == ptr.Deref(b.Action, "")
}

// In reports whether the status lists the trouble as one that only a person can end.
func (t Trouble) In(waits []v1alpha1.Wait) bool {
	return slices.ContainsFunc(waits, func(w v1alpha1.Wait) bool { return rank(w) == 1 && same(w, t.wait()) })
}

const (
	// maxWords bounds what Kubernetes says, and maxMessage what is wrong as a whole, both in bytes.
	maxWords   = 250
	maxMessage = 1000
	maxMembers = 16
	maxWaits   = 16
)

// short makes a text one line of at most so many bytes, without the stop at its end.
func short(text string, limit int) string {
	text = strings.TrimRight(strings.Join(strings.Fields(text), " "), ". ")
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "..."
}

// Waits lists what is wrong: first what a person has to end, and each cause once. What the status said before tells
// since when.
func Waits(now time.Time, all []Trouble, before []v1alpha1.Wait) []v1alpha1.Wait {
	var list []v1alpha1.Wait
	for _, t := range all {
		wait := t.wait()
		if i := slices.IndexFunc(list, func(w v1alpha1.Wait) bool { return same(w, wait) }); i >= 0 {
			list[i].Members = withMember(list[i].Members, t.Member)
			continue
		}
		since := began(now, t, before)
		wait.Since = new(metav1.NewTime(since))
		if !now.Before(since.Add(t.Cause.Passes)) {
			wait.ActionRequired = new(true)
		}
		list = append(list, wait)
	}
	slices.SortStableFunc(list, func(a, b v1alpha1.Wait) int { return cmp.Compare(rank(b), rank(a)) })
	return list[:min(len(list), maxWaits)]
}

func rank(w v1alpha1.Wait) int {
	if ptr.Deref(w.ActionRequired, false) {
		return 1
	}
	return 0
}

func withMember(members []string, name string) []string {
	if name == "" || slices.Contains(members, name) || len(members) == maxMembers {
		return members
	}
	return append(members, name)
}

// began is when the trouble began, to the second, as a status stores it.
func began(now time.Time, t Trouble, before []v1alpha1.Wait) time.Time {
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

// ActionRequired is the condition that sums the waits up in a line: the first that a person has to end.
func ActionRequired(waits []v1alpha1.Wait) metav1.Condition {
	cond := metav1.Condition{
		Type: v1alpha1.ConditionActionRequired, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNone,
		Message: "nothing waits for a person",
	}
	if len(waits) == 0 {
		return cond
	}
	due := 0
	for _, w := range waits {
		due += rank(w)
	}
	first := waits[0]
	cond.Message = first.Message + waiting(first.Members)
	if first.Action != nil {
		cond.Message += ". " + *first.Action
	}
	if due == 0 {
		cond.Message = "not yet, since it may pass: " + cond.Message
		return cond
	}
	cond.Status, cond.Reason = metav1.ConditionTrue, first.Reason
	if due > 1 {
		cond.Message += fmt.Sprintf("; %d more in status.waits", due-1)
	}
	return cond
}

func waiting(members []string) string {
	switch len(members) {
	case 0:
		return ""
	case 1:
		return " (" + members[0] + " waits)"
	default:
		return fmt.Sprintf(" (%d members wait)", len(members))
	}
}

// OfBlocked is what a person has to end of something that is waited for; nil when somebody else does.
func OfBlocked(reason, message string, known *Trouble) *Trouble {
	switch {
	case known != nil:
		return known
	case Of(reason).NeedsPerson:
		return &Trouble{Cause: Of(reason), What: message}
	default:
		return nil
	}
}

// OfReady derives status.waits and ActionRequired from the Ready condition of an EtcdArchive, EtcdBackup or EtcdUser.
func OfReady(now time.Time, ready metav1.Condition, before []v1alpha1.Wait) ([]v1alpha1.Wait, metav1.Condition) {
	var all []Trouble
	if cause := Of(ready.Reason); cause.Do != "" && ready.Status != metav1.ConditionTrue {
		all = []Trouble{{Cause: cause, What: ready.Message}}
	}
	waits := Waits(now, all, before)
	return waits, ActionRequired(waits)
}
