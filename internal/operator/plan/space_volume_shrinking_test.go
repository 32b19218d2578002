package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// A volume of 4Gi gives a quota of 1.6Gi.
func TestSpace_VolumeShrinking_Relocation(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3).Volumes("8Gi").Spec(sizeOf("4Gi")) }
	four := func() *statetest.Builder {
		b := statetest.Formed(4).Replicas(3).Volumes("8Gi").Spec(sizeOf("4Gi")).Grown("4Gi", 3).PDB(4)
		return b.Member(3, func(m *state.Member) { m.Volume.Surge, m.Pod.Args = true, b.Args(3, m.ID, m.Pod.Version) })
	}
	before := resumed(3, 1)
	before.Incarnation.QuotaSize = 8 * gib
	recorded := func(size int64) func(*state.Cluster) {
		return func(c *state.Cluster) {
			for _, m := range c.Members {
				m.Volume.SizeInSpec = size
			}
		}
	}
	stays := []string{"MovingMember: 819Mi"}
	scenarios{
		"one more is added first": {
			cluster: three(), step: addLearner(3),
			blocked: []string{"MovingMember of demo-2: 8Gi | storage.size | 4Gi | demo-0, demo-1"},
		},
		"then the member with the highest slot leaves": {
			cluster: four(), step: retire(four(), 2),
			blocked: []string{"MovingMember of demo-2: 8Gi | storage.size | 4Gi | demo-0, demo-1"},
		},
		"no relocation if the data would have no room to grow": {
			cluster: three().Database("820Mi", "820Mi", 1), pending: stays,
		},
		"relocation continues while the data still fits": {
			cluster: four().Database("820Mi", "820Mi", 1), step: retire(four(), 2),
			blocked: []string{"MovingMember of demo-2: 8Gi | storage.size | 4Gi | demo-0, demo-1"},
		},
		"relocation continues if a relocated member's file is large but holds little data": {
			cluster: four().Database("1400Mi", "100Mi", 3), step: retire(four(), 2),
			blocked: []string{"MovingMember of demo-2: 8Gi | storage.size | 4Gi | demo-0, demo-1"},
		},
		"no relocation before every member has reported its database size": {
			cluster: three().NoPod(1), step: start(before),
		},
		"no relocation from volumes that may grow automatically": {cluster: three().MaxSize("16Gi")},
		"no endless relocation from volumes that grew automatically or that a webhook enlarged": {
			cluster: three().With(recorded(4 * gib)), pending: []string{"MovingMember: 8Gi | storage.size | 4Gi"},
		},
		"no relocation if a former operator did not record the size": {
			cluster: three().With(recorded(0)), pending: []string{"MovingMember: 8Gi | storage.size | 4Gi"},
		},
		"no relocation from a volume that merely turned out larger than its request": {
			cluster: statetest.Formed(3).Volumes("4Gi").Member(0, func(m *state.Member) { m.Volume.Capacity = 10 * gib }),
		},
		"no relocation while the expansion that was lowered has not happened": {
			cluster: statetest.Formed(3).Volumes("8Gi").Request("16Gi", 0, 1, 2).Spec(sizeOf("12Gi")),
			blocked: []string{"VolumeGrowing"},
		},
	}.run(t)
}

func TestSpace_VolumeShrinking_SmallerVolumes(t *testing.T) {
	mixed := func() *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Spec(sizeOf("4Gi")).Grown("4Gi", 2)
	}
	full := mixed().Database("1400Mi", "1400Mi", 0)
	silent := mixed().With(func(c *state.Cluster) {
		c.Etcd.Serving, c.Etcd.Listed = false, false
	}).NoPod(0, 1, 2)
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		ensures []steps.Step
		absent  []steps.Step
	}{
		"a smaller volume is not expanded again": {cluster: mixed(), absent: []steps.Step{steps.ResizeVolumes{}}},
		"it is not expanded while the database sizes are unknown": {
			cluster: silent, absent: []steps.Step{steps.ResizeVolumes{}},
		},
		"it is expanded when the data needs the room": {
			cluster: full, ensures: []steps.Step{resize(full, 8*gib, sameSize, 2)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			scenarioEnsures(t, plan.Next(row.cluster.Build()), row.ensures, row.absent)
		})
	}
}

// Found by the simulation: the only member restarted forever, because without it etcd's list cannot be read, and its
// predecessor's leftover PVC counted.
func TestSpace_Quota_IgnoresReboundPVC(t *testing.T) {
	b := statetest.Formed(2).Replicas(1).Volumes("8Gi").NoPod(0, 1).Unlisted().Member(1, func(m *state.Member) {
		m.Volume.Capacity, m.Volume.PersistentVolume = 4*gib, "of a backup"
	})
	step, ok := plan.Next(b.Build()).Step.(steps.StartMembers)
	if !ok {
		t.Fatalf("step is %+v, want the start of a member", step)
	}
	if in := step.Members[0].Incarnation; in.QuotaSize != 0 {
		t.Errorf("the quota follows from %d bytes, want what the spec says", in.QuotaSize)
	}
}

// The record distinguishes volumes that are to shrink from those that grew for another reason than the spec.
func TestSpace_VolumeShrinking_RecordsSizeInSpec(t *testing.T) {
	sized := func(spec string) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Spec(sizeOf(spec))
	}
	recorded := func(size int64) func(*state.Member) {
		return func(m *state.Member) { m.Volume.SizeInSpec = size }
	}
	on := func(slot int, size int64) steps.Step {
		return steps.RecordSizeInSpec{Volume: volume(sized("8Gi"), slot), Size: size}
	}
	none := []steps.Step{steps.RecordSizeInSpec{}}
	shrunk := sized("4Gi").Grown("4Gi", 2).Member(2, recorded(4*gib)).Database("1400Mi", "1400Mi", 0)
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		ensures []steps.Step
		absent  []steps.Step
	}{
		"on volumes of a former release": {
			cluster: sized("8Gi").Member(1, recorded(0)), ensures: []steps.Step{on(1, 8*gib)},
		},
		"when it is raised to what the volumes have already": {
			cluster: sized("8Gi").Member(0, recorded(4*gib)), ensures: []steps.Step{on(0, 8*gib)},
		},
		"but not when it is lowered: the volumes are to shrink": {cluster: sized("4Gi"), absent: none},
		"with the expansion of one that had shrunk already, so that it shrinks again with the others": {
			cluster: shrunk, ensures: []steps.Step{resize(shrunk, 8*gib, sameSize, 2)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			scenarioEnsures(t, plan.Next(row.cluster.Build()), row.ensures, row.absent)
		})
	}
}

func TestSpace_VolumeShrinking_NewMemberVolume(t *testing.T) {
	joining := func(size string) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Spec(sizeOf(size)).Replicas(5).Learner(3)
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		size    int64 // also the size that its quota follows, and the recorded size
	}{
		"has the size of the spec":                                       {cluster: joining("8Gi")},
		"also when that is less than the others have, and the data fits": {cluster: joining("4Gi")},
		"otherwise has the size of the others":                           {cluster: joining("4Gi").Database("4Gi", "4Gi", 0), size: 8 * gib},
	} {
		t.Run(name, func(t *testing.T) {
			step, ok := plan.Next(row.cluster.Build()).Step.(steps.StartMembers)
			if !ok {
				t.Fatalf("step is %+v, want the start of a member", step)
			}
			in := step.Members[0].Incarnation
			if in.VolumeSize != row.size || in.QuotaSize != row.size || in.SizeInSpec != row.size {
				t.Errorf("its volume has %d bytes, its quota follows from %d, and %d are recorded, want %d for all (0: as the "+
					"spec says)", in.VolumeSize, in.QuotaSize, in.SizeInSpec, row.size)
			}
		})
	}
}
