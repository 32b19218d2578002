package member

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestVolumeObject(t *testing.T) {
	spectest.Golden(t, "volume-default", Volume(spectest.Cluster(), spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16")))
	c := spectest.Cluster(spectest.Reclaim(v1alpha1.ReclaimDelete), func(c *v1alpha1.EtcdCluster) {
		c.Spec.Storage.Size, c.Spec.Storage.StorageClassName = spectest.Quantity("20Gi"), new("ssd")
	})
	spectest.Golden(t, "volume-joined", Volume(c, joined()))
}

// joined is the incarnation of a member that was added to the bootstrapped cluster.
func joined() state.Incarnation {
	return state.Incarnation{
		Slot: 3, Generation: 1, Token: spectest.Token, Size: 3, ClusterID: 0xc1, MemberID: 0xabc,
		PeerURL: metadata.PeerURL(spectest.Cluster(), 3), Version: "3.6.16",
	}
}

func TestVolumeRoundTrip(t *testing.T) {
	c := spectest.Cluster(spectest.Reclaim(v1alpha1.ReclaimDelete))
	i := spectest.Bootstrapped(c, 1, "3.6.16")
	fresh := state.Volume{
		Name: metadata.VolumeName("demo", 1, i.MemberID), UID: "uid", ResourceVersion: "7", Owner: spectest.UID, Slot: 1,
		Generation: 1, Token: spectest.Token, Size: 3, ClusterID: i.ClusterID,
		MemberID: i.MemberID, Version: "3.6.16", PeerURL: i.PeerURL, Request: 8 << 30,
		SizeInSpec: 8 << 30,
	}
	for name, tc := range map[string]struct {
		change func(*corev1.PersistentVolumeClaim)
		want   func(*state.Volume)
	}{
		"as it is made": {func(*corev1.PersistentVolumeClaim) {}, func(*state.Volume) {}},
		"started": {
			func(p *corev1.PersistentVolumeClaim) { RecordStarted(p, 0xc1) },
			func(v *state.Volume) { v.Started, v.ClusterID = true, 0xc1 },
		},
		"placed": {
			func(p *corev1.PersistentVolumeClaim) {
				p.Spec.VolumeName = "pv-1"
				RecordPlacement(p, "pv-1", "node-1")
			},
			func(v *state.Volume) {
				v.PersistentVolume, v.RecordedPersistentVolume, v.Node = "pv-1", "pv-1", "node-1"
			},
		},
		"moved to another node": {
			func(p *corev1.PersistentVolumeClaim) { RecordPlacement(p, "pv-1", "a"); RecordPlacement(p, "", "b") },
			func(v *state.Volume) { v.RecordedPersistentVolume, v.Node = "pv-1", "b" },
		},
		"re-created by a backup tool: the first PersistentVolume stays recorded": {
			func(p *corev1.PersistentVolumeClaim) {
				RecordPlacement(p, "pv-1", "a")
				p.Spec.VolumeName = "pv-2"
				RecordPlacement(p, "pv-2", "")
			},
			func(v *state.Volume) { v.PersistentVolume, v.RecordedPersistentVolume, v.Node = "pv-2", "pv-1", "a" },
		},
		"the first disk stays recorded, under the stored name": {
			func(p *corev1.PersistentVolumeClaim) {
				p.Annotations["quorate.dev/volume-handle"] = "vol-1"
				RecordHandle(p, "vol-2")
			},
			func(v *state.Volume) { v.RecordedHandle = "vol-1" },
		},
		"about to run another version": {
			func(p *corev1.PersistentVolumeClaim) { RecordVersion(p, "3.6.17") },
			func(v *state.Volume) { v.Version = "3.6.17" },
		},
		"left by a scale-down, as stored": {
			func(p *corev1.PersistentVolumeClaim) { p.Annotations["quorate.dev/scaled-down"] = "true" },
			func(v *state.Volume) { v.ScaledDown = true },
		},
		"unused, as stored": {
			func(p *corev1.PersistentVolumeClaim) { p.Annotations["quorate.dev/unused"] = "true" },
			func(v *state.Volume) { v.Unused = true },
		},
		"no longer unused before a new Pod": {
			func(p *corev1.PersistentVolumeClaim) { RecordUnused(p); RecordVersion(p, "3.6.17") },
			func(v *state.Volume) { v.Version = "3.6.17" },
		},
		"a surge member": {
			func(p *corev1.PersistentVolumeClaim) { RecordSurge(p) }, func(v *state.Volume) { v.Surge = true },
		},
		"retiring": {
			func(p *corev1.PersistentVolumeClaim) { RecordRetiring(p, true) },
			func(v *state.Volume) { v.Retiring = true },
		},
		"retiring withdrawn": {
			func(p *corev1.PersistentVolumeClaim) { RecordRetiring(p, true); RecordRetiring(p, false) },
			func(*state.Volume) {},
		},
		"retired": {
			func(p *corev1.PersistentVolumeClaim) { RecordRetiring(p, true); RecordRetired(p) },
			func(v *state.Volume) { v.Retired = true },
		},
		"being deleted": {
			func(p *corev1.PersistentVolumeClaim) { p.DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)} },
			func(v *state.Volume) { v.Terminating, v.Deleted = true, time.Unix(1, 0) },
		},
		"owner withdrawn": {
			func(p *corev1.PersistentVolumeClaim) { metadata.SetOwner(p, spectest.Cluster(), false) },
			func(v *state.Volume) { v.Owner = "" },
		},
	} {
		t.Run(name, func(t *testing.T) {
			pvc := Volume(c, i)
			pvc.UID, pvc.ResourceVersion = "uid", "7"
			tc.change(pvc)
			want := fresh
			tc.want(&want)
			got, err := ParseVolume("demo", pvc)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("the round trip changed the volume (-want +got):\n%s", diff)
			}
		})
	}
}

func TestParseVolume_JoinedKeepsBootstrap(t *testing.T) {
	c := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("ssd") })
	v, err := ParseVolume("demo", Volume(c, joined()))
	if err != nil {
		t.Fatal(err)
	}
	want := state.Volume{
		Name: "demo-3-0000000000000abc", Slot: 3, Generation: 1, Token: spectest.Token, Size: 3, ClusterID: 0xc1,
		MemberID: 0xabc, Version: "3.6.16", PeerURL: metadata.PeerURL(spectest.Cluster(), 3), StorageClass: "ssd", ActualStorageClass: "ssd",
		Request:    8 << 30,
		SizeInSpec: 8 << 30,
	}
	if diff := cmp.Diff(want, v); diff != "" {
		t.Errorf("the round trip changed the volume (-want +got):\n%s", diff)
	}
}

// The default class, which admission writes into the PVC, must not look like a change of the class.
func TestParseVolume_RequestedStorageClass(t *testing.T) {
	pvc := Volume(spectest.Cluster(), spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16"))
	pvc.Spec.StorageClassName = new("the-default")
	v, err := ParseVolume("demo", pvc)
	if err != nil {
		t.Fatal(err)
	}
	if v.StorageClass != "" {
		t.Errorf("storage class is %q, want none", v.StorageClass)
	}
}

func TestParseVolume_InconsistentRecords(t *testing.T) {
	label := func(member string) func(*corev1.PersistentVolumeClaim) {
		return func(p *corev1.PersistentVolumeClaim) { p.Labels[metadata.LabelMember] = member }
	}
	annotate := func(key, value string) func(*corev1.PersistentVolumeClaim) {
		return func(p *corev1.PersistentVolumeClaim) { p.Annotations[key] = value }
	}
	for name, tc := range map[string]struct {
		change func(*corev1.PersistentVolumeClaim)
		want   string
	}{
		"no records":            {func(p *corev1.PersistentVolumeClaim) { p.Annotations = nil }, "generation is"},
		"no label":              {func(p *corev1.PersistentVolumeClaim) { p.Labels = nil }, "do not match the name"},
		"retired is no Boolean": {annotate(metadata.AnnotationRetired, "1"), "retired is"},
		"started is no Boolean": {annotate(metadata.AnnotationStarted, "TRUE"), "started is"},
		"an invalid cluster ID": {annotate(metadata.AnnotationClusterID, "zz"), "cluster-id is"},
		"no member ID":          {annotate(metadata.AnnotationMemberID, ""), "member-id is"},
		"another member's ID":   {annotate(metadata.AnnotationMemberID, "abc"), "do not match the name"},
		"another slot's label":  {label("demo-1"), "do not match"},
		"no size":               {annotate(metadata.AnnotationSize, ""), "size is"},
		"another peer URL": {func(p *corev1.PersistentVolumeClaim) {
			p.Annotations[metadata.AnnotationPeerURL] = "https://a.b.c.svc:2380"
		}, "does not point to"},
		"of a cluster demo-0":    {label("demo-0-0"), "do not match"},
		"peer URL of other slot": {annotate(metadata.AnnotationPeerURL, metadata.PeerURL(spectest.Cluster(), 1)), "peer-url is"},
	} {
		t.Run(name, func(t *testing.T) {
			pvc := Volume(spectest.Cluster(), spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16"))
			tc.change(pvc)
			v, err := ParseVolume("demo", pvc)
			if err == nil || !strings.Contains(err.Error(), tc.want) || !strings.Contains(err.Error(), pvc.Name) {
				t.Fatalf("got error %v, want one with %q and the PVC's name", err, tc.want)
			}
			if strings.Contains(err.Error(), "delete") {
				t.Errorf("the error advises deleting data: %v", err)
			}
			if v != (state.Volume{}) {
				t.Errorf("a volume came with the error: %+v", v)
			}
		})
	}
}

func TestSetOwnerLeavesOtherOwnersAlone(t *testing.T) {
	other := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "x", UID: "x"}
	pvc := &corev1.PersistentVolumeClaim{OwnerReferences: []metav1.OwnerReference{other}}
	metadata.SetOwner(pvc, spectest.Cluster(), true)
	metadata.SetOwner(pvc, spectest.Cluster(), true)
	if len(pvc.OwnerReferences) != 2 || metadata.OwnerOf(pvc) != spectest.UID {
		t.Fatalf("owners are %v, want the other one and the cluster once", pvc.OwnerReferences)
	}
	metadata.SetOwner(pvc, spectest.Cluster(), false)
	if diff := cmp.Diff([]metav1.OwnerReference{other}, pvc.OwnerReferences); diff != "" {
		t.Errorf("owners differ (-want +got):\n%s", diff)
	}
}

func TestRecordDrain_RoundTrip(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "ns", "demo"
	pvc := Volume(c, state.Incarnation{
		MemberID: 1, Generation: 1, Token: "token", Size: 1, Version: "3.6.17", PeerURL: metadata.PeerURL(c, 0),
	})
	for _, want := range []state.NodeDrain{{Cordoned: true}, {Stopped: true}, {ZoneDown: true}, {}} {
		RecordDrain(pvc, want)
		if v, err := ParseVolume(c.Name, pvc); err != nil || v.NodeDrain != want {
			t.Errorf("read %+v (%v), want %+v", v.NodeDrain, err, want)
		}
		_, cordoned := pvc.Annotations["quorate.dev/cordoned"]
		_, stopped := pvc.Annotations["quorate.dev/stopped"]
		_, zoneDown := pvc.Annotations["quorate.dev/zone-down"]
		if cordoned != want.Cordoned || stopped != want.Stopped || zoneDown != want.ZoneDown {
			t.Errorf("%+v is stored as %v", want, pvc.Annotations)
		}
	}
}
