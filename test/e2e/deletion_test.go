//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/scope"
)

// left lists the objects of the cluster that exist, by kind.
func (c *cluster) left(ctx context.Context) (map[string][]string, error) {
	left := map[string][]string{}
	for kind, list := range map[string]client.ObjectList{
		"Pod": &corev1.PodList{}, "PersistentVolumeClaim": &corev1.PersistentVolumeClaimList{},
		"Service": &corev1.ServiceList{}, "ConfigMap": &corev1.ConfigMapList{},
		"PodDisruptionBudget": &policyv1.PodDisruptionBudgetList{},
	} {
		err := c.Client.List(ctx, list, client.InNamespace(c.namespace), client.MatchingLabels{metadata.LabelCluster: c.key.Name})
		if err != nil {
			return nil, fmt.Errorf("list %ss: %w", kind, err)
		}
		items, err := names(list)
		if err != nil {
			return nil, err
		}
		if len(items) > 0 {
			left[kind] = items
		}
	}
	return left, nil
}

// onlyLeft waits until the cluster's remaining objects have exactly these counts by kind.
func (c *cluster) onlyLeft(want map[string]int) {
	c.t.Helper()
	c.eventually("waiting for the deletion", settle, func(ctx context.Context) string {
		left, err := c.left(ctx)
		if err != nil {
			return err.Error()
		}
		got := map[string]int{}
		for kind, list := range left {
			got[kind] = len(list)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Sprintf("the remaining objects are %v, want %v", left, want)
		}
		return ""
	})
}

func TestDeletion_RecreatedClusterResumesOrStartsEmpty(t *testing.T) {
	t.Parallel()
	for _, policy := range []v1alpha1.ReclaimPolicy{v1alpha1.ReclaimRetain, v1alpha1.ReclaimDelete} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", spec(3, reclaim(policy)))
			before := c.ready()
			d, ca := c.fill(), c.secret("demo-client-tls").Data["ca.crt"]
			c.delete()
			c.eventually("recreating the cluster immediately", settle, func(ctx context.Context) string {
				err := c.Client.Create(ctx, &v1alpha1.EtcdCluster{
					Namespace: c.key.Namespace, Name: c.key.Name, Spec: spec(3, version(scope.Etcd()), reclaim(policy)),
				})
				if err != nil {
					return err.Error()
				}
				return ""
			})
			after := c.ready()
			resumed := ptr.Deref(after.Status.ClusterID, "") == ptr.Deref(before.Status.ClusterID, "")
			if want := policy == v1alpha1.ReclaimRetain; resumed != want {
				c.broken("the old cluster ID is kept: %t, want %t with reclaimPolicy %s", resumed, want, policy)
			}
			if trusted := bytes.Contains(c.secret("demo-client-tls").Data["ca.crt"], ca); trusted != resumed {
				c.broken("the former CA is trusted: %t, want %t", trusted, resumed)
			}
			if resumed {
				c.holds(d)
			} else {
				c.empty(d)
			}
			c.onlyVolumesOfMembers()
		})
	}
}

// hold is a finalizer that keeps deleted PVCs.
const hold = "example.com/hold"

func TestScaleDown_RetiredVolumesNeverStartAgain(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(5))
	c.ready()
	ids := c.ids()
	w := c.write()
	var retired []string
	for _, member := range []string{"demo-3", "demo-4"} {
		pvc := c.volumeOf(c.pod(member))
		c.must(c.Edit(c.ctx, pvc, func() { controllerutil.AddFinalizer(pvc, hold) }))
		retired = append(retired, pvc.Name)
	}
	c.scale(3)
	c.ready()
	w.nothingLost()
	c.eventually("waiting until the volumes are retired", settle, func(ctx context.Context) string {
		pvcs, err := c.pvcs(ctx)
		if err != nil {
			return err.Error()
		}
		for _, name := range retired {
			if _, done := pvcs[name].Annotations[metadata.AnnotationRetired]; !done {
				return name + " is not recorded as retired"
			}
		}
		return ""
	})
	more := c.fill()
	c.delete()
	c.onlyLeft(map[string]int{"PersistentVolumeClaim": 5, "ConfigMap": 1})

	c.createAgain(spec(3, unpinned))
	c.ready()
	c.holds(more)
	now := c.ids()
	for _, member := range []string{"demo-0", "demo-1", "demo-2"} {
		if now[member] != ids[member] {
			c.broken("%s is member %x, want %x as before", member, now[member], ids[member])
		}
		if used := c.volumeOf(c.pod(member)); slices.Contains(retired, used.Name) {
			c.broken("%s runs on the retired volume %s", member, used.Name)
		}
	}
	for _, name := range retired {
		pvc := &corev1.PersistentVolumeClaim{Namespace: c.namespace, Name: name}
		err := c.Edit(c.ctx, pvc, func() { controllerutil.RemoveFinalizer(pvc, hold) })
		if err != nil && !apierrors.IsNotFound(err) {
			t.Error(err)
		}
	}
	c.scale(5)
	c.ready()
	c.holds(more)
	for _, member := range []string{"demo-3", "demo-4"} {
		if used := c.volumeOf(c.pod(member)); slices.Contains(retired, used.Name) || c.ids()[member] == ids[member] {
			c.broken("%s came back as member %x on volume %s, want a new member on a new volume", member, ids[member], used.Name)
		}
	}
}

// The former user still has a certificate that the members accept, so authentication stays on until the CAs change.
func TestDeletion_RecreatedWithoutAuthentication(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	c.ready()
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
	w.application("app", c).isLimitedTo("/app/")
	former, written := w.application("app", c).copied(c), c.fill()
	c.delete()
	w.kubectl("delete", "etcduser", "app")
	c.onlyLeft(map[string]int{"PersistentVolumeClaim": 1, "ConfigMap": 1})
	c.createAgain(spec(1, permits(w.namespace), authentication(v1alpha1.AuthenticationDisabled)))
	c.asksFor(v1alpha1.ReasonAuthChangeRefused)
	former.cannotRead("/other/")
	c.edit(withTLS(caRotation("once"), clientGrace(0)))
	c.ready()
	c.holds(written)
}
