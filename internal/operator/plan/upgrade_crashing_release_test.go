package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestUpgrade_Version_RevertsCrashingRelease(t *testing.T) {
	// crashing is a single member that was given a release that crashes, in a cluster that had settled on another.
	crashing := func(release, settled string) *statetest.Builder {
		return statetest.Formed(1).Replicas(1).RunVersion(release, 0).With(established(settled)).Crash(0).Unlisted().
			Member(0, func(m *state.Member) { m.Pod.Restarts = 3 })
	}
	remade := steps.DeletePod{
		Name: "demo-0", UID: podUID(0), Why: "it is not running, and the spec has changed",
	}
	scenarios{
		"when a downgrade to it is no longer wanted": {
			cluster: crashing("3.5.99", "3.6.16"), step: remade,
			blocked: []string{"QuorumLost", "StartingMember: demo-0 | CrashLoopBackOff"},
		},
		"the member restarts with the version that the cluster had settled on": {
			cluster: crashing("3.5.99", "3.6.16").NoPod(0), step: start(resumed(1, 0)), blocked: []string{"QuorumLost"},
		},
		"also when the spec wants another minor, which is applied afterward": {
			cluster: crashing("3.6.99", "3.6.16").Spec(version("3.5.35")).NoPod(0), step: start(resumed(1, 0)),
			blocked: []string{"QuorumLost"},
		},
		"not to a minor that may not read the logs: the user gets advice": {
			cluster: crashing("3.6.99", "3.7.3").Spec(version("3.7.3")).With(func(c *state.Cluster) { c.Latch.LogSince = "3.5" }),
			blocked: []string{
				"QuorumLost", "StartingMember: demo-0 | CrashLoopBackOff",
				"VersionRefused with action: demo-0 | 3.6.99 | 3.7.3 | spec.version | 3.6",
			},
		},
		"in place for an ephemeral member, even if other fields were edited": {
			cluster: statetest.Ephemeral(1).Replicas(1).RunVersion("3.6.99", 0).Crash(0).Unlisted().With(established("3.7.3")).
				Spec(version("3.7.3")).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(5000))}
			}),
			step:    patched(statetest.Ephemeral(1), 0, "3.7.3"),
			blocked: []string{"QuorumLost", "StartingMember: demo-0 | CrashLoopBackOff"},
		},
		"not to such a minor while the others serve, either": {
			cluster: statetest.Formed(3).RunVersion("3.6.99", 2).RunVersion("3.7.3", 0, 1).Spec(version("3.7.3")).Crash(2).
				ClusterVersion("3.6").With(established("3.6.99")).With(func(c *state.Cluster) { c.Latch.LogSince = "3.5" }).
				Member(2, func(m *state.Member) { m.Pod.Restarts = 3 }),
			blocked: []string{
				"StartingMember: demo-2 | CrashLoopBackOff",
				"VersionRefused with action: demo-2 | 3.6.99 | 3.7.3 | spec.version | 3.6",
				"Upgrading: 3.7.3 | demo-2", "Downgrading of demo-1: 3.6.99 | 3.7.3 | demo-2",
				"Downgrading of demo-1: 3.6.99 | 3.7.3 | demo-0",
			},
		},
	}.run(t)
}
