package history

import (
	"slices"
	"time"
)

// Acknowledgements are the moments at which writes were acknowledged, in order.
func (c Chapter) Acknowledgements() []time.Duration {
	var moments []time.Duration
	for _, call := range c.Calls {
		if call.Acknowledged() {
			moments = append(moments, call.To)
		}
	}
	slices.Sort(moments)
	return moments
}

// Gaps are the times between two acknowledged writes, while clients worked.
func (h *History) Gaps() []Span {
	var gaps []Span
	for _, c := range h.Chapters {
		last := c.From
		for _, moment := range append(c.Acknowledgements(), c.To) {
			gaps, last = append(gaps, h.withoutIdleTime(Span{last, moment})...), moment
		}
	}
	return gaps
}

// withoutIdleTime returns the parts of a span in which clients sent requests.
func (h *History) withoutIdleTime(span Span) []Span {
	var parts []Span
	for _, idle := range h.Idle {
		if idle.Overlaps(span) {
			parts, span.From = append(parts, Span{span.From, idle.From}), idle.To
		}
	}
	return slices.DeleteFunc(append(parts, span), func(part Span) bool { return part.Length() <= 0 })
}

// LongestGap is the longest gap that touches a span.
func (h *History) LongestGap(during Span) time.Duration {
	var longest time.Duration
	for _, gap := range h.Gaps() {
		if gap.Overlaps(during) {
			longest = max(longest, gap.Length())
		}
	}
	return longest
}

// StoppedOnRequest reports whether a span touches a step in which the user wanted no member to run.
func (h *History) StoppedOnRequest(during Span) bool {
	return slices.ContainsFunc(h.Steps, func(s Step) bool { return s.StopsAll && s.Overlaps(during) })
}
