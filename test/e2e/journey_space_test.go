//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

func TestJourney_FullQuotaReportedAndVolumesGrowOnline(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, fixedQuota("48Mi"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = &v1alpha1.MaintenanceSpec{CompactOnNoSpace: new(false)}
	}))
	c.ready()
	pods := c.podUIDs()
	w := c.write()
	c.await("waiting until the status says what to do", func(obj *v1alpha1.EtcdCluster) string {
		if why := framework.HasCondition(
			obj, v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonAlarm); why != "" {
			// A defragmentation can free enough space to end an alarm, so this may take more than one round.
			c.putUntilNoSpace(100)
			return why
		}
		return framework.Mentions(obj, v1alpha1.ConditionDegraded, "set maintenance.compactOnNoSpace")
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = &v1alpha1.MaintenanceSpec{CompactOnNoSpace: new(true), KeepRevisions: new(int64(2))}
	})
	c.ready()
	c.withoutAlarm()
	w.continues()
	for member, status := range c.statuses() {
		if status.DbSize > 24*mebibyte {
			t.Errorf("the database of %s still has %d bytes, want less than half of the quota", member, status.DbSize)
		}
	}

	c.edit(volumeSize("1200Mi"))
	c.volumesHave("1200Mi")
	c.ready()
	c.event(v1alpha1.ReasonVolumeGrowing)
	if got := c.podUIDs(); fmt.Sprint(got) != fmt.Sprint(pods) {
		c.broken("the Pods are %v, want %v as before: an expansion is online", got, pods)
	}
	w.continues()
	w.nothingLost()
}
