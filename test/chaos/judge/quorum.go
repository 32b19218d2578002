package judge

import (
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// noticeTime is how long a voter must have failed before a stop counts as careless. No operator can know of a failure
// that comes between its last look and its step.
const noticeTime = 5 * time.Second

// longestPause is the most time between two observations on a machine that keeps up. One takes a second while a member
// does not answer.
const longestPause = 2500 * time.Millisecond

// checkQuorum finds serving voters whose Pod was deleted or changed although the majority needed them. It uses neither
// the operator's words nor its arithmetic.
func (v *Verdict) checkQuorum(h *history.History) {
	for i := 1; i < len(h.Looks); i++ {
		now := h.Looks[i]
		recently := history.Span{From: now.At - noticeTime, To: now.At}
		for _, m := range h.Looks[i-1].Voters() {
			if m.Pod == "" || now.Member(m.Name).Pod == m.Pod || h.StoppedOnRequest(recently) || hit(h, m, recently) {
				continue
			}
			served := servedSince(h.Looks[:i+1], recently.From)
			left := slices.DeleteFunc(now.Voters(), func(o history.Member) bool { return o.ID == m.ID || !served[o.ID] })
			if served[m.ID] && len(left) <= len(now.Voters())/2 {
				report := v.find
				if hasGap(h.Looks[:i+1], recently.From) {
					report = v.suspect
				}
				report(Quorum, now.At, "%s was stopped, which left %d of %d voters", m.Name, len(left), len(now.Voters()))
			}
		}
	}
}

// hit reports whether a fault hit the member, so that the fault may have taken its Pod.
func hit(h *history.History, m history.Member, during history.Span) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Overlaps(during) && slices.Contains(f.Members, m.Name)
	})
}

// hasGap reports whether observations are missing since that time, so that a member may have served unnoticed.
func hasGap(looks []history.Look, since time.Duration) bool {
	for i := len(looks) - 1; i > 0 && looks[i].At >= since; i-- {
		if looks[i].At-looks[i-1].At > longestPause {
			return true
		}
	}
	return false
}

func servedSince(looks []history.Look, since time.Duration) map[uint64]bool {
	served := map[uint64]bool{}
	for i := len(looks) - 1; i >= 0 && looks[i].At >= since; i-- {
		for _, m := range looks[i].Serving() {
			served[m.ID] = true
		}
	}
	return served
}
