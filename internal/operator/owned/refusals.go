package owned

import (
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// longestRefusalPause limits the time between two attempts to set a refused field. No event signals that Kubernetes
// was upgraded, or that a policy has changed.
const longestRefusalPause = time.Hour

// refusal is the last failed attempt to set a field that the owner works without.
type refusal struct {
	notice reasons.Problem
	at     time.Time
	pause  time.Duration
	// wanted is the time of the last reconcile that wanted to set the field. Only that one reports the notice.
	wanted time.Time
}

// Refused records that an attempt to set a field of the owner's spec has failed. The next attempt is due after the
// pause, or after twice the previous pause if that is longer.
func (r *Reconciler) Refused(field string, notice reasons.Problem, pause time.Duration) {
	if r.refusals == nil {
		r.refusals = map[string]refusal{}
	}
	pause = min(max(pause, 2*r.refusals[field].pause), longestRefusalPause)
	r.refusals[field] = refusal{notice: notice, at: r.now, pause: pause, wanted: r.now}
}

// Accepted forgets the field's refusals.
func (r *Reconciler) Accepted(field string) { delete(r.refusals, field) }

// Wants records that this reconcile wants to set the field. It reports whether the last attempt was refused, and
// whether another one is due.
func (r *Reconciler) Wants(field string) (refused, due bool) {
	last, refused := r.refusals[field]
	if refused {
		last.wanted = r.now
		r.refusals[field] = last
	}
	return refused, !r.now.Before(last.at.Add(last.pause))
}

func (r *Reconciler) refusalNotices() (notices reasons.Problems) {
	for _, field := range slices.Sorted(maps.Keys(r.refusals)) {
		if last := r.refusals[field]; last.wanted.Equal(r.now) {
			notices = append(notices, last.notice.About(field))
		}
	}
	return notices
}
