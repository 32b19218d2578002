//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// A cluster is created from a file that etcdctl saved, after a first attempt with a path that does not exist.
func TestRestore_SnapshotFileAfterPathIsCorrected(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.create("old", spec(1, withTLS(mode(v1alpha1.TLSDisabled))))
	old.ready()
	kept := old.fill()
	volume := w.archiveVolume()
	old.saveSnapshot(volume.Volume.ClaimName, "saved/old.db")

	from := func(path string) *v1alpha1.RestoreSpec {
		return &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{
			Snapshot: &v1alpha1.SnapshotLocation{Destination: volume, Path: path},
		}}
	}
	c := w.create("demo", spec(3, func(s *v1alpha1.EtcdClusterSpec) { s.Restore = from("saved/other.db") }))
	c.await("waiting until the status names the missing file", func(obj *v1alpha1.EtcdCluster) string {
		for _, condition := range obj.Status.Conditions {
			if strings.Contains(condition.Message, "saved/other.db") {
				return ""
			}
		}
		return "no condition reports it"
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = from("saved/old.db") })
	c.ready()
	c.holds(kept)
}

func TestRestore_VersionOfOldData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.create("demo", spec(1, version(releases.Etcd35), withTLS(mode(v1alpha1.TLSDisabled))))
	old.ready()
	kept, volume := old.fill(), w.archiveVolume()
	old.saveSnapshot(volume.Volume.ClaimName, "saved/old.db")
	w.archive("demo", volume, nil)
	w.archived("demo")

	file := v1alpha1.RestoreSource{Snapshot: &v1alpha1.SnapshotLocation{Destination: volume, Path: "saved/old.db"}}
	for name, tt := range map[string]struct {
		from        v1alpha1.RestoreSource
		replicas    int32
		asked, want string
	}{
		"archive": {v1alpha1.RestoreSource{ArchiveName: new("demo")}, 1, "", releases.Etcd35},
		"file":    {file, 1, "", releases.Etcd35},
		"skipped": {file, 3, releases.Etcd37, releases.Etcd37}, // members join only if the cluster version was raised
	} {
		c := w.create(name, spec(tt.replicas, version(tt.asked), func(s *v1alpha1.EtcdClusterSpec) {
			s.Restore = &v1alpha1.RestoreSpec{From: tt.from}
		}))
		if got := *c.ready().Status.Version; got != tt.want {
			t.Errorf("%s runs etcd %s, want %s", name, got, tt.want)
		}
		c.holds(kept)
	}
}

// Removing a restore that cannot run leaves an empty cluster.
func TestRestore_WithdrawnLeavesEmptyCluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{
			Archive: &v1alpha1.ArchiveLocation{Destination: w.archiveVolume(), Folder: "shop/demo"},
		}}
	}))
	c.await("waiting until the status reports that there is no archive", func(obj *v1alpha1.EtcdCluster) string {
		for _, condition := range obj.Status.Conditions {
			if strings.Contains(condition.Message, "there is no archive") {
				return ""
			}
		}
		return "no condition reports it"
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = nil })
	c.ready()
	c.holds(c.fill())
}

// saveSnapshot runs etcdctl to save a snapshot of a plain-text cluster to a file on a volume.
func (c *cluster) saveSnapshot(pvc, path string) {
	c.t.Helper()
	endpoint := "http://" + metadata.ClientServiceName(c.key.Name) + ":2379"
	pod := &corev1.Pod{
		Namespace: c.namespace, Name: "save",
		Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(65532)), FSGroup: new(int64(65532)),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Volumes: []corev1.Volume{{Name: "files",
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvc}}},
			Containers: []corev1.Container{{
				Name: "save", Image: c.pod(c.key.Name + "-0").Spec.Containers[0].Image,
				Command:      []string{"etcdctl", "--endpoints=" + endpoint, "snapshot", "save", "/files/" + path},
				VolumeMounts: []corev1.VolumeMount{{Name: "files", MountPath: "/files/saved", SubPath: "saved"}},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
	c.must(c.Client.Create(c.ctx, pod))
	c.eventually("waiting until a snapshot is saved", settle, func(ctx context.Context) string {
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return err.Error()
		}
		if pod.Status.Phase == corev1.PodSucceeded {
			return ""
		}
		return "its Pod is " + string(pod.Status.Phase)
	})
}
