package records_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestLatchObject(t *testing.T) {
	c := spectest.Cluster()
	spectest.Golden(t, "latch", records.Latch(c, records.NewLatch(c, 1, spectest.Token, 3, "3.6.16")))
}

func TestLatchRoundTrip(t *testing.T) {
	for name, change := range map[string]func(*state.Latch){
		"as bootstrap makes it": func(*state.Latch) {},
		"formed":                func(l *state.Latch) { l.Formed = true },
		"a later generation":    func(l *state.Latch) { l.Generation = 2 },
		"as read from the API":  func(l *state.Latch) { l.UID, l.ResourceVersion = "uid", "12" },
		"some launched":         func(l *state.Latch) { l.Launched = []uint64{0xabc, 1} },
		"a version that is kept": func(l *state.Latch) {
			l.Formed, l.Version = true, "3.6.17"
		},
	} {
		for _, policy := range []v1alpha1.ReclaimPolicy{v1alpha1.ReclaimRetain, v1alpha1.ReclaimDelete} {
			t.Run(name+" "+string(policy), func(t *testing.T) {
				c := spectest.Cluster(spectest.Reclaim(policy))
				want := records.NewLatch(c, 1, spectest.Token, 3, "3.6.16")
				change(&want)
				got, err := records.ParseLatch(records.Latch(c, want))
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("the round trip changed the latch (-want +got):\n%s", diff)
				}
			})
		}
	}
}

func TestNewLatchDerivesWhatEtcdDerives(t *testing.T) {
	l := records.NewLatch(spectest.Cluster(), 1, spectest.Token, 3, "3.6.16")
	const list = "demo-0=https://demo-0.demo-peers.shop.svc:2380,demo-1=https://demo-1.demo-peers.shop.svc:2380," +
		"demo-2=https://demo-2.demo-peers.shop.svc:2380"
	if l.InitialCluster != list {
		t.Errorf("initial cluster is %q, want %q", l.InitialCluster, list)
	}
	members := records.LatchMembers(spectest.Cluster(), l)
	if len(members) != 3 {
		t.Fatalf("the latch of size 3 has %d members", len(members))
	}
	ids := map[uint64]bool{}
	for slot, m := range members {
		want := state.Incarnation{
			Slot: slot, Generation: 1, Token: spectest.Token, Size: 3, BootstrapList: list, ClusterID: l.ClusterID,
			MemberID: etcdid.BootstrapMemberID(metadata.PeerURL(spectest.Cluster(), slot), spectest.Token),
			PeerURL:  metadata.PeerURL(spectest.Cluster(), slot), Version: "3.6.16",
		}
		if diff := cmp.Diff(want, m); diff != "" {
			t.Errorf("slot %d differs (-want +got):\n%s", slot, diff)
		}
		ids[m.MemberID] = true
	}
	if len(ids) != 3 {
		t.Errorf("the members share IDs: %v", ids)
	}
	if other := records.NewLatch(spectest.Cluster(), 2, "other", 3, "3.6.16"); other.ClusterID == l.ClusterID {
		t.Error("two tokens give one cluster ID")
	}
}

func TestParseLatch_InconsistentRecord(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*corev1.ConfigMap)
		want   string
	}{
		"no data":              {func(cm *corev1.ConfigMap) { cm.Data = nil }, "generation is"},
		"generation 0":         {func(cm *corev1.ConfigMap) { cm.Data["generation"] = "0" }, "generation is"},
		"no token":             {func(cm *corev1.ConfigMap) { delete(cm.Data, "token") }, "token is missing"},
		"another token":        {func(cm *corev1.ConfigMap) { cm.Data["token"] = "x" }, "cluster-id is"},
		"another size":         {func(cm *corev1.ConfigMap) { cm.Data["size"] = "5" }, "has 3 members, but size is 5"},
		"no version":           {func(cm *corev1.ConfigMap) { delete(cm.Data, "version") }, "version is missing"},
		"formed is no Boolean": {func(cm *corev1.ConfigMap) { cm.Data["formed"] = "yes" }, "formed is"},
		"another cluster ID":   {func(cm *corev1.ConfigMap) { cm.Data["cluster-id"] = "1" }, "but etcd derives"},
		"no cluster ID":        {func(cm *corev1.ConfigMap) { delete(cm.Data, "cluster-id") }, "cluster-id is"},
		"no list of launched":  {func(cm *corev1.ConfigMap) { delete(cm.Data, "launched") }, "launched is missing"},
		"launched is no list":  {func(cm *corev1.ConfigMap) { cm.Data["launched"] = "abc,,1" }, "launched has"},
		"launched has no ID":   {func(cm *corev1.ConfigMap) { cm.Data["launched"] = "0" }, "launched has"},
		"another namespace":    {func(cm *corev1.ConfigMap) { cm.Namespace = "copy" }, "another cluster or namespace"},
		"another cluster's":    {func(cm *corev1.ConfigMap) { cm.Labels[metadata.LabelCluster] = "x" }, "does not match"},
	} {
		t.Run(name, func(t *testing.T) {
			c := spectest.Cluster()
			cm := records.Latch(c, records.NewLatch(c, 1, spectest.Token, 3, "3.6.16"))
			tc.change(cm)
			l, err := records.ParseLatch(cm)
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("got error %v, want one with %q", err, tc.want)
			}
			if strings.Contains(err.Error(), "delete") {
				t.Errorf("the error advises deleting the record of the data: %v", err)
			}
			if !reflect.DeepEqual(l, state.Latch{}) {
				t.Errorf("a latch came with the error: %+v", l)
			}
		})
	}
}

// Anyone who can edit the namespace can write any value.
func FuzzParseLatch(f *testing.F) {
	c := spectest.Cluster()
	latch := records.NewLatch(c, 1, spectest.Token, 3, "3.6.16")
	latch.Launched, latch.Snapshots, latch.StaleVoters = []uint64{0xabc, 1}, []uint64{1}, []uint64{1}
	latch.Template, latch.Canaries.Spec = `{"version":"3.6.16"}`, "spec"
	stored := records.Latch(c, latch)
	for key, value := range stored.Data {
		f.Add(key, value)
	}
	f.Fuzz(func(t *testing.T, key, value string) {
		edited := stored.DeepCopy()
		edited.Data[key] = value
		parsed, err := records.ParseLatch(edited)
		if err != nil {
			return
		}
		records.LatchMembers(c, parsed)
		if _, err := records.ParseLatch(records.Latch(c, parsed)); err != nil {
			t.Errorf("%s=%q was accepted, but not after it was written again: %v", key, value, err)
		}
	})
}
