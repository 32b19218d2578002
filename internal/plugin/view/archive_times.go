package view

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// setTimes copies the times from the status.
func (a *Archive) setTimes(s v1alpha1.EtcdArchiveStatus) {
	if s.RecoverableFrom != nil {
		a.From = &s.RecoverableFrom.Time
	}
	if s.LastStoredTime != nil {
		a.Until = &s.LastStoredTime.Time
	}
	if s.LastProvenTime != nil {
		a.TestPassed = &s.LastProvenTime.Time
	}
	for _, cond := range s.Conditions {
		failed := cond.Status == metav1.ConditionFalse && cond.Type != v1alpha1.ConditionActionRequired
		at := cond.LastTransitionTime.Time
		if failed && !at.IsZero() && (a.failingSince == nil || at.Before(*a.failingSince)) {
			a.failingSince = &at
		}
	}
	for _, f := range s.Failures {
		if f.Type == v1alpha1.ArchiveRunRestoreTest && f.Time != nil {
			a.TestFailed = &f.Time.Time
		}
	}
}

// times says what can be restored and when that was tested; empty if nothing is known.
func (a Archive) times(now time.Time) string {
	var known []string
	add := func(words string, at *time.Time) {
		if at != nil {
			known = append(known, words+" "+Second(*at, now))
		}
	}
	add("restorable since", a.From)
	add("stored until", a.Until)
	add("last test failed", a.TestFailed)
	if a.TestFailed == nil {
		add("last test passed", a.TestPassed)
	}
	return strings.Join(known, ", ")
}
