package resources

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// With reclaimPolicy Retain the data has no owner. Argo CD, where it tracks by label, would prune it.
func TestDataObjects_NotPrunable(t *testing.T) {
	for _, policy := range []v1alpha1.ReclaimPolicy{v1alpha1.ReclaimRetain, v1alpha1.ReclaimDelete} {
		t.Run(string(policy), func(t *testing.T) {
			c := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.ReclaimPolicy = &policy })
			record, err := records.ReseedRecord(c, state.Reseed{})
			if err != nil {
				t.Fatal(err)
			}
			for kind, obj := range map[string]metav1.Object{
				"claim": member.Volume(c, spectest.Bootstrapped(c, 0, "3.6.16")), "latch": records.Latch(c, records.NewLatch(c, 1, spectest.Token, 3, "3.6.16")), "record": record,
			} {
				if metadata.IsPrunable(obj) {
					t.Errorf("the %s has the labels %v and no owner", kind, obj.GetLabels())
				}
			}
		})
	}
}

func TestDataOwner_FollowsReclaimPolicy(t *testing.T) {
	for name, tc := range map[string]struct {
		cluster *v1alpha1.EtcdCluster
		owned   bool
	}{
		"by default volumes are retained":   {spectest.Cluster(), false},
		"Retain":                            {spectest.Cluster(spectest.Reclaim(v1alpha1.ReclaimRetain)), false},
		"Delete":                            {spectest.Cluster(spectest.Reclaim(v1alpha1.ReclaimDelete)), true},
		"ephemeral data goes with its Pods": {spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "")), true},
	} {
		t.Run(name, func(t *testing.T) {
			l := records.NewLatch(tc.cluster, 1, spectest.Token, 3, "3.6.16")
			for _, obj := range []metav1.Object{
				records.Latch(tc.cluster, l), member.Volume(tc.cluster, spectest.Bootstrapped(tc.cluster, 0, "3.6.16")),
			} {
				owner := metav1.GetControllerOf(obj)
				if (owner != nil) != tc.owned || len(obj.GetOwnerReferences()) > 1 {
					t.Fatalf("%s has the owners %v", obj.GetName(), obj.GetOwnerReferences())
				}
				if tc.owned && (owner.UID != spectest.UID || owner.Kind != "EtcdCluster" || !*owner.BlockOwnerDeletion) {
					t.Errorf("%s has the owner %v", obj.GetName(), owner)
				}
			}
		})
	}
}
