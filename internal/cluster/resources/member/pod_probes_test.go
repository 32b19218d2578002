package member

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Whatever keeps etcd busy would only start again after a restart.
func TestProbes_SpareBusyMember(t *testing.T) {
	const opening = 30 * time.Minute // a large database, from which etcd rebuilds its index
	for name, c := range map[string]*v1alpha1.EtcdCluster{"default": spectest.Cluster(), "everything given": everythingGiven()} {
		t.Run(name, func(t *testing.T) {
			etcd := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{InitialCluster: "list"}).Spec.Containers[0]
			if live := etcd.LivenessProbe; live == nil || live.HTTPGet.Path != "/livez?exclude=serializable_read" {
				t.Errorf("the liveness probe must exist, and not read the database, which a defragmentation locks: %+v", live)
			}
			p := etcd.StartupProbe
			if p == nil {
				t.Fatal("there is no startup probe")
			}
			if allowed := time.Duration(p.PeriodSeconds*p.FailureThreshold) * time.Second; allowed < opening {
				t.Errorf("a start may take %s, want at least %s", allowed, opening)
			}
		})
	}
}
