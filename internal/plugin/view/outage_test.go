package view_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestOutage_HasItsOwnTime(t *testing.T) {
	for name, ago := range map[string]struct{ ready, available time.Duration }{
		"a member was down before": {time.Hour, time.Minute},
		"a wake has failed":        {time.Minute, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			k := viewtest.In("quorum-lost")
			s := &k.Clusters[0].Status
			s.Waits[0].Since = new(metav1.NewTime(k.Time.Add(-time.Hour)))
			meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time = k.Time.Add(-ago.ready)
			meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable).LastTransitionTime.Time = k.Time.Add(-ago.available)
			if c := view.Build(*k).Clusters[0]; !c.SinceOutage() || k.Time.Sub(*c.DownSince) != time.Minute {
				t.Errorf("down since %v, want a minute before %v", c.DownSince, k.Time)
			}
		})
	}
}
