package plan_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func quotaOf(size string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{QuotaBackendBytes: new(resource.MustParse(size))}
	}
}

func TestSpace_Quota_Edit(t *testing.T) {
	// The quota of 8Gi is 3276 MiB. demo-0 leads.
	three := func() *statetest.Builder { return statetest.Formed(3).Volumes("8Gi").PDB(3) }
	large := func() *statetest.Builder {
		b := statetest.Formed(3).Spec(quotaOf("12Gi")).Volumes("20Gi").PDB(3).Database("10Gi", "9Gi", 0, 1, 2)
		return b.Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil })
	}
	scenarios{
		"reaches the members": {
			cluster: three().Database("1Gi", "1Gi", 0, 1, 2).Spec(quotaOf("2Gi")),
			blocked: []string{"RollingOut of demo-2: spec.etcd | demo-0, demo-1"},
			step:    steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.etcd changed"},
		},
		"reaches none when the data of one would fill it": {
			cluster: three().Database("1Gi", "1Gi", 1).Spec(quotaOf("1Gi")),
			blocked: []string{"InvalidSpec with action: 1Gi | demo-1 | 80% | etcd.quotaBackendBytes"},
		},
		"waits for files that fit it once they are defragmented": {
			cluster: three().Database("1Gi", "700Mi", 0, 1).Spec(quotaOf("1Gi")), step: defragment(three(), 1),
			blocked: []string{"RollingOut: 1Gi | demo-0, demo-1"},
		},
		"defragmentation waits for the maintenance window": {
			cluster: three().Database("1Gi", "700Mi", 0, 1).Spec(quotaOf("1Gi")).Spec(window("30 13 * * *")),
			wake:    90 * time.Minute,
			blocked: []string{"RollingOut: 1Gi | demo-0, demo-1 | 2026-11-21T13:30:00Z"},
		},
		"is on hold if defragmentation did not help": {
			cluster: three().Database("1Gi", "700Mi", 1).Spec(quotaOf("1Gi")).Member(1, func(m *state.Member) {
				m.Defragmentation = endedAgo(time.Minute, "no answer in time")
			}),
			blocked: []string{"RollingOut: 1Gi | demo-1 | no answer in time"},
			wake:    9 * time.Minute,
		},
		"is on hold if a volume has no space to defragment": {
			cluster: three().Database("6Gi", "2Gi", 1).Spec(quotaOf("3Gi")), blocked: []string{"RollingOut: 3Gi | demo-1"},
		},
		"is on hold if the spec disables defragmentation": {
			cluster: three().Database("1Gi", "700Mi", 1).Spec(quotaOf("1Gi")).
				Spec(defragmentations(v1alpha1.Defragmentation{Mode: new(v1alpha1.DefragmentationDisabled)})),
			blocked: []string{"RollingOut: 1Gi | demo-1 | maintenance.defragmentation"},
		},
		"is on hold if the leader cannot transfer leadership to defragment": {
			cluster: three().With(onNodes(3, 1, 2)).Database("1Gi", "700Mi", 0).Spec(quotaOf("1Gi")),
			blocked: []string{"RollingOut: 1Gi | demo-0"},
		},
		"waits for members that do not report their size": {
			cluster: three().Database("1Gi", "700Mi", 2).Database("100Mi", "90Mi", 0, 1).Unreachable(2).Spec(quotaOf("500Mi")),
			blocked: []string{"StartingMember: demo-2", "RollingOut: 500Mi"},
		},
		"is on hold if an explicit quota that the data needs is removed": {
			cluster: large(), blocked: []string{"InvalidSpec with action: 8Gi | demo-0, demo-1, demo-2"},
		},
		"waits for volumes that are to hold it": {
			cluster: three().Spec(sizeOf("20Gi")).Spec(quotaOf("15Gi")).Request("20Gi", 0, 1, 2),
			blocked: []string{"VolumeGrowing: demo-0-459d40b101f9d5c9 | 8Gi", "VolumeGrowing: 15Gi | 8Gi"},
		},
		"may be raised while data fills the former one": {
			cluster: three().Database("3Gi", "3Gi", 0, 1, 2).Spec(quotaOf("6Gi")),
			blocked: []string{"RollingOut of demo-2: spec.etcd | demo-0, demo-1"},
			step:    steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.etcd changed"},
		},
		"continues if a member with the new quota wrote a larger file from its log": {
			cluster: three().Database("1Gi", "700Mi", 0).Spec(quotaOf("1Gi")).Member(0, func(m *state.Member) { m.Probe.Quota = gib }),
			blocked: []string{"RollingOut of demo-2: spec.etcd | demo-0, demo-1"},
			step:    steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.etcd changed"},
		},
		"does not hold back what has nothing to do with it": {
			cluster: three().Database("3Gi", "3Gi", 0, 1, 2).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(500))}
			}),
			step:    steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.etcd changed"},
			blocked: []string{"RollingOut of demo-2: spec.etcd | demo-0, demo-1"},
		},
	}.run(t)
}

// A restarted member must not get a quota that stops the writes of the whole cluster.
func TestSpace_Quota_OnHoldForStartingMember(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3).Volumes("8Gi").PDB(3) }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    int64
	}{
		"a quota below the data size is withheld":    {three().Database("1Gi", "1Gi", 0, 1, 2).Spec(quotaOf("500Mi")).NoPod(2), 3435973836},
		"a quota beyond the volume size is withheld": {three().Spec(sizeOf("20Gi")).Spec(quotaOf("15Gi")).Request("20Gi", 0, 1, 2).NoPod(2), 8 * gib},
		"a quota that fits is applied":               {three().Database("1Gi", "1Gi", 0, 1, 2).Spec(quotaOf("4Gi")).NoPod(2), 0},
	} {
		t.Run(name, func(t *testing.T) {
			step, starts := plan.Next(row.cluster.Build()).Step.(steps.StartMembers)
			if !starts {
				t.Fatal("no member is started")
			}
			if got := step.Members[0].Incarnation.Quota; got != row.want {
				t.Errorf("it is given a quota of %d bytes instead of the spec's, want %d", got, row.want)
			}
		})
	}
}

func TestSpace_Quota_AppliedAfterHold(t *testing.T) {
	c := statetest.Formed(3).Spec(quotaOf("2Gi")).Volumes("8Gi").PDB(3).Member(1, func(m *state.Member) { m.Pod.Quota = 8 * gib })
	scenarios{"the member restarts": {
		cluster: c, step: steps.DeletePod{Name: memberAt(1), UID: podUID(1), Why: "it must load the quota from the spec"},
		blocked: []string{"RollingOut of demo-1"},
	}}.run(t)
}
