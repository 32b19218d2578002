//go:build e2e

package e2e

import (
	"testing"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestJourney_DeletionFollowsReclaimPolicy(t *testing.T) {
	t.Parallel()
	const old = releases.Etcd35 // not the operator's default minor version
	c := newWorld(t).create("demo", spec(3, version(old), reclaim(v1alpha1.ReclaimDelete)))
	before := c.ready()
	ids := c.ids()
	d := c.fill()
	c.edit(reclaim(v1alpha1.ReclaimRetain))
	c.ready()
	c.delete()
	c.onlyLeft(map[string]int{"PersistentVolumeClaim": 3, "ConfigMap": 1})

	c.createAgain(spec(1, unpinned)) // a different size, and no version
	after := c.ready()
	c.sameCluster(before)
	if got := ptr.Deref(after.Status.Version, ""); got != old {
		t.Errorf("the version is %s, want %s as before", got, old)
	}
	for name, id := range c.ids() {
		if ids[name] != id {
			c.broken("%s is member %x, want %x as before", name, id, ids[name])
		}
	}
	c.holds(d)
	c.onlyVolumesOfMembers()

	c.edit(reclaim(v1alpha1.ReclaimDelete))
	c.ready()
	c.delete()
	c.onlyLeft(map[string]int{})
	c.createAgain(spec(1))
	c.ready()
	c.empty(d)
}
