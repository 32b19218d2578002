//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/scope"
)

// This depends on the kubelet, which must resolve the annotation at each start of a container. etcd 3.5 has its own flag.
func TestInitialCheck_NoStartHashesALargeDatabase(t *testing.T) {
	t.Parallel()
	for _, release := range []string{scope.Etcd(), releases.Etcd35} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			world := newWorld(t)
			world.localOnly()
			c := world.create("demo", spec(3, version(release), smallLog))
			c.ready()
			for range 2 { // the check of etcd 3.5 knows no peers before the first raft snapshot, here after 100 entries
				c.fill()
			}
			kept := c.fill()
			if hashes := c.hashesOfPeers("demo-1", c.crash); hashes != 2 {
				t.Fatalf("the peers of a small database hash it %d times for a crash, want once each", hashes)
			}
			c.putAll(9)
			c.awaitCheckOff()
			if hashes := c.hashesOfPeers("demo-2", c.crash); hashes != 0 {
				c.broken("the peers hash a large database %d times for a restarted container", hashes)
			}
			if hashes := c.hashesOfPeers("demo-1", func(name string) { c.podComesBack(name, 30) }); hashes != 0 {
				c.broken("the peers hash a large database %d times for a new Pod", hashes)
			}
			c.holds(kept)
		})
	}
}

// The cluster is paused, so only etcd can notice the damage.
func TestInitialCheck_SmallDamagedMemberRefusesToStart(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3))
	c.ready()
	kept := c.fill()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	victim := c.pod(c.follower())
	c.falsify(victim, kept)
	c.must(framework.KillEtcd(victim))
	c.eventually("waiting until "+victim.Name+" refuses to start", settle, func(context.Context) string {
		pod := c.pod(victim.Name)
		last := pod.Status.ContainerStatuses[0].LastTerminationState.Terminated
		if last == nil || !strings.Contains(last.Message, state.DiffersFromPeers) || framework.PodReady(pod) {
			return fmt.Sprintf("it is ready: %t, and last exited with %v", framework.PodReady(pod), last)
		}
		return ""
	})
}

// crash kills a member's etcd, and waits until the kubelet's next container is ready.
func (c *cluster) crash(name string) {
	c.t.Helper()
	pod := c.runningPod(name)
	c.must(framework.KillEtcd(pod))
	c.restarted(pod)
	c.eventually("waiting until "+name+" is ready again", settle, func(context.Context) string {
		if !framework.PodReady(c.pod(name)) {
			return "it is not"
		}
		return ""
	})
}

func (c *cluster) awaitCheckOff() {
	c.t.Helper()
	c.eventually("waiting until no Pod runs the initial corruption check", settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		if err != nil {
			return err.Error()
		}
		for _, pod := range pods {
			if pod.Annotations[metadata.AnnotationInitialCheck] != "false" {
				return pod.Name + " does"
			}
		}
		return ""
	})
}

// hashesOfPeers restarts a member, and returns how often the others hashed their data until the cluster was Ready.
func (c *cluster) hashesOfPeers(name string, restart func(name string)) (hashes int) {
	c.t.Helper()
	before := map[string]int{}
	for peer := range c.ids() {
		if peer != name {
			before[peer] = c.hashCount(peer)
		}
	}
	restart(name)
	c.ready()
	c.awaitCompared(name)
	for peer, count := range before {
		hashes += c.hashCount(peer) - count
	}
	c.t.Logf("the peers of %s hashed %d times", name, hashes)
	return hashes
}

// awaitCompared waits until the operator has dealt with a start that skipped etcd's check, which Ready does not show.
func (c *cluster) awaitCompared(name string) {
	c.t.Helper()
	c.eventually("waiting until "+name+" awaits no comparison", settle, func(context.Context) string {
		pod := c.pod(name)
		compared, skipped := pod.Annotations[metadata.AnnotationCompared]
		if skipped && compared != pod.Status.ContainerStatuses[0].ContainerID {
			return "the last compared container is " + compared
		}
		return ""
	})
}

var hashCountSeries = regexp.MustCompile(`etcd_mvcc_hash_rev_duration_seconds_count (\d+)`)

func (c *cluster) hashCount(name string) int {
	c.t.Helper()
	address, done, err := c.Reach(c.ctx, c.pod(name), metadata.MetricsPort)
	c.must(err)
	defer done()
	_, page, err := framework.Fetch(c.ctx, "http://"+address+"/metrics", "")
	c.must(err)
	found := hashCountSeries.FindStringSubmatch(page)
	if found == nil {
		c.t.Fatalf("the metrics of %s count no hashes", name)
	}
	count, err := strconv.Atoi(found[1])
	c.must(err)
	return count
}
