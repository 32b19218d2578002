//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestManifests_NoOpEditRestartsNoMember(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3))
	c.ready()
	before := c.incarnations()
	for _, template := range []*v1alpha1.PodSpec{
		{Resources: &corev1.ResourceRequirements{}, Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{}}},
		{SecurityContext: &corev1.PodSecurityContext{}},
		{TerminationGracePeriodSeconds: new(int64(30)), SchedulerName: new(corev1.DefaultSchedulerName)},
	} {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = &v1alpha1.PodTemplate{Spec: template}
			s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(100))} // the default on 1Gi
		})
		c.ready()
		w.atRest()
		c.remade(before, false, false)
	}
}

func TestManifests_InheritedLabelOnEveryObject(t *testing.T) {
	t.Parallel()
	const label = "cost-center"
	inherits := func(value string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{label: value}}
		}
	}
	w := newWorld(t)
	c := w.create("demo", spec(3, inherits("1")))
	c.ready()
	before := c.incarnations()
	follows := func(value string) {
		t.Helper()
		c.eventually("waiting until every object has the label "+label+"="+value, settle, func(ctx context.Context) string {
			return c.lacks(ctx, label, value)
		})
		w.atRest()
	}
	follows("1")
	c.edit(inherits("2"))
	follows("2")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.InheritedMetadata = nil })
	follows("")
	c.ready()
	c.remade(before, false, false)
}

func TestManifests_OnlyTheClientSecretIsOfferedToCopiers(t *testing.T) {
	t.Parallel()
	const copies = "reflector.v1.k8s.emberstack.com/reflection-allowed"
	c := newWorld(t).create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
		s.InheritedMetadata = &v1alpha1.InheritedMetadata{Annotations: map[string]string{copies: "true", "team": "shop"}}
	}))
	c.ready()
	var secrets corev1.SecretList
	c.must(c.Client.List(c.ctx, &secrets, client.InNamespace(c.namespace)))
	for _, s := range secrets.Items {
		if _, copied := s.Annotations[copies]; copied != (s.Name == "demo-client-tls") || s.Annotations["team"] == "" {
			t.Errorf("Secret %s has the annotations %v", s.Name, s.Annotations)
		}
	}
	if len(secrets.Items) < 3 {
		t.Errorf("there are only %d Secrets", len(secrets.Items))
	}
}

// lacks names an object of the cluster whose label has another value.
func (c *cluster) lacks(ctx context.Context, label, value string) string {
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.SecretList{},
		&corev1.ConfigMapList{}, &policyv1.PodDisruptionBudgetList{},
	} {
		err := c.Client.List(ctx, list, client.InNamespace(c.namespace), client.MatchingLabels{metadata.LabelCluster: c.key.Name})
		if err != nil {
			return err.Error()
		}
		items, err := meta.ExtractList(list)
		if err != nil || len(items) == 0 {
			return fmt.Sprintf("%T has %d items: %v", list, len(items), err)
		}
		for _, item := range items {
			if obj, _ := item.(client.Object); obj.GetLabels()[label] != value {
				return fmt.Sprintf("%T %s has the labels %v", obj, obj.GetName(), obj.GetLabels())
			}
		}
	}
	return ""
}

func TestBootstrap_MissingStorageClassReported(t *testing.T) {
	t.Parallel()
	for name, repair := range map[string]func(*cluster, string){
		"the spec names another class": func(c *cluster, _ string) { c.edit(storageClass(c.anotherClass())) },
		"the spec names no class": func(c *cluster, _ string) {
			c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil })
		},
		"the class is created": func(c *cluster, class string) {
			var made storagev1.StorageClass
			c.must(c.Client.Get(c.ctx, client.ObjectKey{Name: c.anotherClass()}, &made))
			made.ObjectMeta = metav1.ObjectMeta{Name: class}
			c.must(c.Client.Create(c.ctx, &made))
			c.t.Cleanup(func() { c.must(client.IgnoreNotFound(c.Client.Delete(context.Background(), &made))) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			class := "later-" + w.namespace
			c := w.create("demo", spec(3, storageClass(class)))
			c.await("waiting until the status reports the missing StorageClass", func(obj *v1alpha1.EtcdCluster) string {
				return framework.Mentions(obj, v1alpha1.ConditionProgressing, "StorageClass "+class+" does not exist")
			})
			repair(c, class)
			c.ready()
			c.onlyVolumesOfMembers()
		})
	}
}
