//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestJourney_UpgradeOneMinorAtATime(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, version(releases.Etcd35)))
	c.ready()
	ids := c.ids()
	w := c.write()

	c.edit(version(releases.Etcd37))
	c.condition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonVersionRefused)
	old := c.pod(c.follower())
	c.deletePod(old.Name, 30)
	c.eventually("waiting until the Pod is created again", settle, func(ctx context.Context) string {
		p := &corev1.Pod{}
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(old), p); err != nil || p.UID == old.UID {
			return "it is not recreated yet"
		}
		if image := p.Spec.Containers[0].Image; !strings.HasSuffix(image, ":v"+releases.Etcd35) {
			c.broken("while the version is refused, a Pod is created with the image %s", image)
		}
		return c.notReady(ctx)
	})
	c.condition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonVersionRefused)

	stops, before := c.stops(), c.incarnations()
	start := time.Now()
	c.edit(version(releases.Etcd36))
	c.runs(releases.Etcd36)
	t.Logf("3.5 to 3.6 took %s", time.Since(start).Round(time.Second))
	c.remade(before, true, true)
	w.continues()

	before, start = c.incarnations(), time.Now()
	c.edit(version(releases.Etcd37))
	c.runs(releases.Etcd37)
	t.Logf("3.6 to 3.7 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)
	c.staysAsItIs()
	c.rolled(stops, 2)
	c.sameMembers(ids)

	before, start = c.incarnations(), time.Now()
	c.edit(version("3.6.16"))
	c.runs("3.6.16")
	t.Logf("3.7 down to 3.6.16 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)

	before, start = c.incarnations(), time.Now()
	c.edit(version(releases.Etcd36))
	c.runs(releases.Etcd36)
	t.Logf("a patch upgrade took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)
	c.rolled(stops, 4)
	c.sameMembers(ids)
	w.nothingLost()
	w.gapAtMost(tolerable)
}
