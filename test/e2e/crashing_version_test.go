//go:build e2e

package e2e

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
)

// crashingVersion is not a real etcd release.
const crashingVersion = "3.7.98"

// A version that crashes on start reaches only one member, and reverting the version repairs it.
func TestUpgrade_CrashingVersionStopsAtOneMemberUntilReverted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly() // only there can an image be loaded
	w.loadCrashingVersion()
	c := w.create("demo", spec(3, version(releases.Etcd36)))
	c.ready()
	ids, before := c.ids(), c.incarnations()
	writing := c.write()
	c.edit(version(crashingVersion))
	broken := ""
	c.eventually("waiting for a member that crashes", settle, func(context.Context) string {
		for _, p := range c.memberPods() {
			for _, s := range p.Status.ContainerStatuses {
				if end := s.LastTerminationState.Terminated; end != nil && s.RestartCount >= 3 && p.UID == before[p.Name].pod {
					broken = p.Name
					return ""
				}
			}
		}
		return "there is none"
	})
	c.staysUntouched(8*time.Second, before, broken)
	c.await("waiting until the crash is reported", func(obj *v1alpha1.EtcdCluster) string {
		for _, m := range obj.Status.Members {
			if m.Name == broken && m.Health == v1alpha1.HealthHealthy {
				return broken + " is reported healthy"
			}
		}
		return framework.HasCondition(obj, v1alpha1.ConditionAvailable, "True", v1alpha1.ReasonQuorate)
	})
	writing.continues()

	c.edit(version(releases.Etcd36))
	c.ready()
	c.runs(releases.Etcd36)
	c.untouched(before, broken)
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// loadCrashingVersion builds an image with the operator in place of etcd. It exits on etcd's flags.
func (w *world) loadCrashingVersion() {
	w.t.Helper()
	tarball := filepath.Join(w.t.TempDir(), "etcd.tar")
	_, err := w.Run(w.ctx, w.Tool("pack", "--ref", "gcr.io/etcd-development/etcd:v"+crashingVersion, "--out", tarball,
		"--entrypoint", "/usr/local/bin/etcd", "--file", "bin/image/quorate=/usr/local/bin/etcd")...)
	w.must(err)
	_, err = w.Run(w.ctx, w.Tool("load", tarball)...)
	w.must(err)
}
