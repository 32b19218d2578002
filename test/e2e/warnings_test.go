//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/framework"
)

// resolves waits until the cluster has recovered from the problem whose action the test has followed.
func (c *cluster) resolves(proof *advice.Proof) {
	c.t.Helper()
	c.await("waiting until the action has worked", func(obj *v1alpha1.EtcdCluster) string {
		if proof.IsResolved(obj) {
			return ""
		}
		return framework.ShortStatus(obj)
	})
}

// runsPlugin runs the plugin until it prints these words, and returns its output.
func (c *cluster) runsPlugin(command string, words ...string) string {
	c.t.Helper()
	return c.pluginSays(c.plugin(), append([]string{"--kubeconfig", c.Kubeconfig()}, strings.Fields(command)...), words...)
}

// filler returns new keys that take 1 MiB of a database. Large values would leave so many free pages that the file
// reaches the quota before the data causes a warning.
func filler(n int) []clientv3.Op {
	const keys, overhead = 128, 256
	ops := make([]clientv3.Op, keys)
	for i := range ops {
		ops[i] = clientv3.OpPut(fmt.Sprintf("/filler/%d-%d", n, i), strings.Repeat("x", mebibyte/keys-overhead))
	}
	return ops
}

// leak writes 1 MiB at a time until the status gives this reason, and at most so often.
func (c *cluster) leak(first, most int, reason string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	next := first
	c.eventually("writing until "+reason, settle, func(ctx context.Context) string {
		for next < first+most {
			if _, err := etcd.Txn(ctx).Then(filler(next)...).Commit(); err != nil {
				break // during a defragmentation, or for good
			}
			next++
		}
		return framework.HasCondition(c.get(), v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reason)
	})
	return c.get()
}

func TestWarnings_DeletingAndCompactingEndsNoSpace(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, fixedQuota("32Mi"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd.AutoCompaction = &v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionPeriodic, Retention: "1h"}
		s.Etcd.ExtraArgs = []v1alpha1.ExtraArg{{Name: "warning-unary-request-duration", Value: "1ms"}}
	}))
	c.ready()
	kept, proof := c.fill(), advice.Follows(t, reasons.FindWhatFillsDatabase)
	obj := c.leak(0, 27, "DatabaseAlmostFull")
	if proof.Asked(obj); obj.Status.Waits[0].Deadline == nil || framework.Ready(obj) != "" {
		t.Errorf("the warning has no deadline, or the cluster is not Ready: %s", framework.ShortStatus(obj))
	}
	t.Log(c.runsPlugin("status demo", "DatabaseAlmostFull", "kubectl quorate top demo"))

	proof.Asked(c.leak(100, 100, "DatabaseFull"))
	t.Log(c.runsPlugin("top demo", "WRITTEN PREFIX", "/filler/", "is history", "PEER PROBES", "quorate-system/"))
	c.etcdctl("demo-1", "del", "/filler/", "--prefix")
	c.runsPlugin("compact demo --yes", "is compacted")
	c.resolves(proof)
	c.holds(kept)
	c.holds(c.fill())
}

func TestWarnings_DeletingEndsNoSpaceWithConsent(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, fixedQuota("32Mi"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = &v1alpha1.MaintenanceSpec{CompactOnNoSpace: new(true), KeepRevisions: new(int64(1))}
	}))
	c.ready()
	kept := c.fill()
	c.leak(0, 100, "DatabaseFull")
	c.etcdctl("demo-0", "del", "/filler/", "--prefix")
	c.withoutAlarm()
	c.ready()
	c.holds(kept)
	c.holds(c.fill())
}

func TestWarnings_OOMKillIsRemembered(t *testing.T) {
	t.Parallel()
	limit := func(size string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
				Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)},
			}}}
		}
	}
	c := newWorld(t).create("demo", spec(1, volumeSize("2Gi"), limit("200Mi"), smallLog))
	c.ready()
	kept, proof := c.fill(), advice.Follows(t, reasons.RaiseMemoryLimit)
	// The database stays small, and the Raft log in memory grows to 400 MiB.
	overwrite := func() error {
		etcd, err := c.members.Client(c.ctx, "demo-0")
		for n := 0; n < 2000 && err == nil; n++ {
			ctx, cancel := c.within(shortly)
			var put *clientv3.PutResponse
			if put, err = etcd.Put(ctx, "/large", strings.Repeat("x", mebibyte/5)); err == nil && n%25 == 0 {
				_, err = etcd.Compact(ctx, put.Header.Revision)
			}
			cancel()
		}
		return err
	}
	if err := overwrite(); err == nil || errors.Is(err, rpctypes.ErrNoSpace) {
		t.Fatalf("the member was not killed: %v", err)
	}
	proof.Asked(c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "RecentOOMKill"))
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		limit("400Mi")(s)
		s.Etcd.ExtraArgs = append(s.Etcd.ExtraArgs, v1alpha1.ExtraArg{Name: "snapshot-catchup-entries", Value: "100"})
	})
	c.resolves(proof)
	c.ready()
	if err := overwrite(); err != nil {
		t.Errorf("the same writes fail after the advice was followed: %v", err)
	}
	c.holds(kept)
}

func TestWarnings_MemberAddedByHandCostsQuorum(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.ready()
	kept, proof := c.fill(), advice.Follows(t, reasons.SaveSnapshotWhileOutvoted)
	c.etcdctl("demo-0", "member", "add", "mine", "--peer-urls=https://127.0.0.1:12380")
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonUnmanagedMember)
	if proof.Asked(obj); *obj.Status.Quorum.Required != 2 || !strings.Contains(obj.Status.Waits[0].Message, "127.0.0.1:12380") {
		t.Errorf("the status does not count and name the added member: %s", framework.ShortStatus(obj))
	}
	added, _, _ := strings.Cut(*obj.Status.Waits[0].Subject, " ")
	c.runsPlugin("backup demo --to "+filepath.Join(t.TempDir(), "saved.db"), "saved.db")
	c.lossOf("demo-0", []string{added})
	t.Log(c.runsPlugin("status demo", "kubectl quorate recover demo"))

	// The way out stays open after a restart, when etcd no longer answers.
	before := c.pod("demo-0").UID
	c.deletePod("demo-0", 1)
	c.eventually("waiting for the new Pod", settle, func(ctx context.Context) string {
		if pods, err := c.members.Pods(ctx); err != nil || len(pods) == 0 || pods[0].UID == before || pods[0].Status.PodIP == "" {
			return fmt.Sprint("it does not run yet: ", err)
		}
		return ""
	})
	c.consent(c.lossOf("demo-0", []string{added}).ID, added)
	c.resolves(proof)
	c.ready()
	c.holds(kept)
	c.holds(c.fill())
}
