package status

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestStatus_FullVolumeReportedUntilMemberIsStable(t *testing.T) {
	full := &state.Exit{Code: 1, Message: "write wal: no space left on device", At: statetest.Now}
	healthy := func() *statetest.Builder { return statetest.Formed(3).Volumes("2Gi").Database("10Mi", "10Mi", 0, 1, 2) }
	restarted := func(b *statetest.Builder, since time.Duration) *statetest.Builder {
		return b.Member(1, func(m *state.Member) { m.Pod.LastExit, m.Pod.Running, m.Pod.RunningFor = full, true, since })
	}
	reported := func(b *statetest.Builder, before v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
		c := b.Build()
		c.Object.Status = before
		return Of(c, plan.Next(c), nil).Status
	}
	crashed := reported(healthy().Crash(1).Member(1, func(m *state.Member) { m.Pod.LastExit = full }),
		v1alpha1.EtcdClusterStatus{})
	want := meta.FindStatusCondition(crashed.Conditions, v1alpha1.ConditionActionRequired)
	if want.Reason != v1alpha1.ReasonVolumeFull || !strings.Contains(want.Message, "Look for files on PVC") {
		t.Fatalf("ActionRequired is %s: %s", want.Reason, want.Message)
	}
	for name, test := range map[string]struct {
		cluster *statetest.Builder
		stays   bool
	}{
		"etcd is starting again":   {restarted(healthy().Crash(1), time.Second), true},
		"etcd serves for a moment": {restarted(healthy(), 5*time.Second), true},
		"etcd keeps running":       {restarted(healthy(), time.Minute), false},
		"the Pod is a new one":     {healthy(), false},
		"the spec was edited":      {restarted(healthy(), time.Second).With(func(c *state.Cluster) { c.Object.Generation++ }), false},
	} {
		s := reported(test.cluster, crashed)
		for _, kind := range []string{v1alpha1.ConditionActionRequired, v1alpha1.ConditionDegraded} {
			got := meta.FindStatusCondition(s.Conditions, kind)
			if stays := got.Reason == v1alpha1.ReasonVolumeFull && strings.Contains(got.Message, *crashed.Waits[0].Action); stays != test.stays {
				t.Errorf("%s: %s is %s: %s", name, kind, got.Reason, got.Message)
			}
		}
	}
}
