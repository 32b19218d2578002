package jobs

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A single member's node must not be scaled down, and where ephemeral storage is limited, members request what they need.
func TestArchivePods_EvictionAndEphemeralStorage(t *testing.T) {
	disk := corev1.ResourceList{corev1.ResourceEphemeralStorage: *spectest.Quantity("8Gi")}
	resources := &corev1.ResourceRequirements{Requests: disk, Limits: disk}
	c := spectest.Observed(spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Resources: resources})))
	kept := map[string]string{
		"cluster-autoscaler.kubernetes.io/safe-to-evict": "false", "karpenter.sh/do-not-disrupt": "true", "note": "a",
	}
	c.Object.Spec.PodTemplate.Metadata = &v1alpha1.PodMetadata{Annotations: kept}
	for name, row := range map[string]struct {
		pod         corev1.PodTemplateSpec
		annotations map[string]string
	}{
		"the archiver, which runs all the time, can be evicted": {Archiver(c.Object, c.PodSettings, spectest.Archive()).Spec.Template, map[string]string{
			"cluster-autoscaler.kubernetes.io/safe-to-evict": "true", "note": "a",
		}},
		"a restore test may finish": {ArchiveKeeper(c.Object, c.PodSettings, spectest.Archive(), nil).Spec.JobTemplate.Spec.Template, kept},
		"a backup may finish":       {BackupJob(c.Object, c.PodSettings, spectest.Archive(), &v1alpha1.EtcdBackup{}).Spec.Template, kept},
	} {
		t.Run(name, func(t *testing.T) {
			delete(row.pod.Annotations, metadata.AnnotationApplied)
			if diff := cmp.Diff(row.annotations, row.pod.Annotations); diff != "" {
				t.Errorf("annotations (-want +got):\n%s", diff)
			}
			for _, container := range append(row.pod.Spec.InitContainers, row.pod.Spec.Containers...) {
				r := container.Resources
				if r.Requests.StorageEphemeral().String() != "8Gi" || r.Limits.StorageEphemeral().String() != "8Gi" {
					t.Errorf("container %s may write %+v to its node", container.Name, r)
				}
				if r.Requests.Memory().String() != "64Mi" || !r.Limits.Memory().IsZero() {
					t.Errorf("container %s has %+v, want the archive's own memory", container.Name, r)
				}
			}
		})
	}
}

// A quota on limits refuses Pods without them. Users set them for the members only.
func TestArchivePods_LimitsOfMembers(t *testing.T) {
	limits := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("48Mi"),
	}
	c := spectest.Observed(spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{Limits: limits}})))
	a := &v1alpha1.EtcdArchive{Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo"}}
	for _, pod := range []corev1.PodSpec{
		Archiver(c.Object, c.PodSettings, a).Spec.Template.Spec, ArchiveKeeper(c.Object, c.PodSettings, a, nil).Spec.JobTemplate.Spec.Template.Spec,
		BackupJob(c.Object, c.PodSettings, a, &v1alpha1.EtcdBackup{}).Spec.Template.Spec,
	} {
		for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
			r := container.Resources
			if !r.Limits.Cpu().Equal(limits[corev1.ResourceCPU]) || !r.Limits.Memory().Equal(limits[corev1.ResourceMemory]) {
				t.Errorf("%s has the limits %v", container.Name, r.Limits)
			}
			if r.Requests.Cpu().String() != "20m" || r.Requests.Memory().Cmp(*r.Limits.Memory()) > 0 {
				t.Errorf("%s has the requests %v", container.Name, r.Requests)
			}
		}
	}
}

// With etcd's authentication on, only the role root may take a snapshot.
func TestArchivePods_ReadAsRoot(t *testing.T) {
	c, a := spectest.Observed(spectest.Cluster()), &v1alpha1.EtcdArchive{}
	for name, pod := range map[string]corev1.PodSpec{
		"the archiver": Archiver(c.Object, c.PodSettings, a).Spec.Template.Spec,
		"a backup":     BackupJob(c.Object, c.PodSettings, a, &v1alpha1.EtcdBackup{}).Spec.Template.Spec,
	} {
		root := certs.CertificateSecretName("demo", state.OperatorCertificate)
		if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && v.Secret.SecretName == root }) {
			t.Errorf("%s has the volumes %v, want one with Secret %s", name, pod.Volumes, root)
		}
	}
}

// A change of the Pod template restarts the archiver.
func TestArchiver_SameForAnyMembers(t *testing.T) {
	with := func(slots ...int) corev1.PodTemplateSpec {
		c := spectest.Observed(spectest.Cluster())
		c.Object.Spec.Replicas, c.Object.Status.Endpoints = new(int32(len(slots))), nil
		for _, slot := range slots {
			c.Object.Status.Endpoints = append(c.Object.Status.Endpoints, metadata.ClientURL(c.Object, slot))
		}
		return Archiver(c.Object, c.PodSettings, spectest.Archive()).Spec.Template
	}
	for _, slots := range [][]int{{0, 1, 2}, {1, 2, 3}, {0, 1, 2, 3, 4}} {
		if diff := cmp.Diff(with(0), with(slots...)); diff != "" {
			t.Errorf("with the members %v (-one +these):\n%s", slots, diff)
		}
	}
}

func TestArchiveKeeper_SundayAsSeven(t *testing.T) {
	c := spectest.Observed(spectest.Cluster())
	for typed, want := range map[string]string{
		"0 3 * * 7": "0 3 * * 0", "0 3 * * 5-7": "0 3 * * 5,6,0", "7  7 7 7 1-5": "7  7 7 7 1-5", "@weekly": "@weekly",
	} {
		a := &v1alpha1.EtcdArchive{Spec: v1alpha1.EtcdArchiveSpec{Snapshots: &v1alpha1.ArchiveSnapshots{Schedule: typed}}}
		if got := ArchiveKeeper(c.Object, c.PodSettings, a, nil).Spec.Schedule; got != want || a.Spec.Snapshots.Schedule != typed {
			t.Errorf("%q: the CronJob has %q, want %q, and the spec has %q", typed, got, want, a.Spec.Snapshots.Schedule)
		}
	}
}

// A policy that demands a label looks at Jobs and Pods, too, which Kubernetes makes from templates.
func TestArchiveObjects_InheritLabels(t *testing.T) {
	c := spectest.Observed(spectest.Cluster(spectest.Inherits(map[string]string{"cost-center": "4711"}, nil)))
	a := &v1alpha1.EtcdArchive{Spec: v1alpha1.EtcdArchiveSpec{
		ClusterName: "demo", Snapshots: &v1alpha1.ArchiveSnapshots{Schedule: "@daily"},
	}}
	archiver, keeper, backup := Archiver(c.Object, c.PodSettings, a), ArchiveKeeper(c.Object, c.PodSettings, a, nil), BackupJob(c.Object, c.PodSettings, a, &v1alpha1.EtcdBackup{})
	first := FirstSnapshot(a, keeper)
	for what, labels := range map[string]map[string]string{
		"the archiver": archiver.Labels, "its Pod": archiver.Spec.Template.Labels,
		"the keeper": keeper.Labels, "its Jobs": keeper.Spec.JobTemplate.Labels, "their Pods": keeper.Spec.JobTemplate.Spec.Template.Labels,
		"the first snapshot": first.Labels, "the Pod of that": first.Spec.Template.Labels,
		"a backup": backup.Labels, "the Pod of that one": backup.Spec.Template.Labels,
	} {
		if labels["cost-center"] != "4711" || labels[LabelArchived] != "demo" {
			t.Errorf("%s has the labels %v", what, labels)
		}
	}
}

// The operator itself leaves such a node after 30 s. The user's tolerations for these taints take precedence.
func TestArchiver_LeavesDeadNodeSoon(t *testing.T) {
	toleration := func(key string, seconds *int64) corev1.Toleration {
		return corev1.Toleration{
			Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: seconds,
		}
	}
	dedicated := corev1.Toleration{Key: "dedicated", Operator: corev1.TolerationOpEqual, Value: "etcd"}
	patient := toleration(corev1.TaintNodeUnreachable, new(int64(600)))
	soon := []corev1.Toleration{
		toleration(corev1.TaintNodeNotReady, new(int64(30))), toleration(corev1.TaintNodeUnreachable, new(int64(30))),
	}
	for name, row := range map[string]struct{ user, want []corev1.Toleration }{
		"without any":        {nil, soon},
		"for other nodes":    {[]corev1.Toleration{dedicated}, append([]corev1.Toleration{dedicated}, soon...)},
		"for one of the two": {[]corev1.Toleration{patient}, []corev1.Toleration{patient, soon[0]}},
		"for all taints":     {[]corev1.Toleration{toleration("", nil)}, []corev1.Toleration{toleration("", nil)}},
	} {
		t.Run(name, func(t *testing.T) {
			c := spectest.Observed(spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Tolerations: row.user})))
			if diff := cmp.Diff(row.want, Archiver(c.Object, c.PodSettings, spectest.Archive()).Spec.Template.Spec.Tolerations); diff != "" {
				t.Errorf("tolerations (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(row.user, ArchiveKeeper(c.Object, c.PodSettings, spectest.Archive(), nil).Spec.JobTemplate.Spec.Template.Spec.Tolerations); diff != "" {
				t.Errorf("tolerations of a restore test, which may finish (-want +got):\n%s", diff)
			}
		})
	}
}
