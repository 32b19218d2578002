package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/steps"
)

func unmanaged(c *state.Cluster) {
	c.Etcd.Unmanaged = []state.UnmanagedMember{{ID: 0xbeef, PeerURLs: []string{"http://10.0.0.9:2380"}}}
}

func TestGuards_QuorumLost(t *testing.T) {
	scenarios{
		"members that do not run are started again on their volumes, all at once": {
			cluster: statetest.Formed(3).NoPod(1, 2).Unlisted(),
			step:    startTogether(resumed(3, 1), resumed(3, 2)),
			blocked: []string{"QuorumLost: demo-1 | demo-2 | demo-0", "StartingMember: demo-0"},
		},
		"volumes that only an out-of-service node can attach are reported to the user": {
			cluster: statetest.Formed(3).Crash(1, 2).Unlisted().Member(1, func(m *state.Member) {
				m.Pod.Node, m.Volume.PV = "", &state.PV{Searched: true, Hosts: []string{"node-1"}}
			}).With(func(c *state.Cluster) { c.Nodes["node-1"] = state.Node{OutOfService: true} }),
			blocked: []string{"QuorumLost", "StartingMember: CrashLoopBackOff | node-1"},
		},
		"Pods that wait for volumes that are gone, after a restart of their nodes, are named": {
			cluster: statetest.Formed(3).Crash(1, 2).Unlisted().Member(2, func(m *state.Member) {
				m.Volume.PVGone, m.Pod.Waiting = true, "ContainerCreating"
			}), blocked: []string{"QuorumLost", "StartingMember: demo-2 | ContainerCreating | PersistentVolume"},
		},
		"all members are started again if no Pod is left": {
			cluster: statetest.Formed(3).NoPod(0, 1, 2).Unlisted(),
			step:    startTogether(resumed(3, 0), resumed(3, 1), resumed(3, 2)),
			blocked: []string{"QuorumLost"},
		},
		"a crashed member gets the newest template": {
			cluster: statetest.Formed(3).Crash(0, 1).Outdate(0, 1, 2).Unlisted(),
			step: steps.DeletePod{Name: "demo-0", UID: podUID(0),
				Why: "it is not running, and the spec has changed"},
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"nothing is added": {
			cluster: statetest.Formed(3).Replicas(5).Crash(1, 2).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember"},
		},
		"nothing is removed, whatever spec.replicas says": {
			cluster: statetest.Formed(5).Replicas(1).Crash(2, 3, 4).Retire(4).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember"},
		},
		"nothing is removed while a list is there, but no linearizable read": {
			cluster: statetest.Formed(3).Replicas(1).PDB(3).NotServing(),
			blocked: []string{"QuorumLost", "ScalingDown: 1 | 3"},
		},
		"a retired volume is not started, even without a quorum": {
			cluster: statetest.Formed(3).NoPod(2).Unlisted().Member(2, func(m *state.Member) { m.Volume.Retired = true }),
			blocked: []string{"QuorumLost", "StartingMember: demo-2-"},
		},
		"retired volumes stay": {
			cluster: statetest.Formed(3).LeftoverVolume(3, true).Crash(1, 2).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember"},
		},
		"the PDB stays as it is": {
			cluster: statetest.Formed(3).Crash(1, 2).Unlisted(), absent: []steps.Step{steps.ApplyDisruptionBudget{}},
			blocked: []string{"QuorumLost", "StartingMember"},
		},
		"voters that the operator cannot reach are no lost quorum while etcd serves": {
			cluster: statetest.Formed(3).Replicas(1).Unreachable(1, 2),
			blocked: []string{"MemberUnhealthy: demo-1", "StartingMember: demo-1", "ScalingDown of demo-0: 0 of 2 | 2"},
		},
		"a list that cannot be read although etcd serves forbids changes of the membership": {
			cluster: statetest.Formed(3).Replicas(1).Unlisted().Leader(0).With(func(c *state.Cluster) {
				c.Etcd.Serving, c.Etcd.Err = true, "permission denied"
			}),
			blocked: []string{"ObservationFailed"},
		},
		"all ephemeral members lost is a loss, and never a new bootstrap": {
			cluster: statetest.Ephemeral(3).NoPod(0, 1, 2).Unlisted(),
			blocked: []string{"QuorumLost: status.quorumLoss", "QuorumLost"},
		},
		"two of three ephemeral members lost require user action": {
			cluster: statetest.Ephemeral(3).Lose(1, 2),
			blocked: []string{
				"QuorumLost with action: demo-0 | etcdctl snapshot save", "QuorumLost", "StartingMember: demo-0",
			},
		},
		"a cluster that lost all volumes reports how to start empty": {
			cluster: statetest.Formed(3).NoPod(0, 1, 2).NoVolume(0, 1, 2).Unlisted(),
			blocked: []string{"QuorumLost: spec.recovery.quorumLossID | spec.recovery.confirmMissing", "QuorumLost"},
		},
		"volumes that cannot be read are no loss of data": {
			cluster: statetest.Formed(3).NoPod(0, 1, 2).NoVolume(0, 1, 2).Unlisted().With(func(c *state.Cluster) {
				c.Leftovers.Foreign = []state.ForeignObject{{Kind: "PersistentVolumeClaim", Name: "demo-0-1",
					Problem: "no version"}}
			}),
			blocked: []string{"OwnershipConflict with action: PersistentVolumeClaim | demo-0-1", "QuorumLost"},
		},
	}.run(t)
}

// A member that etcd lists at an address of no slot may be one of ours whose peer URL a user changed: its Pod and volume
// then look like those of a removed member.
func TestGuards_UnmanagedMembers(t *testing.T) {
	scenarios{
		"forbid a scale-up": {
			cluster: statetest.Formed(3).Replicas(5).With(unmanaged),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingUp: 5 | 3"},
		},
		"forbid a scale-down": {
			cluster: statetest.Formed(3).Replicas(1).With(unmanaged),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingDown: 1 | 3"},
		},
		"forbid a promotion": {
			cluster: statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3).Seal(3).
				Member(3, func(m *state.Member) { m.Pod.Voter = true }).PDB(3).With(unmanaged),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingUp: demo-3"},
		},
		"let a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(unmanaged), step: start(resumed(3, 1)),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "MemberUnhealthy: demo-1"},
		},
		"no volume is retired meanwhile": {
			cluster: statetest.Formed(2).Replicas(3).LeftoverVolume(2, false).With(unmanaged),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingUp: 3 | 2"},
		},
		"no Pod is deleted meanwhile": {
			cluster: statetest.Formed(2).Replicas(3).Leftover(2, true).With(unmanaged),
			blocked: []string{
				"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingDown about demo-2",
				"ScalingUp: 3 | 2",
			},
		},
		"no volume is deleted meanwhile": {
			cluster: statetest.Formed(2).Replicas(3).LeftoverVolume(2, true).With(unmanaged),
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380", "ScalingUp: 3 | 2"},
		},
		"count as voters that may be needed, for the PDB": {
			cluster: statetest.Formed(3).With(unmanaged), ensures: []steps.Step{budget(3)},
			blocked: []string{"UnmanagedMember with action: beef | 10.0.0.9 | 2380"},
		},
	}.run(t)
}

func TestGuards_UnmanagedMembers_WithoutQuorum(t *testing.T) {
	outvoted := func() *statetest.Builder { return statetest.Formed(1).Replicas(1).Lose().With(unmanaged) }
	inspected := func() *statetest.Builder {
		return outvoted().Inspect(0, 2, 9).Report(func(i *state.Inspection) {
			i.Report.Voters, i.Report.Names = append(i.Report.Voters, 0xbeef), map[uint64]string{0xbeef: "10"}
		})
	}
	silent := func(m *state.Member) {
		m.Probe, m.Pod.Ready, m.Pod.NotReadySince = state.Probe{Err: "no answer in time"}, false, ago(time.Hour)
	}
	for name, b := range map[string]*statetest.Builder{
		"the volume is inspected at once":                   outvoted(),
		"also if the member restarted before that was seen": statetest.Formed(1).Replicas(1).Lose().Member(0, silent),
	} {
		if ensureLike(plan.Next(b.Build()), steps.InspectVolume{}) == nil {
			t.Errorf("%s: no inspection", name)
		}
	}
	if ensureLike(plan.Next(statetest.Formed(3).Crash(2).Lose().With(unmanaged).Build()), steps.InspectVolume{}) != nil {
		t.Error("a volume is inspected, although the cluster's own members are a majority")
	}
	advices{
		"the member is named": {inspected(), []string{"beef", "10.0.0.9"}, []string{"delete pod", "lost its data"}},
	}.run(t)
	wayOut := []string{"quorate backup demo", "quorate recover demo"}
	p := plan.Next(inspected().Build()).Problems.Find(v1alpha1.ReasonUnmanagedMember)
	if p == nil || !containsInOrder(p.Action.String(), wayOut) || !containsInOrder(remedy.MostPromisingAction(outvoted().Build()).String(), wayOut) {
		t.Errorf("the advice is not to save a snapshot and recover: %+v", p)
	}
	loss := lossOf(t, inspected())
	if !loss.AllMissingWereAddedByHand() || loss.Missing[0].Name != "beef" || loss.Missing[0].NodeDown || loss.ChosenSurvivor() == nil {
		t.Errorf("the loss is %+v, want demo-0 chosen, and only beef missing and not fenced", loss)
	}
	nextSteps{
		"no recovery before the added member is confirmed": {inspected().Consent(loss.ID), nil, ""},
		"with consent": {inspected().Consent(loss.ID, "beef"), steps.BeginRecovery{}, ""},
	}.run(t)
}
