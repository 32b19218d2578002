package jobs

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

func TestArchiveReader_WaitsWithDiskSpaceAndADeadline(t *testing.T) {
	t.Parallel()
	pod := ArchiveReader(spectest.Cluster(), spectest.Operator(), "read-1", v1alpha1.ArchiveLocation{
		Folder:      "shop/demo",
		Destination: v1alpha1.ArchiveDestination{Volume: &v1alpha1.VolumeDestination{ClaimName: "backups"}},
	})
	container := pod.Spec.Containers[0]
	if container.Command[1] != "read" || !slices.Contains(container.Command, "--wait") {
		t.Errorf("it runs %q, want a command that prints no keys to its log", container.Command)
	}
	if !slices.ContainsFunc(container.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == workPath }) {
		t.Errorf("it has no space for a full copy: %+v", container.VolumeMounts)
	}
	if *pod.Spec.ActiveDeadlineSeconds <= archiveListSeconds {
		t.Errorf("it is stopped after %d s, too soon for a large archive", *pod.Spec.ActiveDeadlineSeconds)
	}
}
