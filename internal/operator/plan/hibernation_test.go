package plan_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func hibernated(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }

func stop(slot int) steps.Step {
	return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: "the cluster is hibernated"}
}

// stopped takes the members' Pods away, as hibernation does: etcd lists nobody once no majority is left.
func stopped(b *statetest.Builder, slots ...int) *statetest.Builder {
	b.NoPod(slots...)
	running := 0
	for _, m := range b.Build().Members {
		if m.Pod != nil {
			running++
		}
	}
	if running <= len(b.Build().Members)/2 {
		b.Unlisted()
	}
	return b
}

func TestHibernation_StopsMembers(t *testing.T) {
	formed := func(n int) *statetest.Builder { return statetest.Formed(n).Replicas(n).Spec(hibernated) }
	scenarios{
		"followers stop first, from the highest slot down, and the PDB no longer blocks drains": {
			cluster: formed(3), step: stop(2), ensures: []steps.Step{budget(0)},
		},
		"the leader is passed over": {cluster: formed(3).Leader(2), step: stop(1)},
		"the next follower does not wait for the previous one to terminate": {
			cluster: formed(3).Terminate(2), step: stop(1), ensures: []steps.Step{budget(0)},
		},
		"without a leader, the member that applied most stops last": {
			cluster: stopped(formed(5), 4, 3, 2).Member(1, func(m *state.Member) { m.Probe.Applied = 101 }), step: stop(0),
		},
		"the last member waits until the others have terminated": {
			cluster: stopped(formed(3), 2).Terminate(1).Unlisted(), ensures: []steps.Step{budget(0)},
			blocked: []string{"Hibernating: demo-1"},
		},
		"the last member stops":      {cluster: stopped(formed(3), 1, 2), step: stop(0), ensures: []steps.Step{budget(0)}},
		"a single member is stopped": {cluster: formed(1), step: stop(0)},
		"a Pod on a dead node is waited for and reported": {
			cluster: stopped(formed(3), 0, 1).Terminate(2).With(func(c *state.Cluster) { c.Nodes["node-2"] = state.Node{} }),
			blocked: []string{"Hibernating: demo-2 | node-2"},
		},
		"members that do not run are not started": {cluster: formed(3).NoPod(1), step: stop(2)},
		"members that crash are stopped like others": {
			cluster: formed(3).Crash(0, 1, 2).Unlisted(), step: stop(2), ensures: []steps.Step{budget(0)},
		},
		"ephemeral clusters cannot hibernate and keep running": {
			cluster: statetest.Ephemeral(3).Spec(hibernated),
		},
		"a volume that expands only once it is mounted does not block it": {
			cluster: stopped(formed(3), 0, 1, 2).Grown("8Gi", 0, 1, 2).Request("16Gi", 0, 1, 2).Spec(sizeOf("16Gi")),
			pending: []string{"VolumeGrowing"}, ensures: []steps.Step{budget(0)},
		},
		"a paused cluster is left alone": {
			cluster: formed(3).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }),
			blocked: []string{"Paused"},
		},
	}.run(t)
}

func TestHibernation_Waits(t *testing.T) {
	formed := func() *statetest.Builder { return statetest.Formed(3).Spec(hibernated) }
	scenarios{
		"for the end of the bootstrap": {
			cluster: statetest.Bootstrap(3).Spec(hibernated), step: start(launchOf(3, 0), launchOf(3, 1), launchOf(3, 2)),
			blocked: []string{"Bootstrapping: demo-0 | demo-1, demo-2"},
		},
		"for a learner in sync, which is promoted": {
			cluster: formed().Replicas(5).Learner(3).Launch(3).Run(3).Seal(3).PDB(3).
				Member(3, func(m *state.Member) { m.Pod.Voter = true }),
			step:    steps.Promote{Name: "demo-3", ID: statetest.Formed(3).Learner(3).ID(3), PodUID: podUID(3)},
			blocked: []string{"Hibernating of demo-3", "ScalingUp: demo-3"},
		},
		"for a learner that is not in sync, which is removed": {
			cluster: formed().Replicas(5).Learner(3).Launch(3),
			step:    steps.Retire{Name: "demo-3", Volume: volume(statetest.Formed(3).Learner(3), 3)},
			blocked: []string{"Hibernating of demo-3", "ScalingDown of demo-3: spec.hibernated"},
		},
		"for a learner, and no voter that is lost is removed meanwhile": {
			cluster: formed().Replicas(5).Learner(3).Launch(3).NoPod(1).NoVolume(1),
			step:    steps.Retire{Name: "demo-3", Volume: volume(statetest.Formed(3).Learner(3), 3)},
			blocked: []string{"Hibernating of demo-3", "ScalingDown of demo-3: spec.hibernated"},
		},
		"for a learner in sync beside a lost voter, which is promoted": {
			cluster: formed().Replicas(5).Learner(3).Launch(3).Run(3).Seal(3).NoPod(1).NoVolume(1).
				Member(3, func(m *state.Member) { m.Pod.Voter = true }).PDB(3),
			step:    steps.Promote{Name: "demo-3", ID: statetest.Formed(3).Learner(3).ID(3), PodUID: podUID(3)},
			blocked: []string{"Hibernating of demo-3", "ScalingUp: demo-3"},
		},
		"for a learner that does not run, and not until a voter is started, whose Pod may be refused for long": {
			cluster: formed().Replicas(5).Learner(3).Launch(3).NoPod(1),
			step:    steps.Retire{Name: "demo-3", Volume: volume(statetest.Formed(3).Learner(3), 3)},
			blocked: []string{"Hibernating of demo-3", "ScalingDown of demo-3: spec.hibernated"},
		},
		"for the Pod of a removed member": {
			cluster: formed().Leftover(3, true).With(terminateLeftovers),
			blocked: []string{"ScalingDown about demo-3"}, ensures: []steps.Step{budget(4)},
		},
		"for a removal that was about to begin, which is withdrawn": {
			cluster: formed().Replicas(1).Retire(2),
			step:    steps.Resume{Name: "demo-2", Volume: volume(statetest.Formed(3), 2)},
		},
		"for a member that has just started: it must never start empty": {
			cluster: formed().Member(2, func(m *state.Member) { m.Volume.Started, m.Pod.Sealed = false, false }),
			blocked: []string{"Hibernating: demo-2"}, ensures: []steps.Step{budget(2)},
		},
		"for the list, while only the operator cannot reach the members": {
			cluster: formed().Unreachable(0, 1, 2).Unlisted(),
			blocked: []string{"Hibernating: no voter answers"}, absent: []steps.Step{budget(0)},
		},
		"for the list, while those that are ready are a majority if one of the others is a learner": {
			cluster: statetest.Formed(4).Spec(hibernated).NoPod(2, 3).Unreachable(0, 1).Unlisted(),
			blocked: []string{"Hibernating: no voter answers"}, absent: []steps.Step{budget(0)},
		},
		"for the user if a PVC is being deleted: it would vanish with its Pod, so no member stops": {
			cluster: formed().Member(1, func(m *state.Member) { m.Volume.Terminating = true }),
			blocked: []string{"Hibernating with action: demo-1 | demo-1-30f2dc217cfdb1fb"}, ensures: []steps.Step{budget(2)},
		},
		"once the majority has stopped, only the member whose PVC is being deleted keeps running": {
			cluster: stopped(formed(), 0, 2).Member(1, func(m *state.Member) { m.Volume.Terminating = true }),
			blocked: []string{"Hibernating with action: demo-1 | demo-1-30f2dc217cfdb1fb"}, ensures: []steps.Step{budget(0)},
		},
		"for the user if a PersistentVolume is gone: only the Pod holds the data": {
			cluster: formed().Member(1, func(m *state.Member) { m.Volume.PV = &state.PV{Gone: true} }),
			blocked: []string{"Hibernating with action: demo-1 | PersistentVolume"}, ensures: []steps.Step{budget(2)},
		},
		"for the user if a PVC lost its PersistentVolume": {
			cluster: formed().Member(1, func(m *state.Member) { m.Volume.PVGone = true }),
			blocked: []string{"Hibernating with action: demo-1 | PersistentVolume"}, ensures: []steps.Step{budget(2)},
		},
		"for a spec that is refused": {
			cluster: formed().Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Version = new("3.4.1") }),
			blocked: []string{"InvalidSpec with action: spec.version"}, ensures: []steps.Step{budget(2)},
		},
	}.run(t)
}

func TestHibernation_AsleepAndWaking(t *testing.T) {
	asleep := func() *statetest.Builder { return statetest.Formed(3).Spec(hibernated).NoPod(0, 1, 2).Unlisted() }
	tests := map[string]struct {
		cluster *statetest.Builder
		says    string
	}{
		"at rest":                 {asleep(), "Remove spec.hibernated to wake the cluster"},
		"a change of replicas":    {asleep().Replicas(5), "the spec asks for 5 voters, and etcd has 3"},
		"a volume that was lost":  {asleep().NoVolume(1), "no members are running"},
		"certificates of its own": {asleep().TLS(), "no members are running"},
	}
	for name, row := range tests {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.Build())
			if d.Step != nil || len(d.Problems.Blockers())+len(d.Problems.Notes()) > 0 {
				t.Errorf("it does %v, waits for %v and for %v in the background; want nothing", d.Step, d.Problems.Blockers(), d.Problems.Notes())
			}
			if !strings.Contains(d.Hibernated, row.says) {
				t.Errorf("it says %q, want %q in it", d.Hibernated, row.says)
			}
			for _, e := range []steps.Step{steps.ApplyServices{}, steps.ApplyDisruptionBudget{}} {
				if ensureLike(d, e) == nil {
					t.Errorf("%T is missing among %#v", e, d.Ensures)
				}
			}
		})
	}
	awake := asleep().Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil }).
		With(func(c *state.Cluster) { c.PDB = nil })
	scenarios{
		"on waking, all members start on their volumes at once, and none is removed": {
			cluster: awake, step: startTogether(resumed(3, 0), resumed(3, 1), resumed(3, 2)), ensures: []steps.Step{budget(2)},
			blocked: []string{"QuorumLost"},
		},
		"on waking, members start even without nodes: pending Pods trigger an autoscaler": {
			cluster: nodeless(statetest.Formed(3).NoPod(0, 1, 2).Unlisted(), 0, 1, 2),
			step:    startTogether(resumed(3, 0), resumed(3, 1), resumed(3, 2)), blocked: []string{"QuorumLost"},
		},
	}.run(t)
}

// nodeless leaves no node to which the members' volumes could be attached.
func nodeless(b *statetest.Builder, slots ...int) *statetest.Builder {
	for _, slot := range slots {
		b.Member(slot, func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true} })
	}
	return b.With(func(c *state.Cluster) { c.Nodes = map[string]state.Node{} })
}

func TestHibernation_LostVolumes(t *testing.T) {
	asleep := func(n int) *statetest.Builder {
		return statetest.Formed(n).Replicas(n).Spec(hibernated).NoPod([]int{0, 1, 2}[:n]...).Unlisted()
	}
	on := func(b *statetest.Builder, pv state.PV) *statetest.Builder {
		for slot := range 3 {
			b.Member(slot, func(m *state.Member) { m.Volume.PV = &pv })
		}
		return b
	}
	vanish := func(c *state.Cluster) { c.Members = c.Members[1:] }
	for name, tt := range map[string]struct {
		cluster          *statetest.Builder
		warning, blocker string
	}{
		"intact volumes ask for nothing": {cluster: asleep(3)},
		"one of three leaves it Ready":   {cluster: asleep(3).With(vanish), warning: v1alpha1.ReasonMemberLost},
		"so does a lost PersistentVolume": {
			cluster: asleep(3).Member(1, func(m *state.Member) { m.Volume.PVGone = true }), warning: v1alpha1.ReasonMemberLost,
		},
		"two of three need a recovery": {cluster: asleep(3).With(vanish).With(vanish), blocker: v1alpha1.ReasonQuorumLost},
		"so does the only one":         {cluster: asleep(1).With(vanish), blocker: v1alpha1.ReasonQuorumLost},
		"a PVC that cannot be read is not lost": {
			cluster: asleep(3).With(vanish).With(func(c *state.Cluster) {
				c.Leftovers.Foreign = []state.ForeignObject{{Kind: "PersistentVolumeClaim", Name: "demo-0-1", Problem: "no label"}}
			}),
			blocker: v1alpha1.ReasonOwnershipConflict,
		},
		"nor is a network disk whose node was scaled away": {cluster: on(asleep(3), state.PV{Searched: true, Zonal: true})},
		"local volumes get a notice": {
			cluster: on(asleep(3), state.PV{Searched: true, Hosts: []string{"a"}}), warning: reasons.LocalVolumesAsleep.Reason,
		},
		"a local volume is lost with its Node": {cluster: nodeless(asleep(3), 1), warning: v1alpha1.ReasonMemberLost},
		"and so are all of them":               {cluster: nodeless(asleep(3), 0, 1, 2), blocker: v1alpha1.ReasonQuorumLost},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(tt.cluster.Build())
			warning, blocker := "", ""
			for _, p := range d.Problems.Warnings() {
				warning += p.Reason
			}
			for _, p := range d.Problems.Blockers() {
				blocker += p.Reason
			}
			if d.Step != nil || warning != tt.warning || blocker != tt.blocker {
				t.Errorf("step %v, warning %q and blocker %q; want none, %q and %q", d.Step, warning, blocker, tt.warning, tt.blocker)
			}
		})
	}
}
