package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRepair_LostMember(t *testing.T) {
	gone := func() *statetest.Builder { return statetest.Formed(3).NoPod(1).NoVolume(1) }
	scenarios{
		"a lost member forbids a scale-up": {
			cluster: gone().Replicas(5).Spec(manual),
			blocked: []string{"MemberLost about demo-1 with action", "ScalingUp: demo-1"},
		},
		"a lost member does not forbid starting another": {
			cluster: gone().NoPod(2).NotServing(), step: startTogether(resumed(3, 2)),
			blocked: []string{
				"QuorumLost: demo-1", "ReplacingMember of demo-1: 0 of 2 | 2", "ReplacingMember of demo-1",
				"StartingMember: demo-0",
			},
		},
		"a voter of the bootstrap that never got a volume gets one after the others have formed": {
			cluster: statetest.Formed(3).NoPod(2).NoVolume(2).
				Member(2, func(m *state.Member) { m.Launched, m.Started = false, false }),
			step: start(launchOf(3, 2)),
		},
		"a voter that was lost in bootstrap before it ever served is removed": {
			cluster: gone().Member(1, func(m *state.Member) { m.Started = false }),
			step:    steps.RemoveMember{Name: memberAt(1), ID: gone().ID(1), Why: "its PVC was deleted"},
			blocked: []string{"ReplacingMember of demo-1"},
		},
		"an unreadable PVC is not a lost volume": {
			cluster: statetest.Formed(3).NoVolume(1).With(func(c *state.Cluster) {
				c.Leftovers.Foreign = []state.ForeignObject{
					{Kind: "PersistentVolumeClaim", Name: volume(statetest.Formed(3), 1), Problem: "quorate.dev/size is missing"},
				}
			}).Member(1, func(m *state.Member) { m.Started = false }),
			blocked: []string{"OwnershipConflict with action: PersistentVolumeClaim | demo-1", "StartingMember: demo-1"},
		},
	}.run(t)
}

func TestRepair_LostEphemeralMember(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Ephemeral(3) }
	id := three().ID(1)
	removed := func(why string) steps.Step { return steps.RemoveMember{Name: memberAt(1), ID: id, Why: why} }
	const gone, ended = "its Pod was deleted along with its data", "its Pod has terminated and its data is lost"
	scenarios{
		"is removed first": {
			cluster: three().NoPod(1), step: removed(gone),
			blocked: []string{"ReplacingMember of demo-1"},
		},
		"then its slot is filled by a new member": {
			cluster: three().With(func(c *state.Cluster) { c.Members = append(c.Members[:1], c.Members[2:]...) }).PDB(2),
			step:    addLearner(1),
		},
		"with a terminated Pod is announced, recorded and removed": {
			cluster: three().Finish(1).Retire(1).PDB(3), step: removed(ended), ensures: []steps.Step{budget(3)},
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1 | Evicted"},
		},
		"with a terminated Pod keeps it until the removal, because it holds the record": {
			cluster: three().Finish(1), ensures: []steps.Step{budget(3)},
			blocked: []string{
				"ReplacingMember of demo-1: minAvailable 3", "ReplacingMember of demo-1", "StartingMember: demo-1",
			},
		},
		"that joins is not replaced several times a second when nodes refuse to run it": {
			cluster: three().Replicas(5).Learner(3).Launch(3).Finish(3).Member(3, refusedAgo(10*time.Second)),
			wake:    20 * time.Second, blocked: []string{"MemberUnhealthy about demo-3", "ScalingUp: demo-3", "ScalingUp: demo-3"},
		},
		"is not removed when the others are no majority": {
			cluster: three().NoPod(1).Crash(2).NotServing(),
			blocked: []string{
				"QuorumLost: demo-1", "ReplacingMember of demo-1: 0 of 2 | 2", "ReplacingMember of demo-1",
				"StartingMember: demo-0",
			},
		},
		"goes before a learner that is in flight, which is kept once it has started": {
			cluster: three().Replicas(5).Learner(3).Launch(3).Run(3).NoPod(1), step: removed(gone),
			blocked: []string{"ReplacingMember of demo-1", "ScalingUp: demo-3"},
		},
		"whose Pod is terminating is waited for": {
			cluster: three().Terminate(1), blocked: []string{"StartingMember: demo-1"},
		},
		"that the operator cannot reach is never removed": {
			cluster: three().Unreachable(1), blocked: []string{"StartingMember: demo-1"},
		},
		"that crashed keeps its Pod and data": {
			cluster: three().Crash(1), blocked: []string{"StartingMember: demo-1 | CrashLoopBackOff"},
		},
		"that crashed keeps its Pod and data also when the spec was edited": {
			cluster: three().Crash(1).Outdate(0, 1, 2),
			blocked: []string{
				"StartingMember: demo-1 | CrashLoopBackOff",
				"RollingOut of demo-1: spec.restartedAt | demo-0, demo-2",
				"RollingOut: demo-2 | spec.restartedAt | demo-1 | CrashLoopBackOff",
			},
		},
		"all crashed at once after an edit of the spec keep their data: they come back by themselves": {
			cluster: three().Crash(0, 1, 2).Outdate(0, 1, 2).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember: demo-0 | CrashLoopBackOff"},
		},
		"that was stopped before it was seen to serve keeps its data as well while no majority serves": {
			cluster: three().NoPod(2).Crash(1).Outdate(1).Unlisted().
				Member(1, func(m *state.Member) { m.Started, m.Pod.Started, m.Pod.Sealed = false, false, false }),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"whose Pod another object shadows is not lost": {
			cluster: three().NoPod(1).With(unreadablePod),
			blocked: []string{"OwnershipConflict with action: demo-1", "StartingMember: demo-1"},
		},
	}.run(t)
}

func unreadablePod(c *state.Cluster) {
	c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-1", Problem: "no version"}}
}

func TestRepair_MissingPod(t *testing.T) {
	node := func(slot int, n state.Node) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Nodes[[]string{"node-0", "node-1", "node-2"}[slot]] = n }
	}
	pinned := func(slot int, n string) steps.Launch {
		l := resumed(3, slot)
		l.Start.Node = n
		return l
	}
	scenarios{
		"is created again on its volume, sealed": {cluster: statetest.Formed(3).NoPod(1), step: start(resumed(3, 1))},
		"is created for a single member too": {
			cluster: statetest.Formed(1).Replicas(1).NoPod(0).Unlisted(), step: start(resumed(1, 0)),
			blocked: []string{"QuorumLost"},
		},
		"is born sealed when etcd lists the member as started, whatever its record says": {
			cluster: statetest.Formed(3).NoPod(1).Member(1, func(m *state.Member) { m.Volume.Started = false }),
			step:    start(resumed(3, 1)),
		},
		"of a bootstrapped member that never ran starts with the bootstrap's list": {
			cluster: statetest.Formed(3).NoPod(1).
				Member(1, func(m *state.Member) { m.Volume.Started, m.Started = false, false }),
			step: start(again(launchOf(3, 1))),
		},
		"on a retiring volume is created: the removal may be withdrawn still": {
			cluster: statetest.Formed(3).NoPod(1).Retire(1), step: start(resumed(3, 1)),
		},
		"on a retired volume is never created": {
			cluster: statetest.Formed(3).NoPod(1).Member(1, func(m *state.Member) { m.Volume.Retired = true }),
			blocked: []string{"StartingMember"},
		},
		"on a volume that another tool re-created is never created": {
			cluster: statetest.Formed(3).NoPod(1).Member(1, func(m *state.Member) { m.Volume.PersistentVolume = "pv-velero" }).
				Spec(repairedManually),
			blocked: []string{"VolumeRebound about demo-1 with action"},
		},
		"waits for a terminating predecessor": {
			cluster: statetest.Formed(3).Terminate(1), blocked: []string{"StartingMember: demo-1"},
		},
		"reports what to do if the predecessor's node is dead": {
			cluster: statetest.Formed(3).Terminate(1).With(node(1, state.Node{})),
			blocked: []string{"StartingMember: demo-1 | node-1 | node-1"},
		},
		"goes back to a node that is not ready, where its predecessor may still run": {
			cluster: statetest.Formed(3).NoPod(1).With(node(1, state.Node{})), step: start(pinned(1, "node-1")),
		},
		"may go elsewhere if its node is marked out of service": {
			cluster: statetest.Formed(3).NoPod(1).With(node(1, state.Node{OutOfService: true})), step: start(resumed(3, 1)),
		},
		"is free to go elsewhere when its node is ready": {
			cluster: statetest.Formed(3).NoPod(1).With(node(1, state.Node{Ready: true, Unschedulable: true})),
			step:    start(resumed(3, 1)),
		},
		"waits while a former member's Pod holds its name": {
			cluster: statetest.Formed(3).NoPod(1).LeftoverPod(1).With(terminateLeftovers),
			blocked: []string{"ScalingDown about demo-1", "StartingMember: demo-1"},
		},
		"waits while a Pod that cannot be read holds its name": {
			cluster: statetest.Formed(3).NoPod(1).With(unreadablePod),
			blocked: []string{"OwnershipConflict with action: demo-1", "StartingMember: demo-1"},
		},
		"that has terminated is deleted first": {
			cluster: statetest.Formed(3).Finish(1),
			step:    steps.DeletePod{Name: "demo-1", UID: podUID(1), Why: "its containers have terminated permanently"},
			blocked: []string{"StartingMember: demo-1"},
		},
		"that its node refuses to run is not created again several times a second": {
			cluster: statetest.Formed(3).Finish(1).Member(1, refusedAgo(10*time.Second)), wake: 20 * time.Second,
			blocked: []string{"StartingMember: node-1 | demo-1 | OutOfcpu", "StartingMember: demo-1 | OutOfcpu"},
		},
		"that its node refused to run is created again after a pause": {
			cluster: statetest.Formed(3).Finish(1).Member(1, refusedAgo(30*time.Second)),
			blocked: []string{"StartingMember: demo-1"},
			step:    steps.DeletePod{Name: "demo-1", UID: podUID(1), Why: "its containers have terminated permanently"},
		},
		"that its node refuses to run is recreated from a newer spec at once": {
			cluster: statetest.Formed(3).Finish(1).Member(1, refusedAgo(time.Second)).Outdate(1),
			blocked: []string{"StartingMember: demo-1"},
			step: steps.DeletePod{
				Name: "demo-1", UID: podUID(1), Why: "it is not running, and the spec has changed",
			},
		},
		"that does not run is recreated from a newer spec": {
			cluster: statetest.Formed(3).Crash(1).Outdate(1), step: steps.DeletePod{
				Name: "demo-1", UID: podUID(1), Why: "it is not running, and the spec has changed",
			},
			blocked: []string{"StartingMember: demo-1"},
		},
		"that does not run and is up to date is left to the kubelet": {
			cluster: statetest.Formed(3).Crash(1), blocked: []string{"StartingMember: demo-1 | CrashLoopBackOff"},
		},
		"that runs but does not answer is not deleted at once, however old its template": {
			cluster: statetest.Formed(3).Unreachable(1).Outdate(1),
			blocked: []string{
				"StartingMember: demo-1", "RollingOut of demo-1: spec.restartedAt | minAvailable 3",
				"RollingOut of demo-1",
			},
		},
	}.run(t)
}

// refusedAgo marks the terminated Pod as rejected by its node, and created this long ago.
func refusedAgo(ago time.Duration) func(*state.Member) {
	return func(m *state.Member) {
		m.Pod.Created, m.Pod.LastExit, m.Pod.Restarts = statetest.Now.Add(-ago), nil, 0
		m.Pod.Waiting = "OutOfcpu: too much"
	}
}
