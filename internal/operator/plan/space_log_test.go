package plan_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestSpace_Log_CanFillVolume(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3).Volumes("8Gi") }
	scenarios{
		"a log that fits is not reported": {cluster: three()},
		"members started by a former release are reported": {
			cluster: three().FormerLog(0, 2),
			pending: []string{"AsSpecified: demo-0, demo-2 | 8Gi"},
		},
		"not where the volumes have room for it": {cluster: statetest.Formed(3).Volumes("100Gi").FormerLog(0, 1, 2)},
		"small volumes are reported": {
			cluster: three().Volumes("1Gi"),
			pending: []string{"AsSpecified: 1Gi"},
		},
		"data in memory that has no limit of its own": {
			cluster: statetest.Ephemeral(3).Spec(inMemory).Template(func(*v1alpha1.EtcdClusterSpec) {}, 0, 1, 2),
			pending: []string{"AsSpecified: 256Mi"},
		},
		"not reported while there is another problem": {
			cluster: three().Volumes("1Gi").Crash(2), blocked: []string{"StartingMember: demo-2"},
		},
		"a large snapshotCount in the spec is reported": {
			cluster: three().Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(10000))}
			}).Volumes("8Gi"),
			pending: []string{"AsSpecified: 8Gi | etcd.snapshotCount"},
		},
	}.run(t)
}

// If Kubernetes then refuses the expansion, the advice to raise the size would contradict the advice to set it back.
func TestSpace_Log_NoAdviceOnceLargerVolumesAreRequested(t *testing.T) {
	d := plan.Next(statetest.Formed(3).Volumes("1Gi").Spec(sizeOf("2Gi")).Build())
	for _, problem := range d.Problems {
		if strings.Contains(problem.Text(), "write-ahead log") {
			t.Errorf("the status says: %s", problem.Text())
		}
	}
}

// inMemory is a change that was always accepted.
func inMemory(s *v1alpha1.EtcdClusterSpec) {
	s.Storage.Ephemeral = &v1alpha1.EphemeralStorage{Medium: new(v1alpha1.EphemeralMemory)}
	s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
		Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")},
	}}}
}

// A version edit reaches members on volumes by a new Pod, which brings the flags; a Pod that holds the data stays.
func TestSpace_Log_BoundedByNextVersionEdit(t *testing.T) {
	edit := func(s *v1alpha1.EtcdClusterSpec) { s.Version = new("3.6.17") }
	onVolumes := statetest.Formed(3).Volumes("8Gi").PDB(3).FormerLog(0, 1, 2).Spec(edit)
	restart, ok := plan.Next(onVolumes.Build()).Step.(steps.DeletePod)
	if !ok || restart.Name != memberAt(2) {
		t.Errorf("on volumes the step is %v, want that the Pod of demo-2 is created again", restart)
	}
	step := plan.Next(statetest.Ephemeral(3).PDB(3).FormerLog(0, 1, 2).Spec(edit).Build()).Step
	if _, patches := step.(steps.PatchPod); !patches {
		t.Errorf("with ephemeral storage the step is %v, want that a Pod is patched", step)
	}
}

func TestSpace_Log_GrowsSmallVolumes(t *testing.T) {
	small := func() *statetest.Builder {
		return statetest.Formed(3).Volumes("512Mi").MaxSize("10Gi").Database("30Mi", "20Mi", 0, 1, 2)
	}
	grows := small()
	scenarioEnsures(t, plan.Next(grows.Build()), []steps.Step{resize(grows, 2*gib, crowded, 0, 1, 2)}, nil)
	// Larger volumes bring a larger quota, and that a restart, which no upgrade of the operator may cause.
	scenarioEnsures(t, plan.Next(small().FormerLog(1).Build()), nil, []steps.Step{steps.ResizeVolumes{}})
}

func TestSpace_Log_DefragmentationLeavesRoom(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3).Spec(quotaOf("6Gi")).Volumes("8Gi") }
	scenarios{
		"beside the file, the copy and the log": {cluster: three().Database("4Gi", "2Gi", 2), step: defragment(three(), 2)},
		"not if the copy would use the fifth reserved for the log": {
			cluster: three().Database("5Gi", "2Gi", 2),
			pending: []string{"Defragmenting of demo-2: storage.size", "AsSpecified: 6Gi | 15Gi"},
		},
	}.run(t)
}
