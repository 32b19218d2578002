package integration

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// refusedWith checks that the API server's error contains want. An empty want means no error.
func refusedWith(t *testing.T, what string, err error, want string) {
	t.Helper()
	switch {
	case want == "" && err != nil:
		t.Errorf("%s is refused: %v", what, err)
	case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
		t.Errorf("%s gives the error %v, want %q", what, err, want)
	}
}

func TestEtcdArchive_SnapshotSchedules(t *testing.T) {
	namespace := newNamespace(t)
	archive := &v1alpha1.EtcdArchive{
		Namespace: namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: v1alpha1.ArchiveDestination{
			Volume: &v1alpha1.VolumeDestination{ClaimName: "archive"},
		}},
	}
	if err := server.Client.Create(t.Context(), archive); err != nil {
		t.Fatal(err)
	}
	for schedule, want := range map[string]string{
		"0 */6 * * *": "", "@hourly": "", "": "Required value", "6h": "schedule must be a five-field cron expression",
		"TZ=UTC 0 3 * *": "set the time zone in timeZone",
	} {
		archive.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: schedule}
		refusedWith(t, "the schedule "+schedule, server.Client.Update(t.Context(), archive.DeepCopy(), client.DryRunAll), want)
	}
	archive.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: "@daily"}
	if err := server.Client.Update(t.Context(), archive); err != nil {
		t.Fatal(err)
	}
	archive.Spec.Snapshots = nil
	refusedWith(t, "going back to a continuous archive", server.Client.Update(t.Context(), archive), "")
}

func TestEtcdBackup_NameAndImmutability(t *testing.T) {
	namespace := newNamespace(t)
	backup := func(name string) *v1alpha1.EtcdBackup {
		return &v1alpha1.EtcdBackup{
			Namespace: namespace, Name: name, Spec: v1alpha1.EtcdBackupSpec{ArchiveName: "demo"},
		}
	}
	for name, want := range map[string]string{
		"2026-01-31-before-upgrade": "", "before.upgrade": "metadata.name must have", strings.Repeat("a", 46): "metadata.name must have",
	} {
		refusedWith(t, "the name "+name, server.Client.Create(t.Context(), backup(name), client.DryRunAll), want)
	}
	made := backup("before-upgrade")
	if err := server.Client.Create(t.Context(), made); err != nil {
		t.Fatal(err)
	}
	made.Spec.ArchiveName = "other"
	refusedWith(t, "another archive", server.Client.Update(t.Context(), made), "an EtcdBackup cannot be changed")
}
