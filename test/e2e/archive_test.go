//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRestore_LostNamespaceFromS3(t *testing.T) {
	t.Parallel()
	everythingIsLost(t, s3Server())
}

func TestRestore_LostNamespaceFromGCS(t *testing.T) {
	t.Parallel()
	everythingIsLost(t, googleServer(t))
}

// everythingIsLost deletes a cluster with its namespace, and restores it from an encrypted archive in another one.
func everythingIsLost(t *testing.T, server storeServer) {
	t.Helper()
	store := newWorld(t)
	store.localOnly()
	bucket := store.serve(server)
	identity, err := age.GenerateX25519Identity()
	store.must(err)
	secrets := func(w *world) {
		w.secret(server.name, server.credentials)
		w.secret("identity", map[string]string{"identity": identity.String()})
	}
	encryption := &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}}

	lost := newWorld(t)
	secrets(lost)
	c := lost.create("demo", spec(3, reclaim(v1alpha1.ReclaimDelete)))
	c.ready()
	lost.archive("demo", bucket, encryption)
	kept := c.fill()
	lost.archived("demo")
	lost.runRestoreTest("demo")
	lost.must(lost.Client.Delete(lost.ctx, &corev1.Namespace{Name: lost.namespace}))

	found := newWorld(t)
	secrets(found)
	again := found.create("again", spec(3, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Archive: &v1alpha1.ArchiveLocation{
			Destination: bucket, Folder: lost.namespace + "/demo", Encryption: encryption,
		}}}
	}))
	again.ready()
	again.holds(kept)
}

func (w *world) secret(name string, data map[string]string) {
	w.t.Helper()
	w.must(w.Client.Create(w.ctx, &corev1.Secret{
		Namespace: w.namespace, Name: name, StringData: data,
	}))
}

// archiveVolume is a volume for an archive.
func (w *world) archiveVolume() v1alpha1.ArchiveDestination {
	w.t.Helper()
	return w.namedVolume("archive")
}

func (w *world) namedVolume(name string) v1alpha1.ArchiveDestination {
	w.t.Helper()
	w.must(w.Client.Create(w.ctx, &corev1.PersistentVolumeClaim{
		Namespace: w.namespace, Name: name,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			},
		},
	}))
	return v1alpha1.ArchiveDestination{Volume: &v1alpha1.VolumeDestination{ClaimName: name}}
}

// archive creates an EtcdArchive, and waits until it archives.
func (w *world) archive(cluster string, to v1alpha1.ArchiveDestination, encryption *v1alpha1.ArchiveEncryption) {
	w.t.Helper()
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: cluster,
		Spec: v1alpha1.EtcdArchiveSpec{
			ClusterName: cluster, Destination: to, Encryption: encryption, Interval: &metav1.Duration{Duration: time.Second},
		},
	}))
	w.archiveIs(cluster, v1alpha1.ConditionArchiving)
}

// archived waits until all writes so far must be in object storage, given an interval of one second.
func (w *world) archived(name string) {
	w.t.Helper()
	time.Sleep(5 * time.Second)
	w.archiveIs(name, v1alpha1.ConditionArchiving)
}

// runRestoreTest requests a restore test now.
func (w *world) runRestoreTest(name string) {
	w.t.Helper()
	w.kubectl("create", "job", "rehearsal", "--from=cronjob/"+name+"-archive-keeper")
	w.archiveIs(name, v1alpha1.ConditionProven)
}

// archiveIs waits until a condition of an archive is true.
func (w *world) archiveIs(name, condition string) {
	w.t.Helper()
	w.eventually("waiting until the archive is "+condition, settle, func(ctx context.Context) string {
		var a v1alpha1.EtcdArchive
		if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: name}, &a); err != nil {
			return err.Error()
		}
		c := meta.FindStatusCondition(a.Status.Conditions, condition)
		switch {
		case c == nil:
			return "there is no such condition yet"
		case c.Status != metav1.ConditionTrue:
			return c.Reason + ": " + c.Message
		default:
			return ""
		}
	})
}
