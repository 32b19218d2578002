package reasons

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Problem is one occurrence of a Cause: a problem that an administrator may have to fix.
type Problem struct {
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
	// Deadline is when the operator stops waiting and continues; zero if there is no such time.
	Deadline time.Time
	// Vague means that Kubernetes shows only a symptom right now, so an earlier, more exact cause still applies.
	Vague bool
}

// Text says what is wrong.
func (t Problem) Text() string {
	if t.What != "" {
		return t.What
	}
	return strings.Replace(cmp.Or(t.Cause.Message, "%s"), "%s", t.About, 1)
}

// Advice says what to do; empty if the text already does.
func (t Problem) Advice() string {
	if t.Do != "" || t.Cause.OwnAdvice && strings.Contains(t.What, ". ") {
		return t.Do
	}
	return t.Cause.Action
}

// Within returns the same problem with a grace time of at most limit.
func (t Problem) Within(limit time.Duration) Problem {
	t.Cause = t.Cause.after(min(t.Cause.GracePeriod, limit))
	return t
}

// OfWait turns an entry of status.waits back into a problem of one of its members.
func OfWait(w v1alpha1.Wait, member string) Problem {
	t := Problem{Cause: Of(w.Reason).variant("", ptr.Deref(w.Action, "")), What: w.Message, Member: member}
	t.Cause.OwnAdvice = false
	if Due(w) {
		return t.Within(0)
	}
	return t
}

// OfBlocked returns the problem behind something that the operator waits for; nil if no administrator is needed.
func OfBlocked(reason, message string, known *Problem) *Problem {
	switch {
	case known != nil:
		return known
	case Of(reason).NeedsAction:
		return &Problem{Cause: Of(reason), What: message}
	default:
		return nil
	}
}

// Shorten cuts the middle out of a text that is longer than limit bytes, and marks the cut with three dots. It keeps
// more of the end, because Go errors put the cause last and our messages put the advice last.
func Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	head, tail := text[:limit/3], text[len(text)-(limit-limit/3):]
	if i := strings.LastIndexByte(head, ' '); i >= 0 && len(head)-i <= longWord {
		head = head[:i+1]
	}
	if i := strings.IndexByte(tail, ' '); i >= 0 && i < longWord {
		tail = tail[i:]
	}
	return strings.ToValidUTF8(head, "") + "..." + strings.ToValidUTF8(tail, "")
}

// longWord is how many more bytes Shorten drops to avoid cutting a word.
const longWord = 16

// oneLine joins the lines of a text, and removes its final period.
func oneLine(text string) string {
	return strings.TrimRight(strings.Join(strings.Fields(text), " "), ". ")
}
