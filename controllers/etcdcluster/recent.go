package etcdcluster

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/status"
)

// maxRecent is the number of entries in status.recent.
const maxRecent = 20

// unreportedSteps buffers completed steps until the status is written anyway, so that status.recent causes no extra
// writes.
type unreportedSteps struct {
	list []v1alpha1.Happening
	// since is when the oldest step in list was completed.
	since time.Time
}

func (u *unreportedSteps) add(done []v1alpha1.Happening, now time.Time) {
	if len(done) == 0 {
		return
	}
	if len(u.list) == 0 {
		u.since = now
	}
	u.list = prependRecent(done, u.list)
}

// prependRecent prepends new entries to those of status.recent, up to maxRecent. Only the newest copy of a repeated
// entry is kept, so that a flapping member does not push out everything else.
func prependRecent(news, past []v1alpha1.Happening) []v1alpha1.Happening {
	if len(news) == 0 {
		return past
	}
	list := slices.Clone(news)
	for _, former := range past {
		if !slices.ContainsFunc(news, func(h v1alpha1.Happening) bool {
			return h.Reason == former.Reason && h.Message == former.Message
		}) {
			list = append(list, former)
		}
	}
	return list[:min(len(list), maxRecent)]
}

// recentEntriesForSteps returns the status.recent entries for the steps of one reconcile, newest first, worded like
// their events.
func recentEntriesForSteps(d plan.Decision, o actOutcome, now time.Time) []v1alpha1.Happening {
	var list []v1alpha1.Happening
	if o.done {
		list = append(list, newRecentEntry(now, d.Activity, status.DescribeCompletedStep(d)))
	}
	for _, s := range o.news {
		list = append(list, newRecentEntry(now, eventReasonOf(s), eventNoteOf(s)))
	}
	return list
}

// recentEntriesForConditions returns the status.recent entries for the conditions whose change causes an event, worded
// like that event.
func (r *Reconciler) recentEntriesForConditions(
	before *v1alpha1.EtcdClusterStatus, conditions []metav1.Condition, waits []v1alpha1.Wait, now time.Time,
) []v1alpha1.Happening {
	var list []v1alpha1.Happening
	for _, is := range conditions {
		if conditionEventType(meta.FindStatusCondition(before.Conditions, is.Type), is) != "" {
			list = append(list, newRecentEntry(now, is.Reason, r.conditionEventNote(is, waits)))
		}
	}
	return list
}

func newRecentEntry(at time.Time, reason, message string) v1alpha1.Happening {
	return v1alpha1.Happening{Time: new(metav1.NewTime(at)), Reason: reason, Message: message}
}
