package plan_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Users who pin images edit version and digest together.
func TestRollout_Digest_FollowsVersion(t *testing.T) {
	digest := func(of string) string { return "sha256:" + strings.Repeat(of, 64) }
	pinned := func(v, d string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.Version, s.Image = new(v), &v1alpha1.ImageSpec{Digest: new(digest(d))}
		}
	}
	to := func(v, d, clusterVersion string) *statetest.Builder {
		return statetest.Formed(3).ClusterVersion(clusterVersion).PDB(3).Spec(pinned(v, d)).
			Template(pinned(statetest.Version, "a"), 0, 1, 2)
	}
	step := func(b *statetest.Builder, v, d string) steps.Step {
		p := patched(b, 2, v).(steps.PatchPod)
		p.Image += "@" + digest(d)
		return p
	}
	scenarios{
		"an upgrade takes both": {
			cluster: to("3.7.3", "b", "3.6"), step: step(to("3.7.3", "b", "3.6"), "3.7.3", "b"),
			blocked: []string{"Upgrading of demo-2"},
		},
		"a waiting upgrade applies neither": {cluster: to("3.7.3", "b", ""), blocked: []string{"Upgrading"}},
		"a postponed upgrade applies neither": {
			cluster: to("3.7.3", "b", "3.6").With(func(c *state.Cluster) { c.Etcd.ListsDiffer = []string{"demo-1"} }),
			blocked: []string{"Upgrading: 3.7.3 | demo-1"},
		},
		"a member that does not run gets neither while the upgrade is postponed": {
			cluster: to("3.7.3", "b", "3.6").Crash(1), blocked: []string{"StartingMember: demo-1", "Upgrading: 3.7.3 | demo-1"},
		},
		"another digest of the same version reaches all": {
			cluster: to(statetest.Version, "b", "3.6"), step: step(to(statetest.Version, "b", "3.6"), statetest.Version, "b"),
			blocked: []string{"RollingOut of demo-2: demo-0, demo-1"},
		},
	}.run(t)
	c := to("3.7.3", "b", "3.6").Build()
	if got := member.Image(c, statetest.Version); got != image+statetest.Version {
		t.Errorf("a member that is created again with etcd %s gets the image %s", statetest.Version, got)
	}
	c.Object.Spec.Version = nil
	if got := member.Image(c, statetest.Version); got != image+statetest.Version+"@"+digest("b") {
		t.Errorf("without spec.version the image is %s", got)
	}
}
