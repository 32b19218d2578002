//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// deleteVolumesBeside deletes the PVCs that were not created for the cluster with this token.
func (c *cluster) deleteVolumesBeside(token string) {
	c.t.Helper()
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	for _, pvc := range pvcs {
		if pvc.Annotations[metadata.AnnotationToken] != token {
			c.must(c.Client.Delete(c.ctx, &pvc))
		}
	}
}

func TestRecovery_BadImageOnAllMembersLosesNothing(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids, kept := c.ids(), c.fill()
	image := func(repository *string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Image = &v1alpha1.ImageSpec{Repository: repository} }
	}
	c.edit(image(new("quorate.dev/no-such-image")))
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	for _, p := range pods {
		c.deletePod(p.Name, 0)
	}
	obj := c.condition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonQuorumLost)
	if obj.Status.QuorumLoss != nil {
		t.Errorf("all volumes exist, but status.quorumLoss is %+v, want none", obj.Status.QuorumLoss)
	}
	c.edit(image(nil))
	c.ready()
	c.sameMembers(ids)
	c.holds(kept)
}

// others returns the names of the other members, in order.
func (c *cluster) others(than string) []string {
	c.t.Helper()
	var names []string
	for name := range c.ids() {
		if name != than {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// unseen does something while the cluster is paused. The operator would otherwise replace the first lost member before
// the second one is lost.
func (c *cluster) unseen(do func()) {
	c.t.Helper()
	before := c.get().Spec.Paused
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	c.condition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonPaused)
	defer c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = before })
	do()
}

// lose deletes the members' PVCs and then their Pods, so that the volumes are destroyed.
func (c *cluster) lose(members ...string) {
	c.t.Helper()
	c.unseen(func() {
		for _, name := range members {
			c.must(c.Client.Delete(c.ctx, c.volumeOf(c.pod(name))))
		}
		for _, name := range members {
			c.deletePod(name, 0)
		}
	})
}

// lossOf waits until the status reports the loss, and checks its evidence. Of the missing members, only the fenced ones
// are known not to run.
func (c *cluster) lossOf(survivor string, missing []string, fenced ...string) v1alpha1.QuorumLossStatus {
	c.t.Helper()
	obj := c.await("waiting for status.quorumLoss", func(obj *v1alpha1.EtcdCluster) string {
		if obj.Status.QuorumLoss == nil {
			return "there is none: " + framework.ShortStatus(obj)
		}
		return ""
	})
	loss := *obj.Status.QuorumLoss
	for _, m := range loss.Missing {
		// A member that joined before the survivor's last snapshot may be known only by its ID.
		if !slices.Contains(missing, m.Name) && m.Name != m.MemberID {
			c.t.Errorf("%s is missing, want %v", m.Name, missing)
		}
		if want := slices.Contains(fenced, m.Name); m.Reason == "" || m.Fenced == nil || *m.Fenced != want {
			c.t.Errorf("%s is missing because of %q, fenced %v; want a reason, and fenced %t", m.Name, m.Reason,
				ptr.Deref(m.Fenced, !want), want)
		}
	}
	if len(loss.Missing) != len(missing) || ptr.Deref(loss.Chosen, "") != survivor || len(loss.Survivors) != 1 {
		c.t.Fatalf("the loss is %+v, want %v missing and %s chosen", loss, missing, survivor)
	}
	s := loss.Survivors[0]
	if s.Name != survivor || *s.Term < 1 || *s.Index < 50 || *s.Index < *s.Committed || len(loss.Plan) < 3 || loss.MayBeLost == "" {
		c.t.Errorf("the evidence is %+v, the plan %q and the possible loss %q, which does not match the survivor's log", s, loss.Plan, loss.MayBeLost)
	}
	return loss
}

func (c *cluster) consent(id string, confirm ...string) {
	c.t.Helper()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Recovery = &v1alpha1.RecoverySpec{QuorumLossID: id, ConfirmMissing: confirm}
	})
}

// reports waits until the status contains the text.
func (c *cluster) reports(what string) {
	c.t.Helper()
	c.await("waiting until the status reports: "+what, func(obj *v1alpha1.EtcdCluster) string {
		for _, cond := range obj.Status.Conditions {
			if cond.Type == v1alpha1.ConditionProgressing && strings.Contains(cond.Message, what) &&
				cond.ObservedGeneration == obj.Generation {
				return ""
			}
		}
		return framework.ShortStatus(obj)
	})
}

// nothingHappens checks for a while that no member Pod or PVC is created, deleted or replaced.
func (c *cluster) nothingHappens(d time.Duration) {
	c.t.Helper()
	look := func() map[string]types.UID {
		seen := map[string]types.UID{}
		pods, err := c.members.Pods(c.ctx)
		c.must(err)
		for _, p := range pods {
			seen["Pod "+p.Name] = p.UID
			if p.DeletionTimestamp != nil {
				c.broken("Pod %s is being deleted without consent", p.Name)
			}
		}
		pvcs, err := c.pvcs(c.ctx)
		c.must(err)
		for name, pvc := range pvcs {
			seen["PVC "+name] = pvc.UID
		}
		return seen
	}
	before := look()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		if now := look(); fmt.Sprint(now) != fmt.Sprint(before) {
			verdict.Broken(c.t, "without consent %v became %v", before, now)
		}
	}
}

// appears returns a check that an object exists in the namespace.
func (c *cluster) appears(obj client.Object, name string) func(context.Context) string {
	return func(ctx context.Context) string {
		if err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, obj); err != nil {
			return err.Error()
		}
		return ""
	}
}

func (c *cluster) killOperatorOnce(when string, check func(context.Context) string) {
	c.t.Helper()
	c.eventually("waiting until "+when, settle, check)
	c.must(c.KillOperator(c.ctx))
}

// isKeptAside checks that a volume of the lost cluster is unchanged and unused.
func (c *cluster) isKeptAside(volume *corev1.PersistentVolumeClaim) {
	c.t.Helper()
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	now, found := pvcs[volume.Name]
	if !found || now.UID != volume.UID || now.Spec.VolumeName != volume.Spec.VolumeName || now.DeletionTimestamp != nil {
		c.broken("PVC %s is %+v, want it unchanged", volume.Name, now.ObjectMeta)
	}
	if now.Annotations[metadata.AnnotationRetired] != "true" {
		c.broken("PVC %s is not marked as retired: %v", volume.Name, now.Annotations)
	}
	for _, m := range c.get().Status.Members {
		if ptr.Deref(m.Volume, "") == volume.Name {
			c.broken("%s runs on PVC %s of the lost cluster", m.Name, volume.Name)
		}
	}
}

// isTidied waits until the Pods of the recovery are gone.
func (c *cluster) isTidied() {
	c.t.Helper()
	c.eventually("waiting until the Pods of the recovery are gone", settle, func(ctx context.Context) string {
		var pods corev1.PodList
		if err := c.Client.List(ctx, &pods, client.InNamespace(c.namespace)); err != nil {
			return err.Error()
		}
		for _, p := range pods.Items {
			if p.Labels[metadata.ComponentLabel] != metadata.ComponentMember {
				return "Pod " + p.Name + " still exists"
			}
		}
		return ""
	})
}

// retainPersistentVolume keeps the PVC's PersistentVolume when the PVC is deleted.
func (c *cluster) retainPersistentVolume(pvc *corev1.PersistentVolumeClaim) {
	c.t.Helper()
	c.kubectl("patch", "pv", pvc.Spec.VolumeName, "--type=merge",
		"--patch", `{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}`)
	c.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		pv := &corev1.PersistentVolume{Name: pvc.Spec.VolumeName}
		if err := client.IgnoreNotFound(c.Client.Delete(ctx, pv)); err != nil {
			c.t.Errorf("remove PersistentVolume %s: %v", pv.Name, err)
		}
	})
}

// bringBack recreates a PVC that is bound to its former PersistentVolume. As in the manual, the volume stays reserved
// for that name: without a claimRef, any new PVC could take it.
func (c *cluster) bringBack(pvc *corev1.PersistentVolumeClaim) {
	c.t.Helper()
	c.kubectl("patch", "pv", pvc.Spec.VolumeName, "--type=merge", "--patch",
		`{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}`)
	again := &corev1.PersistentVolumeClaim{
		Namespace: pvc.Namespace, Name: pvc.Name, Labels: pvc.Labels, Annotations: map[string]string{},
		Spec: pvc.Spec,
	}
	for key, value := range pvc.Annotations {
		if strings.HasPrefix(key, "quorate.dev/") {
			again.Annotations[key] = value
		}
	}
	c.must(c.Client.Create(c.ctx, again))
}
