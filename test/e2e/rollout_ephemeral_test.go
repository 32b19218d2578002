//go:build e2e

package e2e

import (
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestRollout_EphemeralMembersRelocatedButUpgradedInPlace(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("cache", v1alpha1.EtcdClusterSpec{
		Replicas: new(int32(3)), Version: new(releases.Etcd36),
		Storage: v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}},
	})
	c.ready()
	ids := c.ids()
	w := c.write()

	before, start := c.incarnations(), time.Now()
	c.edit(version(releases.Etcd37))
	c.runs(releases.Etcd37)
	t.Logf("3.6 to 3.7 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)
	c.sameMembers(ids)
	w.continues()

	watched := c.membership()
	before, start = c.incarnations(), time.Now()
	c.edit(template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{TerminationGracePeriodSeconds: new(int64(40))}
	}))
	c.ready()
	t.Logf("three members were relocated in %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, true, true)
	if seen := watched(); seen.fewestVoters < 3 || seen.mostMembers > 4 {
		c.broken("etcd listed %d voters at least and %d members at most, want 3 and 4: one at a time is added, and then "+
			"another one removed", seen.fewestVoters, seen.mostMembers)
	}
	for name, id := range c.ids() {
		if ids[name] == id {
			c.broken("%s is still member %x: it was not relocated, and its data was lost with its Pod", name, id)
		}
		if got := ptr.Deref(c.pod(name).Spec.TerminationGracePeriodSeconds, 0); got != 40 {
			t.Errorf("%s has a grace period of %d s, want 40", name, got)
		}
	}
	c.staysAsItIs()
	c.isSealed()
	w.nothingLost()
	w.gapAtMost(tolerable)
}
