package observe

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// disks serves PVs that are bound to the PVCs with these UIDs.
type disks struct {
	client.Reader
	boundTo map[string]types.UID
	handle  string
}

func (d disks) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	pvc, found := d.boundTo[key.Name]
	if !found {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "persistentvolumes"}, key.Name)
	}
	pv := corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{ClaimRef: &corev1.ObjectReference{UID: pvc}}}
	if d.handle != "" {
		pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{VolumeHandle: d.handle}
	}
	pv.DeepCopyInto(into.(*corev1.PersistentVolume))
	return nil
}

// The cache may show a PVC as bound before it shows the new PV: they have separate watches.
func TestReadDisk_ConfirmsMissingPVLive(t *testing.T) {
	volume := func() *state.Volume { return statetest.Formed(3).Build().Members[1].Volume }
	bound := func(to types.UID) disks {
		return disks{boundTo: map[string]types.UID{volume().PersistentVolume: to}}
	}
	for name, tc := range map[string]struct {
		cached, live disks
		gone         bool
	}{
		"it is cached":                          {cached: bound(volume().UID)},
		"it is not cached yet":                  {live: bound(volume().UID)},
		"the cached PV is bound to another PVC": {cached: bound("other"), live: bound(volume().UID)},
		"it is not there":                       {gone: true},
		"it is bound to another PVC":            {cached: bound("other"), live: bound("other"), gone: true},
	} {
		t.Run(name, func(t *testing.T) {
			v := volume()
			if _, err := (&Observer{Live: tc.live}).readPV(t.Context(), tc.cached, v); err != nil {
				t.Fatal(err)
			}
			if v.PV == nil || v.PV.Gone != tc.gone {
				t.Errorf("got %+v, want gone to be %t", v.PV, tc.gone)
			}
		})
	}
}

func TestReadDiskHandles_RecognizesCopies(t *testing.T) {
	original := *statetest.Formed(3).Build().Members[1].Volume
	original.RecordedHandle = "original"
	disk := func(pvc types.UID, handle string) disks {
		return disks{boundTo: map[string]types.UID{original.PersistentVolume: pvc}, handle: handle}
	}
	for name, tc := range map[string]struct {
		cached, live     disks
		restricted, want bool
	}{
		"the same disk":                      {cached: disk(original.UID, "original")},
		"another disk under the same name":   {cached: disk(original.UID, "copy"), want: true},
		"the cache still has the original":   {cached: disk("former", "original"), live: disk(original.UID, "copy"), want: true},
		"a volume without a handle":          {cached: disk(original.UID, "")},
		"a missing volume":                   {},
		"the operator may not read a volume": {cached: disk(original.UID, "copy"), restricted: true},
	} {
		t.Run(name, func(t *testing.T) {
			volumes := []state.Volume{original}
			if err := (&Observer{Live: tc.live, Nodes: !tc.restricted}).readDiskHandles(t.Context(), tc.cached, volumes); err != nil {
				t.Fatal(err)
			}
			if got := volumes[0].IsReboundToOtherPV(); got != tc.want {
				t.Errorf("it counts as a copy: %t, want %t", got, tc.want)
			}
		})
	}
}
