//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// This test creates a named backup, deletes all keys, and switches the archive to a snapshot every minute. It restores
// one snapshot into another cluster, and the named backup in place.
func TestArchive_NamedBackupsAndScheduledSnapshots(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1))
	mistaken := c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	named := c.fill()
	w.backup("before-upgrade")
	c.etcdctl("demo-0", "del", "", "--prefix")
	c.empty(named)

	archive := &v1alpha1.EtcdArchive{Namespace: w.namespace, Name: "demo"}
	w.must(w.Edit(w.ctx, archive, func() { archive.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: "* * * * *"} }))
	later := c.fill()
	w.snapshotAfter("demo", time.Now())
	w.archiveIs("demo", v1alpha1.ConditionReady)
	err := w.Client.Get(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: "demo-archiver"}, &appsv1.Deployment{})
	if !apierrors.IsNotFound(err) {
		t.Errorf("an archiver still runs although snapshots are scheduled: %v", err)
	}
	from := v1alpha1.RestoreSource{ArchiveName: new("demo")}
	again := w.create("again", spec(1, func(s *v1alpha1.EtcdClusterSpec) { s.Restore = &v1alpha1.RestoreSpec{From: from} }))
	again.ready()
	again.holds(later)

	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{
			From: from, To: &v1alpha1.RestoreTarget{BackupName: new("before-upgrade")}, Replaces: mistaken.Status.ClusterID,
			LeasedKeys: new(v1alpha1.LeasedKeysRestore),
		}
	})
	c.await("waiting until the restored cluster has replaced the old one", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.ClusterID, "") == *mistaken.Status.ClusterID {
			return "the cluster ID is unchanged"
		}
		return ""
	})
	c.ready()
	c.holds(named)
	c.empty(later)
}

// backup creates a named backup of the cluster demo, and waits until it is stored.
func (w *world) backup(name string) {
	w.t.Helper()
	b := &v1alpha1.EtcdBackup{
		Namespace: w.namespace, Name: name, Spec: v1alpha1.EtcdBackupSpec{ArchiveName: "demo"},
	}
	w.must(w.Client.Create(w.ctx, b))
	w.eventually("waiting until "+name+" is stored", settle, func(ctx context.Context) string {
		if err := w.Client.Get(ctx, client.ObjectKeyFromObject(b), b); err != nil {
			return err.Error()
		}
		c := ptr.Deref(meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
		if c.Status != metav1.ConditionTrue {
			return c.Reason + ": " + c.Message
		}
		return ""
	})
	w.t.Log(w.kubectl("get", "etcdbackup"))
}

// snapshotAfter waits until an archive has a snapshot from after the time.
func (w *world) snapshotAfter(name string, at time.Time) {
	w.t.Helper()
	w.eventually("waiting for a snapshot after "+at.Format(time.TimeOnly), 2*settle, func(ctx context.Context) string {
		var a v1alpha1.EtcdArchive
		if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: name}, &a); err != nil {
			return err.Error()
		}
		if newest := a.Status.NewestSnapshot; newest == nil || newest.Time.Time.Before(at) {
			c := ptr.Deref(meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
			return c.Reason + ": " + c.Message
		}
		return ""
	})
	w.t.Log(w.kubectl("get", "etcdarchive"))
}
