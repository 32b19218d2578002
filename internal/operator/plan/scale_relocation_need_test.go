package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func class(name string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new(name) }
}

// of makes the volume one that was asked for with a class and got an actual one.
func of(asked, actual string) func(*state.Member) {
	return func(m *state.Member) { m.Volume.StorageClass, m.Volume.ActualStorageClass = asked, actual }
}

func TestScale_Relocation_StorageClass(t *testing.T) {
	slow := func(voters int) *statetest.Builder {
		b := statetest.Formed(voters).Replicas(voters).Spec(class("fast"))
		for slot := range voters {
			b.Member(slot, of("slow", "slow"))
		}
		return b
	}
	surge := func(m *state.Member) { m.Volume.Surge = true; of("fast", "fast")(m) }
	four := func() *statetest.Builder {
		b := statetest.Formed(4).Replicas(3).Spec(class("fast")).PDB(4).Member(3, surge)
		for slot := range 3 {
			b.Member(slot, of("slow", "slow"))
		}
		return b
	}
	scenarios{
		"one more is added first": {
			cluster: slow(3), step: addLearner(3),
			blocked: []string{`MovingMember of demo-2: StorageClass | "slow" | "fast" | demo-0, demo-1`},
		},
		"a single member is relocated in the same way": {
			cluster: slow(1), step: addLearner(1), blocked: []string{`MovingMember of demo-0: StorageClass | "slow" | "fast"`},
		},
		"then the member with the highest slot leaves": {
			cluster: four(), step: retire(four(), 2),
			blocked: []string{`MovingMember of demo-2: StorageClass | "slow" | "fast" | demo-0, demo-1`},
		},
		"a member that does not run is started first, and none leaves meanwhile": {
			cluster: four().NoPod(2), step: start(resumed(4, 2)),
			blocked: []string{"MovingMember of demo-2: StorageClass"},
		},
		"a member that does not run is started on its old volume, and none is removed": {
			cluster: slow(3).NoPod(1), step: start(resumed(3, 1)),
			blocked: []string{"MovingMember of demo-1: StorageClass"},
		},
		"a learner on a volume of another class than is wanted by now is removed": {
			cluster: slow(3).Learner(3).Launch(3).Member(3, of("slow", "slow")), step: retire(slow(3).Learner(3), 3),
			blocked: []string{
				`ScalingDown of demo-3: StorageClass | "slow" | "fast"`,
				`MovingMember of demo-2: StorageClass | "slow"`,
			},
		},
		"a learner whose volume cannot be provisioned is waited for, and nothing is lost": {
			cluster: slow(3).Learner(3).Launch(3).Member(3, of("fast", "fast")).Member(3, func(m *state.Member) {
				m.Volume.PersistentVolume = ""
			}), blocked: []string{"ScalingUp: demo-3 | demo-3-00000000000000a3", "MovingMember of demo-2"}, ensures: []steps.Step{budget(2)},
		},
		"the relocation ends when the class is edited back": {
			cluster: slow(3).Spec(class("slow")).Learner(3).Launch(3).Member(3, of("fast", "fast")),
			step:    retire(slow(3).Learner(3), 3), blocked: []string{"ScalingDown of demo-3"},
		},
		"no relocation when the spec no longer names a class": {
			cluster: slow(3).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil }),
		},
		"no relocation when the default class is named": {
			cluster: slow(3).Member(0, of("", "fast")).Member(1, of("", "fast")).Member(2, of("", "fast")),
		},
		"no endless relocation when a webhook changes the class of PVCs": {
			cluster: slow(3).Member(0, of("fast", "encrypted")).Member(1, of("fast", "encrypted")).Member(2, of("fast", "encrypted")),
		},
	}.run(t)
}

// A member is relocated if the spec allows no node that can attach its volume.
func TestScale_Relocation_NoAllowedNode(t *testing.T) {
	apart := func(m *state.Member) {
		m.Volume.PV = &state.PV{Searched: true, Hosts: []string{"node-1"}, Excluded: true}
	}
	near := func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true, Hosts: []string{"node-1"}} }
	upgraded := func() *statetest.Builder {
		return statetest.Formed(3).RunVersion("3.5.35", 0, 1, 2).ClusterVersion("3.5").Spec(version("3.6.16")).
			With(established("3.5.35")).PDB(3)
	}
	downgraded := func() *statetest.Builder {
		return statetest.Formed(3).RunVersion("3.6.16", 0, 1, 2).ClusterVersion("3.6").Spec(version("3.5.35")).
			With(established("3.6.16")).With(told("", "3.6")).PDB(3)
	}
	inPods := func() *statetest.Builder {
		return statetest.Ephemeral(3).ClusterVersion("3.6").Spec(version("3.7.3")).PDB(3).
			Member(2, func(m *state.Member) { m.Pod.Args = m.Pod.Args[1:] })
	}
	scenarios{
		"after an edit of the template": {
			cluster: statetest.Formed(3).Member(1, apart).Outdate(1), step: addLearner(3),
			blocked: []string{"MovingMember of demo-1: spec.podTemplate"},
		},
		"not if an allowed node can attach the volume": {
			cluster: statetest.Formed(3).Member(1, near).Outdate(1),
			blocked: []string{"RollingOut of demo-1: spec.restartedAt | minAvailable 3", "RollingOut of demo-1"},
		},
		"not because a node's labels have changed": {cluster: statetest.Formed(3).Member(1, apart)},
		"not if volumes have grown since, and the quota has not": {
			cluster: statetest.Formed(3).Volumes("30Gi").Grown("40Gi", 0, 1, 2).Spec(sizeOf("40Gi")).Member(1, apart),
		},
		"before the minor changes, which takes a new Pod": {
			cluster: upgraded().Member(2, apart), step: addLearner(3),
			blocked: []string{"MovingMember of demo-2: spec.podTemplate | demo-0, demo-1"},
		},
		"the added member is kept, although the upgrade waits while it joins": {
			cluster: upgraded().Member(2, apart).Learner(3).Launch(3),
			blocked: []string{"ScalingUp: demo-3", "Upgrading", "MovingMember of demo-2: spec.podTemplate"},
		},
		"ephemeral members with the flags of a former operator are relocated too": {
			cluster: inPods(), step: addLearner(3), blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16"},
		},
		"not while it is unknown which flags they are to have": {
			cluster: inPods().With(func(c *state.Cluster) { c.PeerService = nil }),
			blocked: []string{"StartingMember", "Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0"},
		},
		"not if a webhook adds the flags, as it would to each new Pod": {
			cluster: inPods().Member(2, func(m *state.Member) {
				m.Pod.Flags = member.FlagsHash(inPods().Args(2, m.ID, m.Pod.Version))
			}), step: patched(inPods(), 2, "3.7.3"), blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0, demo-1"},
		},
		"the member added for an ephemeral one is kept too": {
			cluster: inPods().Learner(3).Launch(3),
			blocked: []string{"ScalingUp: demo-3", "Upgrading", "Upgrading of demo-2: 3.7.3 | 3.6.16"},
		},
		"before a downgrade is enabled, during which no member can be added": {
			cluster: downgraded().Member(1, apart), step: addLearner(3),
			blocked: []string{"Downgrading: 3.5.35", "MovingMember of demo-1: spec.podTemplate"},
		},
	}.run(t)
}

func TestScale_Relocation_SingleMemberOnCordonedNode(t *testing.T) {
	one := func(cordoned ...int) *statetest.Builder {
		return statetest.Formed(1).Replicas(1).With(onNodes(2, cordoned...))
	}
	two := func(cordoned ...int) *statetest.Builder {
		return statetest.Formed(2).Replicas(1).PDB(2).With(onNodes(2, cordoned...)).
			Member(1, func(m *state.Member) { m.Volume.Surge = true })
	}
	scenarios{
		"another one is added first": {
			cluster: one(0), step: addLearner(1), blocked: []string{"MovingMember of demo-0: node-0"},
			ensures: []steps.Step{budget(0)},
		},
		"the new one leads": {
			cluster: two(0), step: moveLeader(two(), 0, 1), blocked: []string{"MovingMember of demo-0: node-0"},
			ensures: []steps.Step{budget(2)},
		},
		"then it leaves": {
			cluster: two(0).Leader(1), step: retire(two(), 0), blocked: []string{"MovingMember of demo-0: node-0"},
		},
		"the new one leaves instead when the node is open again": {cluster: two().PDB(2), step: retire(two(), 1)},
		"three members stay where they are: the PDB lets one at a time be drained": {
			cluster: statetest.Formed(3).With(onNodes(3, 1)), ensures: []steps.Step{budget(2)},
		},
		"no relocation if nodes cannot be read": {
			cluster: one(0).With(func(c *state.Cluster) { c.Nodes = nil }),
		},
	}.run(t)
}
