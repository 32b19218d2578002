//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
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
	c.changeVersion(releases.Etcd37, v1alpha1.ReasonUpgrading)
	t.Logf("3.6 to 3.7 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)
	c.staysAsItIs()
	c.rolled(stops, 2)
	c.sameMembers(ids)

	before, start = c.incarnations(), time.Now()
	c.changeVersion("3.6.16", v1alpha1.ReasonDowngrading)
	t.Logf("3.7 down to 3.6.16 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)

	before, start = c.incarnations(), time.Now()
	c.changeVersion(releases.Etcd36, v1alpha1.ReasonRollingOut)
	t.Logf("a patch upgrade took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, false, true)
	c.rolled(stops, 4)
	c.sameMembers(ids)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// changeVersion edits spec.version, waits for the change, and checks that Ready had no other reason meanwhile. A watch
// sees every status, including those that last only until the kubelet reacts.
func (c *cluster) changeVersion(v, reason string) {
	c.t.Helper()
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	watcher, err := client.NewWithWatch(c.Config, client.Options{Scheme: c.Client.Scheme()})
	c.must(err)
	events, err := watcher.Watch(ctx, &v1alpha1.EtcdClusterList{}, client.InNamespace(c.namespace))
	c.must(err)
	outcome := make(chan []string, 1)
	go func() { outcome <- reasonsOfReady(events) }()
	c.edit(version(v))
	c.runs(v)
	cancel()
	if seen := <-outcome; !slices.Equal(seen, []string{reason}) {
		c.t.Errorf("during the change to %s, Ready said %v, want only %s", v, seen, reason)
	}
}

// reasonsOfReady lists why the cluster was not Ready, without repeats, until the watch ends.
func reasonsOfReady(events watch.Interface) (seen []string) {
	for event := range events.ResultChan() {
		obj, ok := event.Object.(*v1alpha1.EtcdCluster)
		if ok && meta.IsStatusConditionFalse(obj.Status.Conditions, v1alpha1.ConditionReady) {
			seen = append(seen, meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionReady).Reason)
		}
	}
	return slices.Compact(seen)
}
