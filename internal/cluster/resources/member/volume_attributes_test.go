package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/cluster/state"
)

func TestReadAttributes(t *testing.T) {
	const failed = "conditions: [{type: ModifyVolumeError, status: 'True'}]"
	modifying := func(status, target string) string {
		return "modifyVolumeStatus: {status: " + status + ", targetVolumeAttributesClassName: '" + target + "'}, "
	}
	for name, row := range map[string]struct {
		status string
		want   state.Modification
	}{
		"no driver reacts":               {"", state.ModificationNotBegun},
		"a missing class":                {modifying("Pending", "new"), state.ModificationPending},
		"a missing class without target": {modifying("Pending", ""), state.ModificationPending},
		"in progress":                    {modifying("InProgress", "new"), state.ModificationInProgress},
		"an error that is retried":       {modifying("InProgress", "new") + failed + ", ", state.ModificationFailing},
		"rejected":                       {modifying("Infeasible", "new") + failed + ", ", state.ModificationInfeasible},
		"an earlier class was rejected":  {modifying("Infeasible", "wrong") + failed + ", ", state.ModificationNotBegun},
	} {
		var pvc corev1.PersistentVolumeClaim
		text := "{spec: {volumeAttributesClassName: new}, status: {" + row.status + "currentVolumeAttributesClassName: old}}"
		if err := yaml.UnmarshalStrict([]byte(text), &pvc); err != nil {
			t.Fatal(err)
		}
		want := state.VolumeAttributes{Requested: "new", Current: "old", Modification: row.want}
		if got := readAttributes(&pvc); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
