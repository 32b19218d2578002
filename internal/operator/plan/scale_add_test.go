package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func addLearner(slot int) steps.Step {
	return steps.AddLearner{
		Slot: slot, Name: memberAt(slot), PeerURL: statetest.PeerURL(slot),
	}
}

func TestScale_Up(t *testing.T) {
	up := func(voters, replicas int) *statetest.Builder { return statetest.Formed(voters).Replicas(replicas) }
	scenarios{
		"adds a learner for the lowest slot that is free": {cluster: up(3, 5), step: addLearner(3)},
		"and a single member gets its second":             {cluster: up(1, 3), step: addLearner(1)},
		"fills a gap": {
			cluster: up(3, 3).With(func(c *state.Cluster) { c.Members = append(c.Members[:1], c.Members[2:]...) }).PDB(2),
			step:    addLearner(1),
		},
		"avoids a slot whose Pod is still terminating": {
			cluster: up(3, 5).LeftoverPod(3).With(terminateLeftovers),
			blocked: []string{"ScalingDown about demo-3", "ScalingUp: 5 | 3"},
		},
		"uses a slot whose retired volume still exists": {
			cluster: up(3, 5).LeftoverVolume(3, true), step: addLearner(3),
		},
		"retires the volume of the slot's former member first": {
			cluster: up(3, 5).LeftoverVolume(3, false), step: steps.RecordRetired{Volumes: []string{"demo-3-00000000000000f3"}},
		},
		"waits until all voters are healthy": {
			cluster: up(3, 5).Crash(2),
			blocked: []string{"StartingMember: demo-2", "ScalingUp: 5 | 3"},
		},
		"does not add on a guess about a member that it cannot reach": {
			cluster: up(3, 5).Unreachable(2),
			blocked: []string{"StartingMember: demo-2", "ScalingUp: demo-2"},
		},
		"waits until an unsealed voter is sealed": {
			cluster: up(3, 5).Member(1, func(m *state.Member) { m.Volume.Started = false }),
			blocked: []string{"StartingMember: demo-1", "ScalingUp: 5 | 3"},
			ensures: []steps.Step{sealOf(statetest.Formed(3), 3, 1)},
		},
		"does not add a second learner": {
			cluster: up(3, 7).Learner(3).Launch(3),
			blocked: []string{"ScalingUp: demo-3 | ContainerCreating"},
		},
	}.run(t)
}

// sealOf is the seal of a member of a bootstrap of this size.
func sealOf(b *statetest.Builder, size, slot int) steps.Step {
	return steps.Seal{
		Member: memberAt(slot), Incarnation: launchOf(size, slot).Incarnation, PodUID: podUID(slot), Volume: volume(b, slot),
	}
}

func TestScale_Learner(t *testing.T) {
	learner := func() *statetest.Builder { return statetest.Formed(3).Replicas(5).Learner(3) }
	inSync := func() *statetest.Builder { return learner().Launch(3).Run(3).Seal(3) }
	labelled := func() *statetest.Builder { return inSync().Member(3, func(m *state.Member) { m.Pod.Voter = true }) }
	promote := steps.Promote{Name: memberAt(3), ID: inSync().ID(3), PodUID: podUID(3)}
	scenarios{
		"is started with the list as it is now, itself included, on a volume of its own": {
			cluster: learner(), step: start(joining(3, 3, 0, 1, 2, 3)),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"is started again on its volume, before it ever ran": {
			cluster: learner().Launch(3).NoPod(3), step: start(again(joining(3, 3, 0, 1, 2, 3))),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"is born sealed once its record says that it ran": {
			cluster: inSync().NoPod(3), step: start(sealedLearner()), blocked: []string{"ScalingUp: demo-3"},
		},
		"is born sealed once etcd lists it as started, whatever the record says": {
			cluster: learner().Launch(3).Run(3).NoPod(3), step: start(sealedLearner()),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"waits for a voter that has no Pod, since its own may be refused for long": {
			cluster: learner().NoPod(1), step: start(resumed(3, 1)),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"gets a new list when the members have changed before it started": {
			cluster: learner().Launch(3).Member(3, func(m *state.Member) { m.Pod.InitialCluster = statetest.List(0, 1, 3) }),
			step: steps.UpdateStart{Member: memberAt(3), PodUID: podUID(3), Start: state.Start{
				InitialCluster: statetest.List(0, 1, 2, 3), Existing: true,
			}},
			blocked: []string{"ScalingUp: demo-3"},
		},
		"keeps its old list once it has started": {
			cluster: learner().Launch(3).Run(3).Member(3,
				func(m *state.Member) { m.Pod.InitialCluster = statetest.List(0, 1, 3) }),
			blocked: []string{"ScalingUp: demo-3"},
			ensures: []steps.Step{sealLearner()},
		},
		"is not promoted before it has caught up": {
			cluster: inSync().Member(0, func(m *state.Member) { m.Probe.Committed, m.Probe.Applied = 5000, 5000 }).
				Member(1, func(m *state.Member) { m.Probe.Applied = 5000 }).
				Member(2, func(m *state.Member) { m.Probe.Applied = 5000 }),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"in sync has the PDB raised": {
			cluster: inSync(), ensures: []steps.Step{budget(3)},
			blocked: []string{"ScalingUp of demo-3: minAvailable 3", "ScalingUp: demo-3"},
		},
		"then the disruption controller must have seen the PDB": {
			cluster: inSync().PDB(3).With(func(c *state.Cluster) { c.PDB.Observed = false }),
			ensures: []steps.Step{budget(3)},
			blocked: []string{"ScalingUp of demo-3: minAvailable 3", "ScalingUp: demo-3"},
		},
		"then it is promoted": {
			cluster: inSync().PDB(3), step: promote, ensures: []steps.Step{budget(3)}, blocked: []string{"ScalingUp: demo-3"},
		},
		"keeps the PDB raised if it is labeled and just stopped: a promotion may have been sent": {
			cluster: labelled().Crash(3).Member(3, func(m *state.Member) { m.Pod.LastExit.At = statetest.Now.Add(-time.Second) }),
			ensures: []steps.Step{budget(3)},
			blocked: []string{"ScalingUp: demo-3 | CrashLoopBackOff"},
		},
		"that stays down holds up no drain": {
			cluster: labelled().Crash(3), ensures: []steps.Step{budget(2)},
			blocked: []string{"ScalingUp: demo-3 | CrashLoopBackOff"},
		},
		"is promoted before a voter is started, whose Pod may be refused for long": {
			cluster: labelled().NoPod(1).PDB(3), step: promote, blocked: []string{"ScalingUp: demo-3"},
		},
		"is not promoted while that would leave no healthy majority": {
			cluster: labelled().PDB(3).Crash(2, 1).NotServing(), ensures: []steps.Step{budget(3)},
			blocked: []string{"QuorumLost: demo-1", "ScalingUp: demo-3", "StartingMember: demo-1"},
		},
		"that is no longer wanted is retired": {
			cluster: inSync().Replicas(3), step: steps.Retire{Name: memberAt(3), Volume: volume(inSync(), 3)},
			blocked: []string{"ScalingDown of demo-3: 3"},
			ensures: []steps.Step{budget(2)},
		},
		"is retired before a voter is started, whose Pod may be refused for long": {
			cluster: inSync().Replicas(3).NoPod(1), step: steps.Retire{Name: memberAt(3), Volume: volume(inSync(), 3)},
			blocked: []string{"ScalingDown of demo-3: 3"},
		},
		"that is retired is removed": {
			cluster: inSync().Replicas(3).Retire(3), step: steps.RemoveMember{
				Name: memberAt(3), ID: promote.ID, Why: "etcd has 3 voters already",
			},
			blocked: []string{"ScalingDown of demo-3"},
		},
		"that has neither Pod nor volume is removed at once": {
			cluster: learner().Replicas(3), step: steps.RemoveMember{
				Name: memberAt(3), ID: promote.ID, Why: "etcd has 3 voters already",
			},
			blocked: []string{"ScalingDown of demo-3"},
		},
		"is not removed while no quorum is proven": {
			cluster: inSync().Replicas(3).Retire(3).Crash(1, 2).NotServing(),
			blocked: []string{
				"QuorumLost: demo-1", "ScalingDown of demo-3: 0 of 3 | 2", "ScalingDown of demo-3",
				"StartingMember: demo-1",
			},
		},
		"is kept when it is wanted again": {
			cluster: inSync().Retire(3).PDB(3), step: steps.Resume{Name: memberAt(3), Volume: volume(inSync(), 3)},
			blocked: []string{"ScalingUp: demo-3"},
		},
		"that ran and lost its volume is removed, never started empty": {
			cluster: inSync().NoPod(3).NoVolume(3),
			step:    steps.RemoveMember{Name: memberAt(3), ID: promote.ID, Why: "its PVC was deleted"},
			blocked: []string{"ScalingDown of demo-3"},
		},
		"that may have run and lost its volume is removed as well": {
			cluster: learner().Launch(3).NoPod(3).NoVolume(3),
			step:    steps.RemoveMember{Name: memberAt(3), ID: promote.ID, Why: "its PVC was deleted"},
			blocked: []string{"ScalingDown of demo-3"},
		},
		"on a volume that another tool re-created is not started": {
			cluster: inSync().NoPod(3).Member(3, func(m *state.Member) { m.Volume.PersistentVolume = "pv-velero" }),
			step:    steps.Retire{Name: "demo-3", Volume: inSync().Build().Members[3].Volume.Name},
			blocked: []string{"ScalingDown of demo-3"},
		},
		"waits without hindering a missing voter's Pod": {
			cluster: learner().Launch(3).NoPod(1), step: start(resumed(3, 1)),
			blocked: []string{"ScalingUp: demo-3"},
		},
	}.run(t)
}

func sealedLearner() steps.Launch {
	l := again(joining(3, 3, 0, 1, 2, 3))
	l.Start = state.Start{InitialCluster: statetest.List(3), Existing: true, Sealed: true}
	return l
}

func sealLearner() steps.Step {
	l := joining(3, 3, 0, 1, 2, 3)
	return steps.Seal{Member: memberAt(3), Incarnation: l.Incarnation, PodUID: podUID(3), Volume: l.Volume}
}

func TestScale_Learner_NoSnapshotReplacedOnRequest(t *testing.T) {
	waiting := func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }
	c := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), alive(""), 2).Member(2, waiting).Build()
	c.Progressed = c.Now.Add(-reasons.NoProgressAfter)
	problems := plan.Next(c).Problems.Warnings()
	if len(problems) != 1 || !strings.HasSuffix(problems[0].Action.String(), "replace-member="+metadata.FormatID(c.Learner().ID)) {
		t.Fatalf("got %+v, want the advice to replace the learner", problems)
	}
	c.Object.Annotations = map[string]string{v1alpha1.AnnotationReplaceMember: metadata.FormatID(c.Learner().ID)}
	if step := plan.Next(c).Step; step == nil || !strings.Contains(step.String(), "remove") {
		t.Errorf("after the request the step is %v, want the learner's removal", step)
	}
}

func TestScale_Learner_HangingSnapshotIsNotAwaited(t *testing.T) {
	empty := func(ago time.Duration) func(time.Time) state.UnresponsiveProcess {
		return func(now time.Time) state.UnresponsiveProcess {
			return state.UnresponsiveProcess{EmptySince: now.Add(-ago)}
		}
	}
	for name, row := range map[string]struct {
		process func(time.Time) state.UnresponsiveProcess
		sending time.Duration
		starved bool
	}{
		"nothing of one snapshot has arrived": {empty(10 * time.Second), 10 * time.Second, true},
		"the attempts fail on a stale name":   {empty(time.Minute), 2 * time.Second, false},
		"the learner was busy until now":      {empty(time.Second), time.Minute, false},
		"a long transfer":                     {alive("receiving a snapshot"), time.Hour, false},
	} {
		b := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), row.process, 2)
		c := b.Member(2, func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }).Build()
		c.Members[2].SnapshotSince = c.Now.Add(-row.sending)
		if _, counted := ensureLike(plan.Next(c), steps.RecordLearners{}).(steps.RecordLearners); counted != row.starved {
			t.Errorf("%s: the attempt counts as failed: %t", name, counted)
		}
	}
}

func TestScale_Learner_NoSnapshotAddedAgain(t *testing.T) {
	for name, row := range map[string]struct {
		process func(time.Time) state.UnresponsiveProcess
		removed bool
		failed  int
	}{
		"three attempts have failed": {func(now time.Time) state.UnresponsiveProcess {
			return state.UnresponsiveProcess{EmptySince: now.Add(-time.Hour)}
		}, false, 3},
		"empty for long": {func(now time.Time) state.UnresponsiveProcess {
			return state.UnresponsiveProcess{EmptySince: now.Add(-75 * time.Second)}
		}, true, 2},
		"DNS may be stale": {func(now time.Time) state.UnresponsiveProcess {
			return state.UnresponsiveProcess{EmptySince: now.Add(-time.Minute)}
		}, false, 0},
		"a long transfer": {alive("receiving a snapshot"), false, 0},
	} {
		b := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), row.process, 2)
		c := b.Member(2, func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }).Build()
		c.Latch.Learners = state.Backoff{At: c.Now.Add(-time.Hour), Count: row.failed, Target: "former"}
		d := plan.Next(c)
		if d.Step != nil {
			t.Errorf("%s: %q comes before the record of the attempt", name, d.Step)
		}
		if record, is := ensureLike(d, steps.RecordLearners{}).(steps.RecordLearners); is {
			c.Latch.Learners = record.Backoff
		}
		if step, removes := plan.Next(c).Step.(steps.RemoveMember); removes != row.removed || removes && step.Name != memberAt(2) {
			t.Errorf("%s: removes %q, want a removal: %t", name, step.Name, row.removed)
		}
	}
}

// A learner is checked often only while it can be promoted.
func TestScale_Learner_WakeInterval(t *testing.T) {
	behind := func() *statetest.Builder {
		return statetest.Formed(3).Replicas(4).Learner(3).Launch(3).Run(3).Member(3, func(m *state.Member) { m.Probe.Leader = 0 })
	}
	corrupt := func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT"}} }
	if d := plan.Next(behind().Build()); d.Wake == 0 || d.Wake > time.Second {
		t.Errorf("a learner that is catching up is checked again after %s, want at most a second: %v", d.Wake, d.Problems.Blockers())
	}
	if d := plan.Next(behind().With(corrupt).Build()); d.Wake != 0 {
		t.Errorf("a learner that waits for user action is checked again after %s, want never: %v", d.Wake, d.Problems.Blockers())
	}
}

// A learner that was evicted and cannot be scheduled again is added elsewhere.
func TestScale_Drain_UnschedulableLearner(t *testing.T) {
	learner := func() *statetest.Builder {
		return statetest.Formed(3).Replicas(5).Learner(3).Launch(3).With(onNodes(4, 3)).Member(3, func(m *state.Member) {
			m.Pod.Waiting, m.Volume.Node = "Unschedulable: 1 node(s) were unschedulable", "node-3"
			m.Volume.PV = &state.PV{Searched: true, Hosts: []string{"node-3"}}
		})
	}
	scenarios{
		"its volume stays on the cordoned node": {
			cluster: learner(), step: retire(learner(), 3),
			blocked: []string{"ScalingDown of demo-3"},
		},
		"the spec admits none of the nodes to which it can be attached": {
			cluster: learner().With(onNodes(4)).Member(3, func(m *state.Member) { m.Volume.PV.Excluded = true }),
			step:    retire(learner(), 3),
			blocked: []string{"ScalingDown of demo-3: spec.podTemplate | node-3"},
		},
		"not when it can be attached to another node": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.PV.Hosts = []string{"node-0", "node-3"} }),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"not when the node is open again": {cluster: learner().With(onNodes(4)), blocked: []string{"ScalingUp: demo-3"}},
		"not while it runs there": {
			cluster: learner().Member(3, func(m *state.Member) { m.Pod.Node = "node-3" }), blocked: []string{"ScalingUp: demo-3"},
		},
		"not when it never ran: the next one would fare no better": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.Node = "" }), blocked: []string{"ScalingUp: demo-3"},
		},
		"not where volumes may not be read": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.PV = nil }), blocked: []string{"ScalingUp: demo-3"},
		},
	}.run(t)
}
