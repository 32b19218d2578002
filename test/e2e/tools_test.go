//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

func TestTools_RestoredVolumesContinueAfterOneConsent(t *testing.T) {
	t.Parallel()
	for _, replicas := range []int32{1, 3} {
		for _, withPods := range []bool{false, true} {
			t.Run(fmt.Sprintf("%d members, Pods restored %t", replicas, withPods), func(t *testing.T) {
				t.Parallel()
				c := newWorld(t).create("demo", spec(replicas))
				c.ready()
				kept := []data{c.fill()}
				c.rebind(withPods, c.others("")...)
				c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonVolumeRebound)
				if withPods {
					c.await("waiting until the restored members serve", func(obj *v1alpha1.EtcdCluster) string {
						reason := map[int32]string{1: v1alpha1.ReasonSingleMember, 3: v1alpha1.ReasonQuorate}[replicas]
						return framework.HasCondition(obj, v1alpha1.ConditionAvailable, metav1.ConditionTrue, reason)
					})
					c.eventually("waiting until their Pods are ready", settle, c.notReady)
				}
				obj := c.await("waiting for the plan", func(obj *v1alpha1.EtcdCluster) string {
					if obj.Status.QuorumLoss == nil {
						return framework.ShortStatus(obj)
					}
					return framework.HasCondition(obj, v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonVolumeRebound)
				})
				if loss := obj.Status.QuorumLoss; len(loss.Missing) > 0 || !ptr.Deref(loss.Rebound, false) || *obj.Status.ReadyReplicas > 0 {
					t.Errorf("the loss is %+v with %d healthy members, want none missing or healthy", loss, *obj.Status.ReadyReplicas)
				}
				t.Log(framework.ShortStatus(obj))
				if withPods {
					kept = append(kept, c.fill()) // the consent outlasts further writes, which are kept too
				}
				c.consent(obj.Status.QuorumLoss.ID)
				c.ready()
				for _, d := range kept {
					c.holds(d)
				}
			})
		}
	}
}

func TestTools_MinorityOnRestoredVolumesReplaced(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	before := c.ready()
	ids, kept, member := c.ids(), c.fill(), c.follower()
	c.rebind(true, member)
	c.ready()
	c.onlyReplaced(ids, member)
	c.sameCluster(before)
	c.holds(kept)
}

// A team's own runbook runs etcdutl on each volume, which gives all members another cluster ID.
func TestTools_RestoredByHand(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, version(releases.Etcd36)))
	c.localOnly()
	c.ready()
	kept, file := c.fill(), filepath.Join(t.TempDir(), "old.db")
	c.runBlock(manual.Block{Page: "the test", Text: "kubectl quorate backup demo --to " + file})
	var peers, commands []string
	for _, name := range c.others("") {
		pod := c.pod(name)
		url := pod.Annotations[metadata.AnnotationPeerURL]
		peers = append(peers, name+"="+url)
		commands = append(commands, fmt.Sprintf(`(cd %s && mv data lost && etcdutl snapshot restore %s --data-dir=data `+
			`--name=%s --initial-advertise-peer-urls=%s --initial-cluster="$peers" && chown -R --reference=lost data)`,
			c.pathOf(pod), file, name, url))
	}
	c.hibernate(true)
	c.asleep()
	c.runBlock(manual.Block{Page: "the test", Text: "peers=" + strings.Join(peers, ",") + "\n" + strings.Join(commands, "\n")})
	c.hibernate(false)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionUnknown, v1alpha1.ReasonWrongClusterID)
	c.asksFor(v1alpha1.ReasonWrongClusterID)
	t.Log(c.pluginSays(c.plugin(), []string{"status", "demo"}, "may be serving it"))
	c.etcdctl("demo-0", "put", "later", "write")

	c.runBlock(manual.Block{Page: "the status", Text: "kubectl quorate backup demo --to current.db\n" +
		"kubectl quorate restore demo --in-place --leased-keys restore --file current.db --yes"})
	c.ready()
	c.holds(kept)
	if got := c.etcdctl("demo-0", "get", "later"); !strings.Contains(got, "write") {
		c.broken("the write after the restore by hand is lost: %s", got)
	}
}

// rebind brings the members' data back on PersistentVolumes with other names, as Velero does.
func (c *cluster) rebind(withPods bool, members ...string) {
	c.t.Helper()
	c.rebindFiles(func() {}, withPods, members...)
}

// rebindFiles is like rebind, and calls restoreFiles while none of these members runs.
func (c *cluster) rebindFiles(restoreFiles func(), withPods bool, members ...string) {
	c.t.Helper()
	c.localOnly() // two PersistentVolumes name the same directory
	c.unseen(func() {
		var pods []*corev1.Pod
		for _, name := range members {
			pod := c.pod(name)
			pvc := c.volumeOf(pod)
			c.retainPersistentVolume(pvc)
			c.kubectl("delete", "pvc/"+pvc.Name, "pod/"+name)
			pv := &corev1.PersistentVolume{}
			c.must(c.Client.Get(c.ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, pv))
			pv.ObjectMeta, pv.Status = metav1.ObjectMeta{Name: pv.Name + "-copy"}, corev1.PersistentVolumeStatus{}
			pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: pvc.Namespace, Name: pvc.Name}
			c.must(c.Client.Create(c.ctx, pv))
			pvc.Spec.VolumeName = pv.Name
			c.retainPersistentVolume(pvc)
			c.bringBack(pvc)
			pods = append(pods, pod)
		}
		restoreFiles()
		for _, pod := range pods {
			pod.ObjectMeta = metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name, Labels: pod.Labels, Annotations: pod.Annotations}
			pod.Spec.NodeName, pod.Status = "", corev1.PodStatus{}
			if withPods {
				c.must(c.Client.Create(c.ctx, pod))
			}
		}
	})
}

func TestTools_CreateOnlyImagePolicyNotBypassed(t *testing.T) {
	t.Parallel()
	const closed = "registry.invalid/etcd"
	w := newWorld(t)
	w.rewriteImages(func(before, image string) string {
		if before != "" {
			return image
		}
		return strings.Replace(image, closed, member.DefaultImageRepository, 1)
	})
	c := w.create("demo", spec(1, version("3.6.16"), repository(closed)))
	c.ready()
	kept, before := c.fill(), c.incarnations()
	c.edit(version(releases.Etcd36))
	c.runs(releases.Etcd36)
	c.remade(before, true, true)
	c.holds(kept)
}

func TestTools_MissingImageGetsOneNewPod(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.ready()
	kept, old := c.fill(), c.pod("demo-0")
	c.edit(repository("registry.invalid/etcd"))
	c.eventually("waiting until a new Pod tries the image", settle, func(ctx context.Context) string {
		pod := &corev1.Pod{}
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(old), pod); err != nil {
			return err.Error()
		}
		if p, _ := member.ParsePod("demo", pod); p.UID == old.UID || !strings.HasPrefix(p.Image, "registry.invalid/") {
			return fmt.Sprintf("Pod %s waits for %q", p.UID, p.Waiting)
		}
		return ""
	})
	c.awaitWait(reasons.ImageNotPulled, 1) // it has its former image again
	c.nothingHappens(10 * time.Second)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Image = nil })
	c.ready()
	c.holds(kept)
}

func TestTools_AutoCompactionResolvesFullQuota(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, fixedQuota("32Mi"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = &v1alpha1.MaintenanceSpec{CompactOnNoSpace: new(false)}
	}))
	c.ready()
	kept := c.fill()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	// Each commit rewrites a leaf of several values. With larger ones, the freed pages alone could fill the quota.
	overwrite := func(mebibytes int) {
		for range 8 * mebibytes {
			if _, err = etcd.Put(c.ctx, "/status", strings.Repeat("x", mebibyte/8)); err != nil {
				return
			}
		}
	}
	overwrite(24)
	c.must(err)
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "HistoryGrowing")
	if why := framework.Ready(obj); why != "" {
		t.Errorf("the warning makes the cluster not Ready: %s", why)
	}
	c.eventually("writing until a defragmentation no longer helps", settle, func(context.Context) string {
		overwrite(50)
		return framework.Mentions(c.get(), v1alpha1.ConditionDegraded, "set maintenance.compactOnNoSpace")
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = nil
		s.Etcd.AutoCompaction = &v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionPeriodic, Retention: "1h"}
	})
	c.ready()
	c.withoutAlarm()
	if args := strings.Join(c.pod("demo-0").Spec.Containers[0].Args, " "); !strings.Contains(args, "--auto-compaction-retention=1h") {
		t.Errorf("the edit has not reached the member: %s", args)
	}
	c.holds(kept)
	c.holds(c.fill())
}

func TestTools_PVCAndPodDeletedTogetherCauseOneReplacement(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids, kept, member := c.ids(), c.fill(), c.follower()
	pod, since := c.pod(member), time.Now()
	c.must(c.Client.Delete(c.ctx, c.volumeOf(pod)))
	c.reports(member + " will be replaced") // the operator sees the PVC first
	c.deletePod(member, 30)
	if restarts := c.replaced(pod).Status.ContainerStatuses[0].RestartCount; restarts > 0 {
		t.Errorf("the new member crashed %d times", restarts)
	}
	created := 0
	for _, q := range c.writes(since) {
		if q.Verb == "create" && q.Resource == "persistentvolumeclaims" {
			created++
		}
	}
	if created != 1 {
		t.Errorf("%d PVCs were created, want one", created)
	}
	c.onlyReplaced(ids, member)
	c.holds(kept)
}
