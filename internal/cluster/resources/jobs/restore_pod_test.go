package jobs

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func onPool() func(*v1alpha1.EtcdCluster) {
	return spectest.PodSpec(v1alpha1.PodSpec{
		PriorityClassName: new("high"), SchedulerName: new("custom"), NodeSelector: map[string]string{"disk": "ssd"},
		Tolerations: []corev1.Toleration{{Key: "etcd", Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "pool", Operator: corev1.NodeSelectorOpExists}},
			}}},
		}},
	})
}

func TestRestorePods_PlacedLikeMembers(t *testing.T) {
	placement := func(s corev1.PodSpec) []any {
		return []any{s.Affinity.NodeAffinity, s.NodeSelector, s.Tolerations, s.PriorityClassName, s.SchedulerName}
	}
	c, a := spectest.Observed(spectest.Cluster(onPool())), spectest.Archive()
	member := member.Pod(c.Object, spectest.Bootstrapped(c.Object, 0, "3.6.17"), state.Start{})
	restore, test := SeedPod(c, spectest.RestoreOf(a)), ArchiveKeeper(c.Object, c.PodSettings, a, nil).Spec.JobTemplate.Spec.Template
	for name, pod := range map[string]corev1.PodSpec{"the restore": restore.Spec, "the restore test": test.Spec} {
		if diff := cmp.Diff(placement(member.Spec), placement(pod)); diff != "" {
			t.Errorf("%s is not placed like a member:\n%s", name, diff)
		}
	}
	maps.Copy(test.Labels, map[string]string{metadata.ComponentLabel: metadata.ComponentSalvage})
	if diff := cmp.Diff(restore.Labels, test.Labels); diff != "" {
		t.Errorf("the labels of a restore and its test differ in more than the component:\n%s", diff)
	}
}

// With a volume, the archiver only prefers the members' nodes.
func TestArchiver_NodeAffinity(t *testing.T) {
	c, a := spectest.Observed(spectest.Cluster(onPool())), spectest.Archive()
	a.Spec.Destination = v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "backups"}}
	if got := Archiver(c.Object, c.PodSettings, a).Spec.Template.Spec.Affinity; len(member.RequiredTerms(got)) != 1 {
		t.Errorf("with a bucket the affinity is %v", got)
	}
	a.Spec.Destination = v1alpha1.ArchiveDestination{Volume: &v1alpha1.VolumeDestination{ClaimName: "backups"}}
	got := Archiver(c.Object, c.PodSettings, a).Spec.Template.Spec.Affinity
	if len(member.RequiredTerms(got)) != 0 || len(got.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution) != 1 {
		t.Errorf("with a volume the affinity is %v", got)
	}
	if got := BackupJob(c.Object, c.PodSettings, a, &v1alpha1.EtcdBackup{}).Spec.Template.Spec.Affinity; len(member.RequiredTerms(got)) != 0 {
		t.Errorf("with a volume the affinity of an EtcdBackup is %v", got)
	}
}

func TestRestoreTest_NotRepelledByMemberAntiAffinity(t *testing.T) {
	c := spectest.Observed(spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname}},
	}}})))
	if labels := ArchiveKeeper(c.Object, c.PodSettings, spectest.Archive(), nil).Spec.JobTemplate.Spec.Template.Labels; labels[metadata.LabelCluster] != "" {
		t.Errorf("the restore test has the members' label: %v", labels)
	}
}

func TestRestorePod_AuthenticationUnsetFlag(t *testing.T) {
	for name, tt := range map[string]struct {
		access *v1alpha1.AccessSpec
		asks   bool
	}{
		"no access":         {nil, true},
		"no authentication": {&v1alpha1.AccessSpec{}, true},
		"the default":       {&v1alpha1.AccessSpec{Users: []v1alpha1.UserAccess{{AllRights: new(true)}}}, false},
		"Disabled":          {&v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationDisabled)}, false},
		"Enabled":           {&v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}, false},
	} {
		c := spectest.Observed(spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Access = tt.access }))
		command := SeedPod(c, spectest.RestoreOf(spectest.Archive())).Spec.Containers[0].Command
		if slices.Contains(command, "--authentication-unset") != tt.asks {
			t.Errorf("%s: the command is %v", name, command)
		}
	}
}

func TestRestorePod_PathSurvivesTheKubelet(t *testing.T) {
	r := spectest.RestoreOf(spectest.Archive())
	r.Restore.Archive.Destination = v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "b", Prefix: new("a$$b")}}
	r.Restore.Asked.From = v1alpha1.RestoreSource{Snapshot: &v1alpha1.SnapshotLocation{Path: "$$-$(HOME).db"}}
	pod := SeedPod(spectest.Observed(spectest.Cluster()), r)
	path, _ := flagOf(&pod.Spec, "--snapshot")
	destination, _ := flagOf(&pod.Spec, "--destination")
	if path != "$$$$-$$(HOME).db" || !strings.Contains(destination, `"a$$b"`) {
		t.Errorf("the path is %s in %s, want only the path escaped", path, destination)
	}
}
