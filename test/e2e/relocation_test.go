//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// anotherClass creates a copy of the default StorageClass for the duration of the test.
func (w *world) anotherClass() string {
	w.t.Helper()
	var list storagev1.StorageClassList
	w.must(w.Client.List(w.ctx, &list))
	for _, class := range list.Items {
		if class.Annotations["storageclass.kubernetes.io/is-default-class"] != "true" {
			continue
		}
		other := class.DeepCopy()
		other.ObjectMeta = metav1.ObjectMeta{Name: "another-" + w.namespace}
		w.must(w.Client.Create(w.ctx, other))
		w.t.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
			defer cancel()
			if err := w.Client.Delete(ctx, other); err != nil {
				w.t.Errorf("delete the storage class: %v", err)
			}
		})
		return other.Name
	}
	w.t.Fatal("there is no default StorageClass")
	return ""
}

func storageClass(name string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = &name }
}

func TestRelocation_OtherStorageClassUnderWrites(t *testing.T) {
	t.Parallel()
	moveToAnotherClass(t, 3)
}

func TestRelocation_SingleMemberUnderWrites(t *testing.T) {
	t.Parallel()
	moveToAnotherClass(t, 1)
}

func moveToAnotherClass(t *testing.T, replicas int32) {
	t.Helper()
	c := newWorld(t).create("demo", spec(replicas))
	class := c.anotherClass()
	c.relocatesBy(storageClass(class))
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	for name, pvc := range pvcs {
		if got := ptr.Deref(pvc.Spec.StorageClassName, ""); got != class {
			t.Errorf("PVC %s has the class %s, want %s", name, got, class)
		}
	}
}

func TestRelocation_SmallerVolumesUnderWrites(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, volumeSize("1Gi")))
	c.relocatesBy(volumeSize("800Mi"))
	c.volumesHave("800Mi")
}

// relocatesBy edits the spec of a cluster under writes, and expects every member to be replaced.
func (c *cluster) relocatesBy(edit func(*v1alpha1.EtcdClusterSpec)) {
	c.t.Helper()
	before := c.ready()
	ids := c.ids()
	services := c.memberServices()
	writing := c.write()

	start := time.Now()
	c.edit(edit)
	after := c.ready()
	c.t.Logf("%d members relocated in %s", len(ids), time.Since(start).Round(100*time.Millisecond))
	now := c.ids()
	if got, want := slices.Sorted(maps.Keys(now)), slices.Sorted(maps.Keys(ids)); !slices.Equal(got, want) {
		c.t.Errorf("the members are %v, want %v as before", got, want)
	}
	for name, id := range now {
		if ids[name] == id {
			c.t.Errorf("%s is still member %x: it was not relocated", name, id)
		}
	}
	if !slices.Equal(after.Status.Endpoints, before.Status.Endpoints) {
		c.t.Errorf("the endpoints are %v, want %v as before", after.Status.Endpoints, before.Status.Endpoints)
	}
	if got := c.memberServices(); fmt.Sprint(got) != fmt.Sprint(services) {
		c.t.Errorf("the Services of the members are %v, want %v as before", got, services)
	}
	c.onlyVolumesOfMembers()
	c.isSealed()
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// memberServices returns the UIDs of the per-member Services by name.
func (c *cluster) memberServices() map[string]string {
	c.t.Helper()
	var list corev1.ServiceList
	c.must(c.Client.List(c.ctx, &list, client.InNamespace(c.namespace), client.MatchingLabels{
		metadata.LabelCluster: c.key.Name, metadata.ComponentLabel: metadata.ComponentMemberService,
	}))
	uids := map[string]string{}
	for _, s := range list.Items {
		uids[s.Name] = string(s.UID)
	}
	return uids
}

func TestRelocation_MissingStorageClassReportedUntilReverted(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids := c.ids()
	writing := c.write()
	c.edit(storageClass("there-is-none"))
	c.await("waiting until the status reports the missing StorageClass", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "StorageClass there-is-none does not exist")
	})
	t.Log(framework.ShortStatus(c.get()))
	writing.continues()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil })
	c.ready()
	c.sameMembers(ids)
	c.onlyVolumesOfMembers()
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestRelocation_SpecExcludesNodeOfVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly() // it has node-local volumes
	c := w.create("demo", spec(3))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.follower()
	node := c.pod(victim).Spec.NodeName
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: notOn(node)}}}
	})
	c.eventually("waiting until the member is relocated", settle, func(ctx context.Context) string {
		list, err := c.members.Listed(ctx)
		if err != nil {
			return err.Error()
		}
		for _, m := range list.Members {
			if m.Name == victim && m.ID != ids[victim] && !m.IsLearner && len(list.Members) == 3 {
				return ""
			}
		}
		return fmt.Sprintf("etcd lists %v: %s", list.Members, framework.ShortStatus(c.get()))
	})
	if now := c.pod(victim).Spec.NodeName; now == node {
		t.Errorf("%s is still on node %s, which the spec excludes", victim, node)
	}
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// notOn allows all nodes but one.
func notOn(node string) *corev1.NodeAffinity {
	return &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
			{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}},
		}}},
	}}
}
