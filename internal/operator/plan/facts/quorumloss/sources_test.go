package quorumloss

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// A PVC that was bound again by hand records no version.
func TestRetainedCandidate_KeepsMinorOfItsData(t *testing.T) {
	type spec = v1alpha1.EtcdClusterSpec
	for name, row := range map[string]struct {
		spec        spec
		minor, want string
	}{
		"data of the default":        {spec{}, "3.7", releases.Etcd37},
		"data of an earlier default": {spec{}, "3.6", releases.Etcd36},
		"unsupported data":           {spec{}, "3.4", ""},
		"another version is pinned":  {spec{Version: new(releases.Etcd37)}, "3.6", ""},
		"a mirror may lack it":       {spec{Image: &v1alpha1.ImageSpec{Repository: new("mirror.example/etcd")}}, "3.6", ""},
		"another image is pinned":    {spec{Image: &v1alpha1.ImageSpec{Digest: new("sha256:1")}}, "3.6", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := statetest.Bootstrap(3).Build()
			c.Object.Spec, c.Latch.Version = row.spec, releases.Etcd37
			got := ""
			if found := retainedPVCCandidate(c, state.Volume{Name: "demo-0-a"}, podresult.DataReport{Minor: row.minor}); found.Volume != nil {
				got = found.Volume.Version
			}
			if got != row.want {
				t.Errorf("the volume is recovered with etcd %q, want %q", got, row.want)
			}
		})
	}
}
