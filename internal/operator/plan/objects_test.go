package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func reclaim(p v1alpha1.ReclaimPolicy) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.ReclaimPolicy = new(p) }
}

func TestObjects_Services(t *testing.T) {
	scenarios{
		"only the peer Service before the first quorum: an empty restart would lose client writes": {
			cluster: statetest.Bootstrap(3).Launch(0, 1, 2).Run(0, 1, 2).Serving(), blocked: []string{"Bootstrapping: demo-0"},
			ensures: []steps.Step{steps.ApplyServices{}, steps.ApplyMetadata{}},
		},
		"then one for all and one for each voter": {
			cluster: statetest.Formed(3), ensures: []steps.Step{steps.ApplyServices{Clients: true, Slots: []int{0, 1, 2},
				Prune: true}},
		},
		"a learner gets none": {
			cluster: statetest.Formed(3).Replicas(5).Learner(3).Launch(3), blocked: []string{"ScalingUp: demo-3"},
			ensures: []steps.Step{steps.ApplyServices{Clients: true, Slots: []int{0, 1, 2}}},
		},
		"the member that is being removed keeps its own until etcd no longer lists it": {
			cluster: statetest.Formed(3).Replicas(1).Retire(2).PDB(3).Leader(2), step: moveLeader(statetest.Formed(3), 2, 0),
			ensures: []steps.Step{steps.ApplyServices{Clients: true, Slots: []int{0, 1, 2}, Prune: true}},
		},
		"none is taken away while etcd's list is not known": {
			cluster: statetest.Ephemeral(3).NoPod(1).Crash(2).Unlisted(),
			blocked: []string{"QuorumLost: CrashLoopBackOff", "StartingMember: demo-0"},
			ensures: []steps.Step{steps.ApplyServices{Clients: true, Slots: []int{0, 2}}},
		},
	}.run(t)
}

func TestObjects_Owners(t *testing.T) {
	scenarios{
		"the data has no owner with reclaimPolicy Retain": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Volume.Owner = statetest.UID }),
			ensures: []steps.Step{steps.ApplyOwners{Owned: false}},
			blocked: []string{"Waiting: reclaimPolicy | Retain"},
		},
		"the latch has no owner with Retain": {
			cluster: statetest.Formed(3).With(func(c *state.Cluster) { c.Latch.Owner = statetest.UID }),
			ensures: []steps.Step{steps.ApplyOwners{Owned: false}},
			blocked: []string{"Waiting: reclaimPolicy | Retain"},
		},
		"retained volumes are protected from pruning by other tools": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Volume.Prunable = true }),
			ensures: []steps.Step{steps.ApplyOwners{Owned: false}},
		},
		"the cluster owns them with Delete": {
			cluster: statetest.Formed(3).Spec(reclaim(v1alpha1.ReclaimDelete)),
			ensures: []steps.Step{steps.ApplyOwners{Owned: true}},
		},
		"retired volumes as well": {
			cluster: statetest.Formed(3).Spec(reclaim(v1alpha1.ReclaimDelete)).LeftoverVolume(3, true).
				With(func(c *state.Cluster) {
					c.Latch.Owner = statetest.UID
					for _, m := range c.Members {
						m.Volume.Owner = statetest.UID
					}
				}),
			ensures: []steps.Step{steps.ApplyOwners{Owned: true}},
			step:    steps.DeleteVolume{Name: "demo-3-00000000000000f3", UID: "uid-volume-f3"},
		},
	}.run(t)
}

func TestObjects_Placement(t *testing.T) {
	place := func(pv, node string) steps.Step {
		return steps.RecordPlacement{Volume: volume(statetest.Formed(3), 1), PersistentVolume: pv, Node: node}
	}
	pv := statetest.Formed(3).Build().Members[1].Volume.PersistentVolume
	scenarios{
		"is recorded when the volume is bound and the Pod has a node": {
			cluster: statetest.Formed(3).Member(1,
				func(m *state.Member) { m.Volume.RecordedPersistentVolume, m.Volume.Node = "", "" }),
			ensures: []steps.Step{place(pv, "node-1")},
		},
		"follows the Pod to another node": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Node = "node-9" }),
			ensures: []steps.Step{place(pv, "node-9")},
		},
		"gets the disk's handle, which earlier releases did not record": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Volume.Handle = "vol-1" }),
			ensures: []steps.Step{steps.RecordPlacement{
				Volume: volume(statetest.Formed(3), 1), PersistentVolume: pv, Handle: "vol-1", Node: "node-1",
			}},
		},
		"is not recorded before the PVC is bound": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) {
				m.Volume.RecordedPersistentVolume, m.Volume.PersistentVolume, m.Volume.Node = "", "", ""
			}),
			absent: []steps.Step{steps.RecordPlacement{}},
		},
		"is not recorded for data that is not the member's": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) {
				m.Volume.PersistentVolume, m.Volume.Node = "pv-velero", ""
			}).Spec(repairedManually),
			blocked: []string{"VolumeRebound about demo-1 with action", "StartingMember: demo-1"},
			absent:  []steps.Step{steps.RecordPlacement{}},
		},
	}.run(t)
}

func TestObjects_Seal(t *testing.T) {
	unsealed := func() *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Sealed, m.Volume.Started = false, false })
	}
	scenarios{
		"a member that is listed as started and answers is sealed": {
			cluster: unsealed(), ensures: []steps.Step{sealOf(statetest.Formed(3), 3, 1)},
			blocked: []string{"StartingMember: demo-1"},
		},
		"and again when only its volume records it": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Sealed = false }),
			ensures: []steps.Step{sealOf(statetest.Formed(3), 3, 1)}, blocked: []string{"StartingMember: demo-1"},
		},
		"not before etcd lists its client URLs: a sealed member that never ran would never start": {
			cluster: unsealed().Member(1, func(m *state.Member) { m.Started = false }), absent: []steps.Step{steps.Seal{}},
			blocked: []string{"StartingMember: demo-1"},
		},
		"not when it does not answer: what runs there is unknown": {
			cluster: unsealed().Crash(1), absent: []steps.Step{steps.Seal{}}, blocked: []string{"StartingMember: demo-1"},
		},
		"not when it answers as another member": {
			cluster: unsealed().Member(1, func(m *state.Member) { m.Probe.MemberID = 0xbad }), absent: []steps.Step{steps.Seal{}},
			blocked: []string{"StartingMember: demo-1 | bad"},
		},
		"not when its Pod is being deleted": {
			cluster: unsealed().Terminate(1), absent: []steps.Step{steps.Seal{}},
			blocked: []string{"StartingMember: demo-1"},
		},
	}.run(t)
}

func TestObjects_VersionOfPods(t *testing.T) {
	to := func(v string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Version = new(v) }
	}
	scenarios{
		"a Pod that is created again gets another patch of its minor": {
			cluster: statetest.Formed(3).NoPod(1).Spec(to("3.6.20")), step: start(with(resumed(3, 1), "3.6.20")),
			blocked: []string{
				"RollingOut of demo-2: 3.6.20 | 3.6.16 | demo-1", "RollingOut of demo-2: 3.6.20 | 3.6.16 | demo-0",
			},
		},
		"also a lower one": {
			cluster: statetest.Formed(3).NoPod(1).Spec(to("3.6.14")), step: start(with(resumed(3, 1), "3.6.14")),
			blocked: []string{
				"RollingOut of demo-2: 3.6.14 | 3.6.16 | demo-1", "RollingOut of demo-2: 3.6.14 | 3.6.16 | demo-0",
			},
		},
		"but never another minor": {
			cluster: statetest.Formed(3).NoPod(1).ClusterVersion("3.6").Spec(to("3.7.3")), step: start(resumed(3, 1)),
			blocked: []string{"Upgrading: 3.7.3 | demo-1"},
		},
		"nor does a learner": {
			cluster: statetest.Formed(3).Replicas(5).Learner(3).ClusterVersion("3.6").Spec(to("3.7.3")), step: start(joining(3, 3, 0, 1, 2, 3)),
			blocked: []string{"ScalingUp: demo-3", "Upgrading: 3.7.3 | demo-3"},
		},
		"a crashed Pod is not recreated for another minor": {
			cluster: statetest.Formed(3).Crash(1).ClusterVersion("3.6").Spec(to("3.7.3")),
			blocked: []string{"StartingMember: demo-1", "Upgrading: 3.7.3 | demo-1"},
		},
		"a version that was chosen once is kept when the operator's default moves on": {
			cluster: statetest.Formed(3).NoPod(1).With(func(c *state.Cluster) { c.DefaultVersion = "3.7.3" }),
			step:    start(resumed(3, 1)),
		},
		"a joiner gets the lowest minor that a member runs": {
			cluster: statetest.Formed(3).Replicas(5).Learner(3).ClusterVersion("3.6").Spec(to("3.7.3")).RunVersion("3.7.3", 0),
			step:    start(joining(3, 3, 0, 1, 2, 3)),
			blocked: []string{"ScalingUp: demo-3", "Upgrading: 3.7.3 | demo-3"},
		},
	}.run(t)
}

// The PDB never lets evictions break the majority, and allows them again after the operator's own steps.
func TestObjects_Drain_PDB(t *testing.T) {
	joining := func(since time.Duration) *statetest.Builder {
		return statetest.Formed(1).Replicas(3).Learner(1).Launch(1).Run(1).Seal(1).
			Member(1, func(m *state.Member) {
				m.Pod.RunningFor = since
				m.Probe.Applied = 0
				m.Volume.Started = false
				m.Pod.Sealed = false
			})
	}
	returning := func(since time.Duration) *statetest.Builder { // the first of three that restart with another release
		return statetest.Formed(3).Spec(version("3.6.17")).RunVersion("3.6.17", 1).
			Member(1, func(m *state.Member) { m.Pod.Ready, m.Pod.RunningFor = false, since })
	}
	tests := map[string]struct {
		cluster *statetest.Builder
		want    int
	}{
		"three at rest spare one":                   {statetest.Formed(3), 2},
		"a member that was evicted changes nothing": {statetest.Formed(3).NoPod(1), 2},
		"while three grow, a learner that takes its time does not count": {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).
			Run(3).Member(3, func(m *state.Member) { m.Pod.RunningFor = time.Minute }), 2},
		"a learner that keeps crashing does not count": {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).
			Run(3).Member(3, func(m *state.Member) { m.Pod.Restarts, m.Pod.LastExit = 1, &state.Exit{Code: 1} }), 2},
		"a learner that just started counts, because it is about to vote":       {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3), 3},
		"a single member may be evicted":                                        {statetest.Formed(1).Replicas(1), 0},
		"a single member is protected while a learner syncs from it":            {joining(time.Minute), 1},
		"a single member is not protected for a learner that makes no progress": {joining(11 * time.Minute), 0},
		"a removal that waits for another Pod to terminate is not announced": {statetest.Formed(5).Replicas(3).Terminate(1).Retire(4).
			Member(4, func(m *state.Member) { m.Pod.Ready, m.Probe = false, state.Probe{} }), 3},
		"a removal that quorum forbids is not announced":                {statetest.Formed(5).Replicas(3).Unreachable(1, 2, 3).Retire(4), 3},
		"a restart is announced until the Pod has terminated":           {statetest.Formed(3).Terminate(1).PDB(3), 3},
		"an eviction is not announced as a restart":                     {statetest.Formed(3).Terminate(1).PDB(2), 2},
		"a Pod terminating on a NotReady node does not keep it raised":  {statetest.Formed(3).Terminate(1).PDB(3).With(func(c *state.Cluster) { c.Nodes["node-1"] = state.Node{} }), 2},
		"the next restart is announced while a member returns":          {returning(time.Second), 3},
		"no restart is announced if the returning member stays unready": {returning(time.Minute), 2},
		"after a restart it is lowered at once":                         {statetest.Formed(3).NoPod(1).PDB(3), 2},
		"a deleted PDB is recreated for all launched members while there is no member list": {
			statetest.Ephemeral(5).NoPod(1, 2).Crash(3, 4).Unlisted().With(func(c *state.Cluster) { c.PDB = nil }), 3},
	}
	for name, row := range tests {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.Build())
			if got := ensureLike(d, steps.ApplyDisruptionBudget{}); got != budget(row.want) {
				t.Errorf("the PDB is %#v, want %d; the step is %v", got, row.want, d.Step)
			}
		})
	}
}
