package plan_test

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// An ephemeral member that has to load other CAs cannot restart on its data: another takes its place first.
func TestScale_Relocation_SurgeSlot(t *testing.T) {
	three := func() *statetest.Builder { return outdated(withoutVolumes(3)) }
	// four is the cluster when the member in the surge slot votes, having loaded what is trusted now.
	four := func() *statetest.Builder {
		return outdated(statetest.Ephemeral(4).Replicas(3).TLS()).Load(3).Member(3, surge).PDB(4)
	}
	without := func(b *statetest.Builder, slot int) *statetest.Builder {
		return b.With(func(c *state.Cluster) { c.Members = append(c.Members[:slot:slot], c.Members[slot+1:]...) })
	}
	record := func(slot int) steps.Step { return steps.Retire{Name: memberAt(slot), PodUID: podUID(slot)} }
	removed := func(b *statetest.Builder, slot int, why string) steps.Step {
		return steps.RemoveMember{Name: memberAt(slot), ID: b.ID(slot), Why: why}
	}
	// settled is four when all have loaded what is trusted now.
	settled := func() *statetest.Builder { return statetest.Ephemeral(4).Replicas(3).TLS().Member(3, surge).PDB(4) }
	leading := four().ID
	scenarios{
		"first one more is added, in the lowest free slot": {
			cluster: three(), step: secureLearner(3), blocked: []string{"RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			ensures: []steps.Step{budget(2)},
		},
		"not while another member is unhealthy, and none is removed for that": {
			cluster: three().Load(1).Crash(1), pending: []string{"RotatingCA: demo-0, demo-2"},
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-2: demo-0", "RotatingCA: demo-2 | demo-1"},
		},
		"a removal that was recorded too early is withdrawn": {
			cluster: three().Retire(2), step: steps.Resume{Name: memberAt(2), PodUID: podUID(2)},
			blocked: []string{"RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
		},
		"the addition continues while the relocation is wanted": {
			cluster: outdated(statetest.Ephemeral(3).Learner(3).TLS()), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			step:    start(surgeLaunch(3)),
			blocked: []string{"ScalingUp: demo-3", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"the learner is removed when the relocation is no longer wanted": {
			cluster: statetest.Ephemeral(3).Learner(3).TLS(), step: removed(statetest.Ephemeral(3).Learner(3).TLS(), 3, "etcd has 3 voters already"),
			blocked: []string{"ScalingDown of demo-3"},
		},
		"then the removal of the member with the highest slot is recorded": {
			cluster: four(), step: record(2), blocked: []string{"RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			ensures: []steps.Step{budget(4)},
		},
		"and it is removed": {
			cluster: four().Retire(2), step: removed(four(), 2, toLoad),
			blocked: []string{"RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
		},
		"no removal while another member is unhealthy": {
			cluster: four().Crash(1), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"}, blocked: []string{
				"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2", "RotatingCA of demo-2: demo-1",
			},
		},
		"then its slot is filled for the next one": {
			cluster: without(four(), 2).PDB(2), step: secureLearner(2), blocked: []string{"RotatingCA of demo-1: demo-0, demo-3"},
			pending: []string{"RotatingCA: demo-0, demo-1"},
			ensures: []steps.Step{steps.ApplyServices{Clients: true, Slots: []int{0, 1, 3}}},
		},
		"the leader comes last, and transfers leadership to a member that stays": {
			cluster: four().Load(1, 2).Leader(0), blocked: []string{"RotatingCA of demo-0"}, pending: []string{"RotatingCA: demo-0"},
			step: steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: leading(0), ToID: leading(1)},
		},
		"at last the member in the surge slot makes room for one in the slot that is left": {
			cluster: without(settled(), 0).Leader(1).PDB(2), step: secureLearner(0), blocked: []string{"MovingMember of demo-3"},
		},
		"the learner in that slot is promoted": {
			cluster: settled().Member(0, func(m *state.Member) { m.Learner = true }).Leader(1).PDB(2),
			blocked: []string{"ScalingUp of demo-0: minAvailable 3", "ScalingUp: demo-0", "MovingMember of demo-3"},
		},
		"the surge member is removed": {
			cluster: settled().Retire(3), step: removed(settled(), 3, "the spec asks for 3 voters, and etcd has 4"),
		},
		"the surge member stays if more members are wanted by then": {
			cluster: without(settled(), 0).Leader(1).Replicas(5).PDB(2), step: secureLearner(0),
		},
		"a single member is relocated as well": {
			cluster: outdated(withoutVolumes(1)), step: secureLearner(1), blocked: []string{"RotatingCA of demo-0"},
			pending: []string{"RotatingCA: demo-0"},
		},
		"an unreachable member is removed at once if all others are healthy": {
			cluster: three().Unreachable(1).PDB(3), step: record(1),
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
		},
	}.run(t)
}

// spec.replicas may have changed since the member in the surge slot was added, so nothing records why it was added.
func TestScale_Relocation_RecordsSurgeMember(t *testing.T) {
	// voters are those in the slots, of which so many are wanted.
	voters := func(replicas int, slots ...int) *statetest.Builder {
		return statetest.Formed(4).Replicas(replicas).PDB(len(slots)).With(func(c *state.Cluster) {
			c.Members = slices.DeleteFunc(c.Members, func(m state.Member) bool { return !slices.Contains(slots, m.Slot) })
			c.Etcd.Leader = c.Members[0].ID
			for i := range c.Members {
				c.Members[i].Probe.Leader = c.Members[0].ID
			}
		})
	}
	id := metadata.FormatID(statetest.Formed(4).ID(2))
	relocating := func() *statetest.Builder {
		return voters(3, 0, 1, 2, 3).With(annotated(v1alpha1.AnnotationReplaceMember, id))
	}
	marked := func(m *state.Member) { m.Volume.Surge = true }
	left := func(m *state.Member) { m.Volume.Surge, m.Volume.ScaledDown = true, true }
	record := func(slot int) steps.Step {
		return steps.RecordSurge{Member: memberAt(slot), Volume: volume(statetest.Formed(4), slot)}
	}
	retire := func(slot int) steps.Step {
		return steps.Retire{Name: memberAt(slot), Volume: volume(statetest.Formed(4), slot)}
	}
	scenarios{
		"before the member that it stands in for is removed": {cluster: relocating(), step: record(3), blocked: []string{"MovingMember of demo-2"}},
		"then the removal continues": {
			cluster: relocating().Member(3, marked), step: retire(2), blocked: []string{"MovingMember of demo-2"},
		},
		"a surge member is relocated back": {
			cluster: voters(3, 0, 1, 3).Member(3, marked), step: addLearner(2), blocked: []string{"MovingMember of demo-3"},
		},
		"also before a scale-down leaves only that member": {
			cluster: voters(1, 1, 2).Leader(1),
			step:    steps.RecordSurge{Member: "demo-1", Volume: volume(statetest.Formed(4), 1), ScaledDown: true},
		},
		"that scale-down removes the others, not the member that stays": {
			cluster: voters(1, 1, 2).Leader(1).Member(1, left), step: retire(2),
		},
		"after that scale-down the member moves back, if a dry run passes": {
			cluster: voters(1, 1).Leader(1).Member(1, left).With(func(c *state.Cluster) { c.ExtraMemberDryRun = &state.DryRun{} }),
			step:    addLearner(0),
		},
		"a refusal blocks nothing": {
			cluster: voters(3, 0, 1, 3).Member(3, left).With(func(c *state.Cluster) {
				c.ExtraMemberDryRun = &state.DryRun{Refusal: "ResourceQuota room is exceeded"}
			}),
		},
		"after the scale-down of an earlier release the member is relocated back": {
			cluster: voters(1, 1).Leader(1).Member(1, marked).With(func(c *state.Cluster) { c.MemberServices = []int{1, 2} }),
			step:    addLearner(0), blocked: []string{"MovingMember of demo-1"},
		},
		"not when what stays is in the wanted slots": {cluster: voters(3, 0, 1, 2, 3), step: retire(3)},
		"not before the last removal":                {cluster: voters(1, 1, 2, 3).Leader(1), step: retire(3)},
	}.run(t)
}

// surge marks a member as one in the surge slot.
func surge(m *state.Member) { m.Pod.Surge = true }

// surgeLaunch is the launch of the learner in the surge slot beside three members.
func surgeLaunch(slot int) steps.Launch {
	b := outdated(statetest.Ephemeral(3).Learner(slot).TLS())
	c := b.Build()
	return steps.Launch{
		Name: metadata.MemberName(statetest.Name, slot),
		Incarnation: state.Incarnation{
			Slot: slot, Generation: c.Latch.Generation, Token: c.Latch.Token, Size: 3, ClusterID: c.Latch.ClusterID,
			MemberID: b.ID(slot), PeerURL: metadata.PeerURL(c.Object, slot), Version: statetest.Version, Surge: true,
		},
		Start: state.Start{
			InitialCluster: b.List(0, 1, 2, slot), Existing: true, Trust: c.TLS.Trust, Certificates: c.TLS.Revision(),
		},
		First: true,
	}
}
