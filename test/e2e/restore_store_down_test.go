//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/framework"
)

// This test starts a restore while the object storage is down, and deletes a majority of the Pods meanwhile. Then it
// does what the status asks for.
func TestRestore_ClusterRepairedWhileStorageIsDown(t *testing.T) {
	t.Parallel()
	w, server := newWorld(t), s3Server()
	w.localOnly()
	bucket := w.serve(server)
	w.secret(server.name, server.credentials)
	c := w.create("demo", spec(3))
	former := c.ready().Status.ClusterID
	w.archive("demo", bucket, nil)
	backedUp := c.fill()
	w.archived("demo")
	w.kubectl("delete", "etcdarchive", "demo", "--cascade=foreground")

	w.kubectl("patch", "service", server.name, "-p", `{"spec":{"selector":{"app":"none"}}}`)
	later := c.fill()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{Replaces: former, LeasedKeys: new(v1alpha1.LeasedKeysRestore), From: v1alpha1.RestoreSource{
			Archive: &v1alpha1.ArchiveLocation{Destination: bucket, Folder: w.namespace + "/demo"},
		}}
	})
	c.await("waiting until the status shows the store's error", func(obj *v1alpha1.EtcdCluster) string {
		for _, wait := range obj.Status.Waits {
			if wait.Reason == reasons.RestoreFailed.Reason && strings.Contains(wait.Message, "connection refused") {
				return ""
			}
		}
		return "status.waits does not have it"
	})

	// The quota makes the outage last long enough to be reported.
	w.kubectl("create", "quota", "no-pods", "--hard=pods=0")
	w.kubectl("delete", "pod", "demo-1", "demo-2")
	c.await("waiting until the outage is reported", func(obj *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(obj, v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonQuorumLost)
	})
	w.kubectl("delete", "quota", "no-pods")
	c.await("waiting until the members are back", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.ReadyReplicas, 0) != 3 {
			return "not all are healthy"
		}
		return framework.HasCondition(obj, v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorate)
	})
	c.holds(later)

	obj := c.await("waiting until an action is required", func(obj *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(obj, v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reasons.RestoreFailed.Reason)
	})
	advice := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired).Message
	t.Log(advice)
	_, pod, found := strings.Cut(advice, "kubectl -n "+w.namespace+" delete pod ")
	if !found {
		t.Fatalf("the advice has no command to retry: %s", advice)
	}
	w.kubectl("patch", "service", server.name, "-p", `{"spec":{"selector":{"app":"`+server.name+`"}}}`)
	pod, _, _ = strings.Cut(pod, ";") // the link to the runbook follows
	w.kubectl("delete", "pod", pod, "--ignore-not-found")
	c.await("waiting until the restored cluster has replaced it", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Equal(obj.Status.ClusterID, former) {
			return "the cluster ID is unchanged"
		}
		return ""
	})
	c.ready()
	c.holds(backedUp)
	c.empty(later)
}
