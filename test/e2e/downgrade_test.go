//go:build e2e

package e2e

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestDowngrade_CanceledForRepairThenContinues(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, version(releases.Etcd37)))
	c.ready()
	ids := c.ids()
	w := c.write()
	seen := c.downgrades()
	// Look up the objects to delete first, because the downgrade does not wait.
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	c.edit(version(releases.Etcd36))
	c.eventually("waiting until the downgrade is enabled", settle, func(context.Context) string {
		if !slices.Contains(seen.history(), "enabled") {
			return "it is not enabled"
		}
		return ""
	})
	c.must(c.Client.Delete(c.ctx, volume))
	c.must(c.Client.Delete(c.ctx, victim, client.GracePeriodSeconds(0)))
	c.onlyReplaced(ids, victim.Name)
	c.runs(releases.Etcd36)
	if got, want := seen.history(), []string{"enabled", "disabled", "enabled"}; len(got) < len(want) || !slices.Equal(got[:3], want) {
		t.Errorf("members reported the downgrade as %v, want %v: it is canceled for the repair, and then continues", got, want)
	}
	w.continues()

	ids = c.ids()
	before, start := c.incarnations(), time.Now()
	c.edit(version(releases.Etcd35))
	c.runs(releases.Etcd35)
	t.Logf("3.6 down to 3.5 took %s", time.Since(start).Round(100*time.Millisecond))
	c.remade(before, true, true)
	c.sameMembers(ids)
	c.onlyVolumesOfMembers()
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// downgrades is the sequence of downgrade states that the members reported.
type downgrades struct {
	mu       sync.Mutex
	reported []string
}

// downgrades polls the members: "enabled" while any of them reports a downgrade, and "disabled" once none that answers
// does.
func (c *cluster) downgrades() *downgrades {
	c.t.Helper()
	ctx, stop := context.WithCancel(c.ctx)
	d := &downgrades{}
	var done sync.WaitGroup
	done.Go(func() {
		for ctx.Err() == nil {
			d.add(c.reportedDowngrade(ctx))
			select {
			case <-ctx.Done():
			case <-time.After(50 * time.Millisecond):
			}
		}
	})
	c.t.Cleanup(func() { stop(); done.Wait() })
	return d
}

// reportedDowngrade is empty when too few members answer.
func (c *cluster) reportedDowngrade(ctx context.Context) string {
	pods, err := c.members.Pods(ctx)
	if err != nil {
		return ""
	}
	answered := 0
	for i := range pods {
		etcd, err := c.members.ClientOf(ctx, &pods[i])
		if err != nil {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		status, err := etcd.Status(ctx, etcd.Endpoints()[0])
		cancel()
		if err != nil {
			continue
		}
		answered++
		if status.DowngradeInfo.GetEnabled() {
			return "enabled"
		}
	}
	if answered < 2 {
		return ""
	}
	return "disabled"
}

func (d *downgrades) add(reported string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	first := len(d.reported) == 0
	if reported == "" || first && reported != "enabled" || !first && d.reported[len(d.reported)-1] == reported {
		return
	}
	d.reported = append(d.reported, reported)
}

// history returns the states reported so far, without repetitions.
func (d *downgrades) history() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.reported)
}
