package plan_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/steps"
)

func retire(b *statetest.Builder, slot int) steps.Step {
	return steps.Retire{Name: memberAt(slot), Volume: volume(b, slot)}
}

func remove(b *statetest.Builder, slot int, why string) steps.Step {
	return steps.RemoveMember{Name: memberAt(slot), ID: b.ID(slot), Why: why}
}

func moveLeader(b *statetest.Builder, from, to int) steps.Step {
	return steps.MoveLeader{From: memberAt(from), To: memberAt(to), FromID: b.ID(from), ToID: b.ID(to)}
}

const threeOfFive = "the spec asks for 3 voters, and etcd has 5"

func TestScale_Remove_WaitsIfItWouldStallWrites(t *testing.T) {
	stuck := func(rest time.Duration) *statetest.Builder {
		return statetest.Formed(5).Replicas(3).PDB(5).Crash(4).Retire(4).Member(4, func(m *state.Member) {
			m.Peer, m.PeerStuck = state.PeerInactive, rest
		})
	}
	scenarios{
		"the leader holds the connection": {
			cluster: stuck(20 * time.Second), blocked: []string{"StartingMember: demo-4", "ScalingDown of demo-4: 3 | 5 | 20s"},
		},
		"the leader has given it up": {
			cluster: stuck(0), step: remove(stuck(0), 4, threeOfFive), blocked: []string{"StartingMember: demo-4"},
		},
	}.run(t)
}

// A removal records itself, or is recorded separately while it waits.
func TestScale_Remove_Recording(t *testing.T) {
	five := statetest.Formed(5).Replicas(3).PDB(5).Crash(4)
	record := steps.Retire{Name: memberAt(4), Volume: volume(five, 4)}
	removal := steps.RemoveMember{Name: memberAt(4), ID: five.ID(4), Why: threeOfFive, Record: record}
	if got := plan.Next(five.Build()).Step; got != removal {
		t.Errorf("the step is %#v, want %#v", got, removal)
	}
	five.Member(4, func(m *state.Member) { m.Peer, m.PeerStuck = state.PeerInactive, time.Second })
	if got := plan.Next(five.Build()).Step; got != record {
		t.Errorf("while writes would wait the step is %#v, want %#v", got, record)
	}
}

func TestScale_Down_ChoosesVoter(t *testing.T) {
	five := func() *statetest.Builder { return statetest.Formed(5).Replicas(3).PDB(5) }
	six := func() *statetest.Builder { return statetest.Formed(6).Replicas(3).PDB(6) }
	rows := scenarios{
		"the highest slot, when all are healthy": {cluster: five(), step: retire(five(), 4)},
		"the unhealthy one first":                {cluster: five().Crash(1), step: retire(five(), 1)},
		"of two unhealthy ones the highest slot": {cluster: five().Crash(1, 2), step: retire(five(), 2)},
		"the one whose removal was begun, before the highest": {cluster: five().Retire(2),
			step: remove(five(), 2, threeOfFive)},
		"a member of unknown health is not preferred":                      {cluster: five().Unreachable(1), step: retire(five(), 4)},
		"none while one has not heard of a new leader":                     {cluster: misled(five(), 1)},
		"one without a Pod, whose start may be refused":                    {cluster: five().NoPod(1), step: retire(five(), 1)},
		"one whose Pod was created a minute ago":                           {cluster: arrives(five(), 1, time.Minute), step: retire(five(), 1)},
		"none while one in a slot that stays was just started":             {cluster: arrives(five(), 1, 0)},
		"one that was just started, in a slot that does not stay":          {cluster: arrives(five(), 3, 0), step: retire(five(), 3)},
		"none while one in a slot that stays reads its data, however long": {cluster: loads(arrives(five(), 1, time.Hour), 1)},
		"one that hangs while it reads its data, so that its kubelet cannot restart it": {
			cluster: loads(arrives(five(), 1, time.Hour), 1).Member(1, func(m *state.Member) { m.Pod.RunningFor = time.Hour }),
			step:    retire(five(), 1),
		},
		"one that has not read its data after several starts": {
			cluster: loads(five().Crash(1), 1).Member(1, func(m *state.Member) { m.Pod.Restarts = 3 }), step: retire(five(), 1),
		},
		"one that crashes, before one that was just started": {cluster: arrives(five().Crash(0), 1, 0), step: retire(five(), 0)},
		"one that was just started, where more failures are tolerated without it": {
			cluster: arrives(six(), 1, 0), step: retire(six(), 1),
		},
		"one that was created an hour ahead of the clock": {cluster: arrives(five(), 1, -time.Hour), step: retire(five(), 1)},
		"of two without a Pod the highest slot":           {cluster: five().NoPod(1, 2), step: retire(five(), 2)},
		"none while too few others are healthy: it is started": {
			cluster: five().NoPod(1, 2).Crash(3).NotServing(), step: startTogether(resumed(5, 1), resumed(5, 2)),
		},
	}
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(row.step, begun(plan.Next(pastWithdrawal(row.cluster.Build())).Step)); diff != "" {
				t.Errorf("step (-want +got):\n%s", diff)
			}
		})
	}
}

// misled makes the serving member of the slot report no leader yet.
func misled(b *statetest.Builder, slot int) *statetest.Builder {
	return b.Member(slot, func(m *state.Member) { m.Probe.Leader = 0 })
}

// loads has the etcd of the slot read its data.
func loads(b *statetest.Builder, slot int) *statetest.Builder {
	return b.Member(slot, func(m *state.Member) { m.Pod.Running, m.Pod.Loading = true, true })
}

// arrives gives the slot a Pod that was created this long ago and does not serve yet.
func arrives(b *statetest.Builder, slot int, ago time.Duration) *statetest.Builder {
	return b.Member(slot, func(m *state.Member) {
		m.Pod.Created = statetest.Now.Add(-ago)
		m.Pod.Running, m.Pod.Ready, m.Probe, m.Certificates = false, false, state.Probe{}, state.ServedCertificates{}
	})
}

func TestScale_Down_Steps(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3).Replicas(1) }
	const oneOfThree = "the spec asks for 1 voter, and etcd has 3"
	scenarios{
		"first it is announced: the PDB allows no eviction": {
			cluster: three(), ensures: []steps.Step{budget(3)}, blocked: []string{"ScalingDown of demo-2: 1 | 3"},
		},
		"it waits until the disruption controller has seen that": {
			cluster: three().PDB(3).With(func(c *state.Cluster) { c.PDB.Observed = false }),
			ensures: []steps.Step{budget(3)}, blocked: []string{"ScalingDown of demo-2: 1 | 3"},
		},
		"it waits if the PDB was lowered by someone else": {
			cluster: three().PDB(1), ensures: []steps.Step{budget(3)}, blocked: []string{"ScalingDown of demo-2: 1 | 3"},
		},
		"it waits if there is no PDB yet": {
			cluster: three().With(func(c *state.Cluster) { c.PDB = nil }), blocked: []string{"ScalingDown of demo-2: 1 | 3"},
		},
		"it waits while another voter's Pod is terminating": {
			cluster: statetest.Formed(5).Replicas(3).PDB(5).Terminate(1).Retire(4).
				Member(4, func(m *state.Member) { m.Pod.Ready, m.Probe = false, state.Probe{} }),
			ensures: []steps.Step{budget(5)},
			blocked: []string{"StartingMember: demo-1", "ScalingDown of demo-4: demo-1"},
		},
		"then leadership is transferred": {
			cluster: three().PDB(3).Leader(2), step: moveLeader(three(), 2, 0), ensures: []steps.Step{budget(3)},
		},
		"leadership goes to the voter that stays and has applied most": {
			cluster: statetest.Formed(5).Replicas(3).PDB(5).Leader(4).
				Member(1, func(m *state.Member) { m.Probe.Applied = 101 }).
				Member(3, func(m *state.Member) { m.Probe.Applied = 102 }),
			step: moveLeader(statetest.Formed(5), 4, 1),
		},
		"then the removal is recorded": {
			cluster: three().PDB(3), step: retire(three(), 2), ensures: []steps.Step{budget(3)},
		},
		"then the member is removed": {
			cluster: three().PDB(3).Retire(2), step: remove(three(), 2, oneOfThree), ensures: []steps.Step{budget(3)},
		},
		"not while it leads again": {
			cluster: three().PDB(3).Retire(2).Leader(2), step: moveLeader(three(), 2, 0),
		},
		"then its volume is retired, and the PDB stays raised": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, false), ensures: []steps.Step{budget(3)},
			step:    steps.RecordRetired{Volumes: []string{"demo-2-00000000000000f2"}},
			blocked: []string{"ScalingDown about demo-2"},
		},
		"then its Pod is deleted": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true), ensures: []steps.Step{budget(3)},
			step:    steps.DeletePod{Name: "demo-2", UID: "uid-former-demo-2", Why: "etcd no longer lists its member"},
			blocked: []string{"ScalingDown about demo-2"},
		},
		"it waits for one that was just started, and would have to be removed first": {
			cluster: arrives(three().PDB(3), 0, 20*time.Second), wake: 40 * time.Second,
			blocked: []string{"StartingMember: demo-0", "ScalingDown: 1 | 3 | demo-0"},
		},
		"it waits until a voter that is needed for a majority has heard of the new leader": {
			cluster: misled(three().PDB(3).Retire(2), 1).Leader(0).Member(1, func(m *state.Member) { m.Probe.Leader = 0 }),
			wake:    500 * time.Millisecond, blocked: []string{"StartingMember: demo-1", "ScalingDown: 1 | 3 | demo-1"},
		},
		"while its Pod terminates, the next removal is announced with a PDB that counts both": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true).With(terminateLeftovers), ensures: []steps.Step{budget(3)},
			blocked: []string{"ScalingDown about demo-2", "ScalingDown of demo-1: 1 | 2"},
		},
		"the next removal begins once that PDB is observed": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true).With(terminateLeftovers).PDB(3),
			ensures: []steps.Step{budget(3)}, step: retire(statetest.Formed(2), 1), blocked: []string{"ScalingDown about demo-2"},
		},
		"the next removal does not wait for the previous volume to be deleted": {
			cluster: statetest.Formed(2).Replicas(1).LeftoverVolume(2, true).PDB(2), step: retire(statetest.Formed(2), 1),
			ensures: []steps.Step{budget(2)},
		},
		"finally one member is left without a PDB, and the volumes are deleted": {
			cluster: statetest.Formed(1).Replicas(1).LeftoverVolume(2, true), ensures: []steps.Step{budget(0)},
			step: steps.DeleteVolume{Name: "demo-2-00000000000000f2", UID: "uid-volume-f2"},
		},
	}.run(t)
}

func terminateLeftovers(c *state.Cluster) {
	for i := range c.Leftovers.Pods {
		c.Leftovers.Pods[i].Terminating = true
	}
}

func TestScale_Remove_RefusedOrWithdrawn(t *testing.T) {
	five := func() *statetest.Builder { return statetest.Formed(5).Replicas(3).PDB(5) }
	ephemeral := func() *statetest.Builder { return statetest.Ephemeral(5).Replicas(3).PDB(5) }
	resume := func(b *statetest.Builder, slot int) steps.Step {
		return steps.Resume{Name: memberAt(slot), Volume: volume(b, slot)}
	}
	scenarios{
		"a healthy voter is not removed when the others are no majority": {
			cluster: statetest.Formed(2).Replicas(1).PDB(2).Member(0, func(m *state.Member) { m.Volume.Started = false }).
				Member(1, func(m *state.Member) { m.Volume.Started = false }).NotServing(),
			blocked: []string{
				"QuorumLost: demo-0 | demo-1", "StartingMember: demo-0 | demo-1",
				"ScalingDown of demo-1: 0 of 1 | 1",
			},
			ensures: []steps.Step{budget(2)},
		},
		"an unreachable majority allows no removal": {
			cluster: five().Unreachable(1, 2, 3).Retire(4),
			blocked: []string{"MemberUnhealthy: demo-1", "StartingMember: demo-1", "ScalingDown of demo-4: 0 of 4 | 3"},
		},
		"a removal is withdrawn when replicas are edited back": {
			cluster: five().Replicas(5).Retire(4), step: resume(five(), 4), ensures: []steps.Step{budget(3)},
		},
		"the removal of an ephemeral member is withdrawn too": {
			cluster: ephemeral().Replicas(5).Retire(4), step: steps.Resume{Name: memberAt(4), PodUID: podUID(4)},
		},
		"a removal is withdrawn when another voter has become the one to go": {
			cluster: five().Retire(4).Crash(1), step: resume(five(), 4),
			blocked: []string{"StartingMember: demo-1 | CrashLoopBackOff"},
		},
		"two removals are begun by accident: the highest slot goes, the other is kept": {
			cluster: five().Retire(3, 4), step: resume(five(), 3),
		},
		"a withdrawal waits for its turn": {
			cluster: five().Replicas(5).Retire(4).NoPod(1), step: start(resumed(5, 1)),
		},
		"an ephemeral voter's removal is recorded on its Pod": {
			cluster: ephemeral(), step: steps.Retire{Name: memberAt(4), PodUID: podUID(4)},
		},
		"a learner goes before a voter": {
			cluster: five().Learner(5).Launch(5), step: steps.Retire{Name: memberAt(5), Volume: volume(five().Learner(5), 5)},
			blocked: []string{"ScalingDown of demo-5: 5"},
		},
		"a voter whose volume is lost can be scaled away": {
			cluster: five().NoPod(1).NoVolume(1),
			step:    remove(five(), 1, "its PVC was deleted"),
			blocked: []string{"ReplacingMember of demo-1"},
		},
		"a removed member's Pod on a dead node is deleted by force: raft ignores the member from now on": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true).With(terminateLeftovers).With(func(c *state.Cluster) {
				c.Leftovers.Pods[0].Node = "dead"
				c.Nodes["dead"] = state.Node{}
			}),
			step: steps.DeletePod{
				Name: "demo-2", UID: "uid-former-demo-2", Why: "etcd no longer lists its member", Force: true,
			},
			ensures: []steps.Step{budget(3)}, blocked: []string{"ScalingDown about demo-2", "ScalingDown of demo-1: 1 | 2"},
		},
		"a Pod stuck terminating on a ready node is left to the user": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true).With(terminateLeftovers).With(func(c *state.Cluster) {
				c.Leftovers.Pods[0].Node, c.Nodes["stuck"] = "stuck", state.Node{Ready: true}
			}),
			blocked: []string{"ScalingDown about demo-2", "ScalingDown of demo-1: 1 | 2"},
		},
		"a Pod is force-deleted only once: a finalizer may keep it": {
			cluster: statetest.Formed(2).Replicas(1).Leftover(2, true).With(terminateLeftovers).With(func(c *state.Cluster) {
				c.Leftovers.Pods[0].Node, c.Leftovers.Pods[0].Forced = "dead", true
				c.Nodes["dead"] = state.Node{}
			}),
			blocked: []string{"ScalingDown about demo-2", "ScalingDown of demo-1: 1 | 2"},
		},
	}.run(t)
}

// If removed members still counted as launched, a majority would wrongly seem lost.
func TestScale_Remove_TrimsLaunched(t *testing.T) {
	launched := func(ids ...uint64) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Latch.Launched = append(c.Latch.Launched, ids...) }
	}
	forgotten := []steps.Step{steps.TrimLaunched{}}
	scenarios{
		"once etcd lists them no more": {
			cluster: statetest.Formed(3).With(launched(0xf3, 0xf4)),
			ensures: []steps.Step{steps.TrimLaunched{Removed: []uint64{0xf3, 0xf4}}},
		},
		"not while the list cannot be read": {
			cluster: statetest.Formed(3).With(launched(0xf3)).Unlisted(), absent: forgotten,
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"not one that etcd lists at another peer URL": {
			cluster: statetest.Formed(3).With(func(c *state.Cluster) {
				c.Etcd.Unmanaged = []state.UnmanagedMember{{ID: c.Members[2].ID, PeerURLs: []string{"http://10.0.0.9:2380"}}}
				c.Members = c.Members[:2]
			}), absent: forgotten, blocked: []string{"UnmanagedMember with action: 10.0.0.9", "ScalingUp: 3"},
		},
		"not while its volume is not retired: it would be taken for a member's once the list cannot be read": {
			cluster: statetest.Formed(3).Leftover(3, false).With(launched(0xf3)), absent: forgotten,
			step:    steps.RecordRetired{Volumes: []string{"demo-3-00000000000000f3"}},
			blocked: []string{"ScalingDown about demo-3"},
		},
		"not those that etcd lists, whatever became of their Pods and volumes": {
			cluster: statetest.Formed(3).NoPod(1).NoVolume(1), absent: forgotten,
			step:    gone(statetest.Formed(3), 1, "its PVC was deleted"),
			blocked: []string{"ReplacingMember of demo-1"},
		},
	}.run(t)
}

func TestScale_CleanUp(t *testing.T) {
	leftover := func() *statetest.Builder { return statetest.Formed(3).LeftoverVolume(3, true) }
	scenarios{
		"a retired volume is deleted once all voters are healthy": {
			cluster: leftover(), step: steps.DeleteVolume{Name: "demo-3-00000000000000f3", UID: "uid-volume-f3"},
		},
		"not before the member that takes its place votes": {
			cluster: statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2).LeftoverVolume(2, true),
			blocked: []string{"ScalingUp: demo-2"},
		},
		"not while a voter is unhealthy": {
			cluster: leftover().Crash(1), blocked: []string{"StartingMember: demo-1"},
		},
		"not while a voter cannot be reached": {
			cluster: leftover().Unreachable(1), blocked: []string{"StartingMember: demo-1"},
		},
		"not while its Pod is still there": {
			cluster: leftover().LeftoverPod(3).With(terminateLeftovers), blocked: []string{"ScalingDown about demo-3"},
		},
		"not twice": {
			cluster: leftover().With(func(c *state.Cluster) { c.Leftovers.Volumes[0].Terminating = true }),
		},
		"a volume that is not retired is only retired": {
			cluster: statetest.Formed(3).LeftoverVolume(3, false),
			step:    steps.RecordRetired{Volumes: []string{"demo-3-00000000000000f3"}},
		},
	}.run(t)
}

func TestScale_Drain_BeforeRemoval(t *testing.T) {
	five := func() *statetest.Builder { return draining(statetest.Formed(5)).Replicas(3).PDB(5) }
	last := five().Build().Members[4]
	shutDown := func(m *state.Member) { inPreStop(m); m.ShutDown = true }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    steps.Step
	}{
		"the removal is recorded":                  {five(), steps.Retire{}},
		"then the member is stopped":               {five().Retire(4), steps.DeletePod{}},
		"its last requests are awaited":            {five().Retire(4).Member(4, inPreStop), nil},
		"but not beyond its grace period":          {five().Retire(4).Member(4, inPreStop).Later(time.Minute), steps.RemoveMember{}},
		"nor once its etcd has shut down":          {five().Retire(4).Member(4, shutDown), steps.RemoveMember{}},
		"it is removed once it has exited":         {five().Retire(4).NoPod(4), steps.RemoveMember{}},
		"it starts again if the user goes back":    {five().Retire(4).NoPod(4).Replicas(5), steps.StartMembers{}},
		"and if the quorum needs it":               {five().Retire(4).NoPod(4).Crash(2, 3).Unlisted(), steps.StartMembers{}},
		"one of two voters is removed first":       {draining(statetest.Formed(2)).Replicas(1).PDB(2), steps.RemoveMember{}},
		"so is one of four":                        {draining(statetest.Formed(4)).Replicas(3).PDB(4), steps.RemoveMember{}},
		"so is one whose data is in its Pod":       {draining(statetest.Ephemeral(5)).Replicas(3).PDB(5), steps.RemoveMember{}},
		"and one while another may be unreachable": {five().Unreachable(1), steps.RemoveMember{}},
		"a relocated member is not started again": {
			draining(statetest.Formed(4)).Replicas(3).PDB(4).Retire(1).NoPod(1).
				Member(3, func(m *state.Member) { m.Volume.Surge = true }).
				Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("other") }), steps.RemoveMember{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if d := plan.Next(pastWithdrawal(row.cluster.Build())); reflect.TypeOf(d.Step) != reflect.TypeOf(row.want) {
				t.Errorf("the step is %#v, want a %T: %v", d.Step, row.want, d.Problems)
			}
		})
	}
	if _, comesBack := launch.PrepareRestart(five().Retire(4).Build(), steps.DeletePod{Name: last.Name, UID: last.Pod.UID}); comesBack {
		t.Error("a quota that rejects new Pods would block the scale-down")
	}
}
