//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/scope"
	"github.com/quorate/quorate/test/verdict"
)

// settle is how long a cluster may take to match its spec. A CA rotation takes over a minute on two idle cores, and
// several tests run at a time. It stays below the default of repair.after, so that no repair satisfies a wait by accident.
const settle = 270 * time.Second

// cluster is one EtcdCluster of a test.
type cluster struct {
	*world
	key     types.NamespacedName
	members *framework.Members
}

// spec returns the spec of a cluster on small volumes, with the changes applied.
func spec(replicas int32, changes ...func(*v1alpha1.EtcdClusterSpec)) v1alpha1.EtcdClusterSpec {
	s := v1alpha1.EtcdClusterSpec{
		Replicas: &replicas,
		// Most tests reach members by their Pod addresses, so rollouts need not wait for Services. Journeys do.
		MinReadySeconds: new(int32(0)),
		Storage:         v1alpha1.StorageSpec{Size: new(resource.MustParse("1Gi"))},
	}
	for _, change := range changes {
		change(&s)
	}
	return s
}

func reclaim(policy v1alpha1.ReclaimPolicy) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.ReclaimPolicy = &policy }
}

func version(v string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Version = &v }
}

// unpinned leaves the version to the operator. Without it, a test that names none runs scope.Etcd.
func unpinned(s *v1alpha1.EtcdClusterSpec) { s.Version = new("") }

// create creates an EtcdCluster without waiting.
func (w *world) create(name string, s v1alpha1.EtcdClusterSpec) *cluster {
	w.t.Helper()
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: name}}
	c.members = w.Members(c.key)
	w.t.Cleanup(c.members.Close)
	c.createAgain(s)
	return c
}

// createAgain recreates the EtcdCluster under the same name.
func (c *cluster) createAgain(s v1alpha1.EtcdClusterSpec) {
	c.t.Helper()
	if strings.HasPrefix(c.t.Name(), "TestJourney") {
		s.MinReadySeconds = nil // journeys run what is shipped
	}
	switch {
	case s.Version == nil:
		s.Version = new(scope.Etcd())
	case *s.Version == "":
		s.Version = nil
	}
	c.must(c.Client.Create(c.ctx, &v1alpha1.EtcdCluster{
		Namespace: c.key.Namespace, Name: c.key.Name, Spec: s,
	}))
}

func (c *cluster) get() *v1alpha1.EtcdCluster {
	c.t.Helper()
	obj := &v1alpha1.EtcdCluster{}
	c.must(c.Client.Get(c.ctx, c.key, obj))
	return obj
}

// delete deletes the EtcdCluster without waiting.
func (c *cluster) delete() *v1alpha1.EtcdCluster {
	c.t.Helper()
	obj := c.get()
	c.must(c.Client.Delete(c.ctx, obj))
	return obj
}

// edit changes the spec as a user would.
func (c *cluster) edit(change func(*v1alpha1.EtcdClusterSpec)) {
	c.t.Helper()
	obj := &v1alpha1.EtcdCluster{Namespace: c.key.Namespace, Name: c.key.Name}
	c.must(c.Edit(c.ctx, obj, func() { change(&obj.Spec) }))
}

// scale sets the number of members as kubectl scale does.
func (c *cluster) scale(replicas int) {
	c.t.Helper()
	c.kubectl("scale", "etcd", c.key.Name, fmt.Sprintf("--replicas=%d", replicas))
}

// await waits until check accepts the EtcdCluster.
func (c *cluster) await(what string, check func(*v1alpha1.EtcdCluster) string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	ctx, cancel := c.within(settle)
	defer cancel()
	obj, err := c.AwaitCluster(ctx, c.key, check)
	if err != nil {
		verdict.Fatal(c.t, fmt.Errorf("%s: %w", what, err))
	}
	return obj
}

// ready waits until the cluster matches its spec, and etcd lists exactly that many voters and no learner.
func (c *cluster) ready() *v1alpha1.EtcdCluster {
	c.t.Helper()
	c.await("waiting until the cluster is Ready", framework.Ready)
	c.eventually("waiting until the Pods of all members are ready", settle, c.notReady)
	obj := c.await("waiting until the cluster is Ready", framework.Ready)
	list, err := c.members.Listed(c.ctx)
	c.must(err)
	want := int(ptr.Deref(obj.Spec.Replicas, 3))
	if len(list.Members) != want {
		verdict.Broken(c.t, "the cluster is Ready, but etcd lists %d members, want %d: %v", len(list.Members), want, list.Members)
	}
	for _, m := range list.Members {
		if m.IsLearner {
			verdict.Broken(c.t, "the cluster is Ready, but etcd lists a learner: %v", m)
		}
	}
	return obj
}

// notReady names a member whose Pod is not ready. Right after a Pod is lost, the status may be stale.
func (c *cluster) notReady(ctx context.Context) string {
	pods, err := c.members.Pods(ctx)
	if err != nil {
		return err.Error()
	}
	ready := map[string]bool{}
	for i := range pods {
		ready[pods[i].Name] = framework.PodReady(&pods[i]) && pods[i].DeletionTimestamp == nil
	}
	for _, m := range c.get().Status.Members {
		if !ready[m.Name] {
			return "the Pod of " + m.Name + " is not ready"
		}
	}
	return ""
}

// condition waits until the condition has this status and reason.
func (c *cluster) condition(kind string, status metav1.ConditionStatus, reason string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.await("waiting for a condition", func(obj *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(obj, kind, status, reason)
	})
}

// ids are the member IDs as etcd lists them, by member name.
func (c *cluster) ids() map[string]uint64 {
	c.t.Helper()
	list, err := c.members.Listed(c.ctx)
	c.must(err)
	ids := map[string]uint64{}
	for _, m := range list.Members {
		ids[m.Name] = m.ID
	}
	return ids
}

// sameCluster checks that the cluster ID is unchanged, so nothing was bootstrapped over the data.
func (c *cluster) sameCluster(before *v1alpha1.EtcdCluster) {
	c.t.Helper()
	if got, want := ptr.Deref(c.get().Status.ClusterID, ""), ptr.Deref(before.Status.ClusterID, ""); got != want {
		c.broken("the cluster ID is %s, want %s as before: a new cluster was bootstrapped", got, want)
	}
}

func (c *cluster) pod(member string) *corev1.Pod {
	c.t.Helper()
	pod := &corev1.Pod{}
	c.must(c.Client.Get(c.ctx, client.ObjectKey{Namespace: c.namespace, Name: member}, pod))
	return pod
}

// memberPods is for waits, in which a Pod can be gone between a list and a read of it.
func (c *cluster) memberPods() []corev1.Pod {
	c.t.Helper()
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	return pods
}

// pvcs returns the cluster's PVCs by name.
func (c *cluster) pvcs(ctx context.Context) (map[string]corev1.PersistentVolumeClaim, error) {
	var list corev1.PersistentVolumeClaimList
	err := c.Client.List(ctx, &list, client.InNamespace(c.namespace), client.MatchingLabels{metadata.LabelCluster: c.key.Name})
	if err != nil {
		return nil, fmt.Errorf("list the PVCs: %w", err)
	}
	pvcs := map[string]corev1.PersistentVolumeClaim{}
	for _, item := range list.Items {
		pvcs[item.Name] = item
	}
	return pvcs, nil
}

// onlyVolumesOfMembers waits until the only volumes left are those that the status names, one for each member.
func (c *cluster) onlyVolumesOfMembers() {
	c.t.Helper()
	c.eventually("waiting until retired volumes are gone", settle, func(ctx context.Context) string {
		pvcs, err := c.pvcs(ctx)
		if err != nil {
			return err.Error()
		}
		var want []string
		for _, m := range c.get().Status.Members {
			want = append(want, ptr.Deref(m.Volume, ""))
		}
		slices.Sort(want)
		if got := slices.Sorted(maps.Keys(pvcs)); !slices.Equal(got, want) {
			return fmt.Sprintf("the PVCs are %v, want those of the members: %v", got, want)
		}
		return ""
	})
}

// leader returns the name of the leader according to the status.
func (c *cluster) leader() string {
	c.t.Helper()
	obj := c.await("waiting for a leader", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.Leader, "") == "" {
			return "the status names none: " + framework.ShortStatus(obj)
		}
		return ""
	})
	return *obj.Status.Leader
}

// follower is the name of a member that does not lead.
func (c *cluster) follower() string {
	c.t.Helper()
	leader, obj := c.leader(), c.get()
	for _, m := range slices.Backward(obj.Status.Members) {
		if m.Name != leader && m.Role == v1alpha1.RoleVoter {
			return m.Name
		}
	}
	c.t.Fatal("there is no follower: " + framework.ShortStatus(obj))
	return ""
}

// deletePod deletes a member's Pod; grace 0 does so by force.
func (c *cluster) deletePod(member string, grace int64) {
	c.t.Helper()
	pod := c.pod(member)
	options := []client.DeleteOption{client.Preconditions{UID: &pod.UID}}
	if grace == 0 {
		options = append(options, client.GracePeriodSeconds(0))
	}
	c.must(c.Client.Delete(c.ctx, pod, options...))
}

// replaced waits until the member runs in a new Pod and the cluster is Ready, and returns that Pod.
func (c *cluster) replaced(old *corev1.Pod) *corev1.Pod {
	c.t.Helper()
	c.eventually("waiting for a new Pod "+old.Name, settle, func(ctx context.Context) string {
		pod := &corev1.Pod{}
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(old), pod); err != nil {
			return err.Error()
		}
		if pod.UID == old.UID {
			return "the old Pod is still there"
		}
		// The cluster's condition may predate the deletion.
		if !framework.PodReady(pod) {
			return "the new Pod is not ready"
		}
		return ""
	})
	c.ready()
	return c.pod(old.Name)
}

// etcdctl runs etcdctl in a member's Pod, with the timeout of other clients instead of its default of two seconds.
func (c *cluster) etcdctl(member string, args ...string) string {
	c.t.Helper()
	return c.kubectl(append([]string{
		"exec", member, "--", "etcdctl", "--dial-timeout=15s", "--command-timeout=15s",
	}, args...)...)
}
