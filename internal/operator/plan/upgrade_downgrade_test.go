package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// told makes all members report a downgrade to the target minor, and this storage version.
func told(target, storage string) func(*state.Cluster) {
	return func(c *state.Cluster) {
		for i := range c.Members {
			p := &c.Members[i].Probe
			p.DowngradeTarget, p.StorageVersion = target, storage+".0"
		}
	}
}

func established(version string) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Latch.Version = version }
}

func TestUpgrade_Downgrade(t *testing.T) {
	// at37 is a cluster that completed its upgrade and is wanted at 3.6 again.
	at37 := func() *statetest.Builder {
		return statetest.Formed(3).RunVersion("3.7.3", 0, 1, 2).Spec(version("3.6.16")).PDB(3).With(established("3.7.3")).
			ClusterVersion("3.7").With(told("", "3.7"))
	}
	enabled := func() *statetest.Builder { return at37().ClusterVersion("3.6").With(told("3.6", "3.6")) }
	enable, cancel := steps.EnableDowngrade{Target: "3.6"}, steps.CancelDowngrade{Target: "3.6"}
	scenarios{
		"is enabled first": {
			cluster: at37(), step: enable, blocked: []string{"Downgrading: 3.6.16 | 3.7"},
		},
		"waits for the cluster version": {
			cluster: at37().With(told("3.6", "3.7")),
			blocked: []string{"Downgrading: 3.6.16 | 3.7"},
		},
		"waits for every member's data": {
			cluster: enabled().Member(1, func(m *state.Member) { m.Probe.StorageVersion = "3.7.0" }),
			blocked: []string{"Downgrading: 3.6.16 | demo-1"},
		},
		"then changes one member after the other": {
			cluster: enabled(), step: patched(at37(), 2, "3.6.16"),
			blocked: []string{"Downgrading of demo-2: 3.6.16 | 3.7.3 | demo-0, demo-1"},
		},
		"the leader last": {
			cluster: enabled().RunVersion("3.6.16", 1, 2), blocked: []string{"Downgrading of demo-0: 3.6.16 | 3.7.3"},
			step: steps.MoveLeader{From: "demo-0", To: "demo-1", FromID: at37().ID(0), ToID: at37().ID(1)},
		},
		"is over when all have it": {cluster: enabled().RunVersion("3.6.16", 0, 1, 2).With(established("3.6.16"))},
		"is not enabled while a member is unhealthy": {
			cluster: at37().Crash(1), blocked: []string{"StartingMember: demo-1",
				"Downgrading: 3.6.16 | demo-1 | CrashLoopBackOff"},
		},
		"nor to a release that is too old": {
			cluster: at37().Spec(version("3.6.13")),
			blocked: []string{"VersionRefused about 3.6.13: 3.6.14"},
		},
		"is cancelled by an edit back": {
			cluster: enabled().Spec(version("3.7.3")), step: cancel,
			blocked: []string{"Downgrading: 3.6"},
		},
		"is cancelled before a member is added": {
			cluster: enabled().Replicas(5), step: cancel,
			blocked: []string{"Downgrading: 3.6 | 5 | 3", "Downgrading of demo-2: 3.6.16 | 3.7.3 | demo-0, demo-1"},
		},
		"is canceled as long as a single member reports it": {
			cluster: at37().Replicas(5).ClusterVersion("3.6").Member(2, func(m *state.Member) { m.Probe.DowngradeTarget = "3.6" }),
			step:    cancel, blocked: []string{"Downgrading: 3.6 | 5 | 3", "Downgrading: 3.6.16 | demo-0, demo-1, demo-2"},
		},
		"is not canceled again for a partitioned member, which would never learn of it": {
			cluster: at37().Spec(version("3.7.3")).Member(2, func(m *state.Member) {
				m.Probe.DowngradeTarget, m.Probe.Leader = "3.6", 0
			}), blocked: []string{"StartingMember: demo-2"},
		},
		"is canceled for a member that follows the leader, even an unhealthy one": {
			cluster: at37().Replicas(5).ClusterVersion("3.6").Member(2, func(m *state.Member) {
				m.Probe.DowngradeTarget, m.Probe.Errors = "3.6", []string{"etcdserver: its data is corrupt"}
			}), step: cancel, blocked: []string{
				"Downgrading: 3.6 | 5 | 3", "StartingMember: demo-2", "Downgrading: 3.6.16 | demo-0, demo-1, demo-2",
				"ScalingUp: 5 | 3",
			},
		},
		"is cancelled before a lost member is replaced": {
			cluster: enabled().NoPod(2).NoVolume(2), step: cancel, blocked: []string{
				"Downgrading: 3.6 | demo-2", "ReplacingMember of demo-2",
				"Downgrading of demo-1: 3.6.16 | 3.7.3 | demo-0",
			},
		},
		"continues without being enabled once a member runs the older minor": {
			cluster: at37().RunVersion("3.6.16", 2).ClusterVersion("3.6").With(told("", "3.6")),
			step:    patched(at37(), 1, "3.6.16"), blocked: []string{"Downgrading of demo-1: 3.6.16 | 3.7.3 | demo-0"},
		},
		"restarts a member without a Pod with its previous version": {
			cluster: enabled().NoPod(2), step: start(with(resumed(3, 2), "3.7.3")),
			blocked: []string{
				"Downgrading of demo-1: 3.6.16 | 3.7.3 | demo-2", "Downgrading of demo-1: 3.6.16 | 3.7.3 | demo-0",
			},
		},
	}.run(t)
}

func with(l steps.Launch, v string) steps.Launch {
	l.Incarnation.Version = v
	return l
}

func TestUpgrade_UpgradeTo37_SnapshotsLogsOf35(t *testing.T) {
	// old is a cluster whose logs may hold what 3.5 wrote.
	old := func() *statetest.Builder {
		return statetest.Formed(3).ClusterVersion("3.6").Spec(version("3.7.3")).PDB(3).With(told("", "3.6")).
			With(func(c *state.Cluster) { c.Latch.LogSince = "3.5" })
	}
	ids := func(slots ...int) []uint64 {
		var list []uint64
		for _, slot := range slots {
			list = append(list, old().ID(slot))
		}
		return list
	}
	saved := func(slots ...int) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Latch.Snapshots = ids(slots...) }
	}
	begun := func(c *state.Cluster) { c.Latch.Saving = true }
	scenarios{
		"a downgrade is enabled to force snapshots": {
			cluster: old(), step: steps.EnableDowngrade{Target: "3.5", Save: true}, blocked: []string{"Upgrading: 3.7.3 | demo-0"},
		},
		"also if the origin of the logs is unknown": {
			cluster: old().With(func(c *state.Cluster) { c.Latch.LogSince = "" }), step: steps.EnableDowngrade{Target: "3.5", Save: true},
			blocked: []string{"Upgrading: 3.7.3 | demo-0"},
		},
		"waits until all have converted their data": {
			cluster: old().With(begun).With(told("3.5", "3.5")).Member(1, func(m *state.Member) { m.Probe.StorageVersion = "3.6.0" }),
			blocked: []string{"Upgrading: 3.7.3 | 3.5", "Upgrading: 3.7.3 | 3.5"}, absent: []steps.Step{steps.RecordSnapshots{}},
		},
		"the snapshots are recorded": {
			cluster: old().ClusterVersion("3.5").With(begun).With(told("3.5", "3.5")),
			ensures: []steps.Step{steps.RecordSnapshots{Members: ids(0, 1, 2)}},
			blocked: []string{"Upgrading: 3.7.3 | 3.5", "Upgrading: 3.7.3 | 3.5"},
		},
		"a real downgrade to 3.5 does not count: members may have run it": {
			cluster: old().ClusterVersion("3.5").With(told("3.5", "3.5")), absent: []steps.Step{steps.RecordSnapshots{}},
			step: steps.CancelDowngrade{Target: "3.5"}, blocked: []string{"Downgrading: 3.5", "Upgrading: 3.7.3 | 3.5"},
		},
		"the record is cleared before a member runs 3.5 after all": {
			cluster: old().ClusterVersion("3.5").With(begun).With(told("3.5", "3.5")).Spec(version("3.5.35")),
			ensures: []steps.Step{steps.RecordSnapshots{}},
			blocked: []string{"Downgrading: 3.5.35"},
		},
		"the record is cleared even if all had saved snapshots": {
			cluster: old().ClusterVersion("3.5").With(saved(0, 1, 2)).With(told("3.5", "3.5")).Spec(version("3.5.35")),
			ensures: []steps.Step{steps.RecordSnapshots{}},
			blocked: []string{"Downgrading: 3.5.35"},
		},
		"the downgrade is canceled once the snapshots are recorded": {
			cluster: old().ClusterVersion("3.5").With(told("3.5", "3.5")).With(saved(0, 1, 2)),
			step:    steps.CancelDowngrade{Target: "3.5"}, blocked: []string{"Downgrading: 3.5", "Upgrading: 3.7.3 | 3.5"},
		},
		"waits until the cluster version has risen again": {
			cluster: old().ClusterVersion("3.5").With(saved(0, 1, 2)),
			blocked: []string{"Upgrading: 3.7.3 | 3.5"},
		},
		"then the upgrade begins": {
			cluster: old().With(saved(0, 1, 2)), step: patched(old(), 2, "3.7.3"),
			blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0, demo-1"},
		},
		"a member that joined later needs one of its own": {
			cluster: old().With(saved(0, 2)), step: steps.EnableDowngrade{Target: "3.5", Save: true},
			blocked: []string{"Upgrading: 3.7.3 | demo-1"},
		},
		"upgraded members are reverted first if a later member needs a snapshot": {
			cluster: old().RunVersion("3.7.3", 2).With(saved(0, 2)), step: patched(old(), 2, "3.6.16"),
			blocked: []string{"Upgrading: 3.7.3 | demo-1", "Downgrading of demo-2: 3.6.16 | 3.7.3"},
		},
		"nothing is reverted once all have saved snapshots": {
			cluster: old().RunVersion("3.7.3", 2).With(saved(0, 1, 2)), step: patched(old(), 1, "3.7.3"),
			blocked: []string{"Upgrading of demo-1: 3.7.3 | 3.6.16 | demo-0"},
		},
		"a cluster that never ran 3.5 needs none": {
			cluster: old().With(func(c *state.Cluster) { c.Latch.LogSince = "3.6" }), step: patched(old(), 2, "3.7.3"),
			blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0, demo-1"},
		},
		"not while a member is unhealthy": {
			cluster: old().Crash(1), blocked: []string{"StartingMember: demo-1",
				"Upgrading: 3.7.3 | demo-1 | CrashLoopBackOff"},
		},
	}.run(t)
}

// Waiting for etcd is distinguished from waiting for the user.
func TestUpgrade_Decision_AwaitsEtcd(t *testing.T) {
	at := func(runs, wanted, cluster string) *statetest.Builder {
		return statetest.Formed(3).RunVersion(runs, 0, 1, 2).Spec(version(wanted)).With(established(runs)).
			ClusterVersion(cluster).With(told("", cluster))
	}
	for name, tt := range map[string]struct {
		cluster *statetest.Builder
		want    bool
	}{
		"nothing at rest":                     {statetest.Formed(3), false},
		"a cluster version that is lowered":   {at("3.7.3", "3.6.16", "3.7").With(told("3.6", "3.7")), true},
		"data that is converted":              {at("3.7.3", "3.6.16", "3.6").With(told("3.6", "3.7")), true},
		"a skipped minor is left to the user": {at("3.7.3", "3.5.35", "3.7"), false},
	} {
		t.Run(name, func(t *testing.T) {
			if d := plan.Next(tt.cluster.Build()); d.AwaitsEtcd != tt.want {
				t.Errorf("awaits etcd: %v, want %v: %v", d.AwaitsEtcd, tt.want, d.Problems.Blockers())
			}
		})
	}
}
