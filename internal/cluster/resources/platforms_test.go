package resources

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// restrictedV2 is what the SecurityContextConstraints restricted-v2 admit, which OpenShift gives every service account
// (openshift/cluster-kube-apiserver-operator, bindata/bootkube/scc-manifests), in a namespace with these IDs. What a
// Pod leaves out is filled in.
type restrictedV2 struct {
	firstUser, lastUser, group int64
	level                      string
}

// refuses says what keeps the Pod out; empty when nothing does.
func (scc restrictedV2) refuses(s corev1.PodSpec) (why []string) {
	refuse := func(bad bool, format string, args ...any) {
		if bad {
			why = append(why, fmt.Sprintf(format, args...))
		}
	}
	refuse(s.HostNetwork || s.HostPID || s.HostIPC, "it uses a namespace of the host")
	p := s.SecurityContext
	refuse(p.FSGroup != nil && *p.FSGroup != scc.group, "fsGroup is %v", p.FSGroup)
	refuse(p.SELinuxOptions != nil && p.SELinuxOptions.Level != scc.level, "seLinuxOptions are %v", p.SELinuxOptions)
	refuse(p.SeccompProfile != nil && p.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault, "its seccomp profile")
	for _, v := range s.Volumes {
		refuse(v.ConfigMap == nil && v.DownwardAPI == nil && v.EmptyDir == nil && v.PersistentVolumeClaim == nil &&
			v.Projected == nil && v.Secret == nil, "the kind of volume %s", v.Name)
	}
	for _, c := range append(s.InitContainers, s.Containers...) {
		sc := c.SecurityContext
		user := sc.RunAsUser
		if user == nil {
			user = p.RunAsUser
		}
		refuse(user != nil && (*user < scc.firstUser || *user > scc.lastUser), "%s runs as another user", c.Name)
		refuse(sc.Privileged != nil || sc.AllowPrivilegeEscalation == nil || *sc.AllowPrivilegeEscalation, "%s has privileges", c.Name)
		refuse(!cmp.Equal(sc.Capabilities, &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}), "%s has capabilities", c.Name)
		for _, port := range c.Ports {
			refuse(port.HostPort != 0, "%s has a port of the host", c.Name)
		}
	}
	return why
}

// everyPod is one of each kind that runs for a cluster.
func everyPod(observed *state.Cluster) map[string]corev1.PodSpec {
	c, a, restored := observed.Object, spectest.Archive(), spectest.Recovery()
	restored.Restore = &state.Restore{Archive: v1alpha1.ArchiveLocation{Destination: a.Spec.Destination}}
	takeover := spectest.Recovery()
	takeover.Restore = &state.Restore{Adopt: &state.TakeoverOrigin{}}
	start := state.Start{Trust: spectest.Trust, PlatformIDs: observed.PlatformIDs}
	return map[string]corev1.PodSpec{
		"a member":       member.Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), start).Spec,
		"an inspection":  jobs.InspectionPod(observed, "demo-0-a", "uid", "").Spec,
		"a salvage":      jobs.SeedPod(observed, spectest.Recovery()).Spec,
		"a restore":      jobs.SeedPod(observed, restored).Spec,
		"an archiver":    jobs.Archiver(observed.Object, observed.PodSettings, a).Spec.Template.Spec,
		"a restore test": jobs.ArchiveKeeper(observed.Object, observed.PodSettings, a, nil).Spec.JobTemplate.Spec.Template.Spec,
		"a holder":       jobs.HolderPod(observed, "demo-0-a", "", true).Spec,
		"a placeholder":  jobs.PlaceholderPod(observed, state.PlaceholderRequest{Member: "demo-0"}).Spec,
		"a listing":      jobs.ArchiveList(observed.Object, observed.PodSettings, "list", restored.Restore.Archive).Spec,
		"a reader":       jobs.ArchiveReader(observed.Object, observed.PodSettings, "read", restored.Restore.Archive).Spec,
		"an upload":      jobs.UploadPod(observed.Object, observed.PodSettings, "upload").Spec,
		"a relay":        jobs.UserRelay(observed.Object, observed.PodSettings, &v1alpha1.EtcdUser{}, "relay", "etcd").Spec,
		"a takeover":     jobs.SeedPod(observed, takeover).Spec,
		"a backup":       jobs.BackupJob(observed.Object, observed.PodSettings, a, &v1alpha1.EtcdBackup{}).Spec.Template.Spec,
	}
}

func TestHelperPods_TakeTheUsersSettings(t *testing.T) {
	c := spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{ServiceAccountName: new("etcd")}))
	for name, pod := range everyPod(spectest.Observed(c)) {
		if pod.ServiceAccountName != "etcd" || *pod.AutomountServiceAccountToken {
			t.Errorf("%s runs as %q, want the members' ServiceAccount without its token", name, pod.ServiceAccountName)
		}
	}
	size := corev1.ResourceList{corev1.ResourceCPU: *spectest.Quantity("2"), corev1.ResourceMemory: *spectest.Quantity("3Gi")}
	resources, proxy := corev1.ResourceRequirements{Requests: size, Limits: size}, corev1.EnvVar{Name: "HTTPS_PROXY", Value: "proxy"}
	c.Spec.HelperPods = &v1alpha1.HelperPods{ServiceAccountName: new("backup"), Resources: &resources, Env: []corev1.EnvVar{proxy}}
	for name, pod := range everyPod(spectest.Observed(c)) {
		for _, container := range append(pod.InitContainers, pod.Containers...) {
			got := []bool{pod.ServiceAccountName == "backup", cmp.Equal(container.Resources, resources), slices.Contains(container.Env, proxy)}
			if name == "a placeholder" {
				got[1] = !got[1] // it must be as large as a member
			}
			if slices.Contains(got, name == "a member") {
				t.Errorf("container %s of %s has the ServiceAccount, resources and variable: %v", container.Name, name, got)
			}
		}
	}
}

func TestOpenShiftAdmitsAllPods(t *testing.T) {
	scc := restrictedV2{firstUser: 1000650000, lastUser: 1000659999, group: 1000650000, level: "s0:c26,c5"}
	var operator appsv1.Deployment
	manifest(t, "manager/deployment.yaml", &operator)
	if why := scc.refuses(operator.Spec.Template.Spec); len(why) > 0 {
		t.Errorf("the operator is refused for %q", why)
	}
	for kind, c := range map[string]*v1alpha1.EtcdCluster{
		"":                      spectest.Cluster(),
		" of ephemeral members": spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "1Gi")),
		" with an empty context": spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{},
		})),
	} {
		there := spectest.Observed(c)
		there.PlatformIDs = true
		for name, pod := range everyPod(there) {
			if why := scc.refuses(pod); len(why) > 0 {
				t.Errorf("%s%s is refused for %q", name, kind, why)
			}
		}
		for name, pod := range everyPod(spectest.Observed(c)) {
			if len(scc.refuses(pod)) == 0 {
				t.Errorf("%s%s is admitted as it is made elsewhere: the rules are not those of OpenShift", name, kind)
			}
		}
	}
}

// manifest reads a file below config/.
func manifest(t *testing.T, file string, into any) {
	t.Helper()
	content, err := os.ReadFile("../../../config/" + file)
	if err == nil {
		err = yaml.UnmarshalStrict(content, into)
	}
	if err != nil {
		t.Fatalf("read config/%s: %v", file, err)
	}
}

// Kubernetes leaves a Pod on a failed node for 5 minutes, and the members there would not be repaired meanwhile.
func TestOperatorDeployment_LeavesFailedNodeSoon(t *testing.T) {
	var operator appsv1.Deployment
	manifest(t, "manager/deployment.yaml", &operator)
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		soon := func(t corev1.Toleration) bool {
			return t.Key == taint && t.TolerationSeconds != nil && *t.TolerationSeconds <= 30
		}
		if !slices.ContainsFunc(operator.Spec.Template.Spec.Tolerations, soon) {
			t.Errorf("it does not leave a node with the taint %s after 30 s", taint)
		}
	}
}

// Nodes on bare metal have no zones, and Pods that must be spread over them would wait for ever.
func TestFullSample_NeedsNoZones(t *testing.T) {
	var c v1alpha1.EtcdCluster
	manifest(t, "samples/etcdcluster_full.yaml", &c)
	constraints := c.Spec.PodTemplate.Spec.TopologySpreadConstraints
	if len(constraints) != 1 || constraints[0].WhenUnsatisfiable != corev1.ScheduleAnyway {
		t.Errorf("it demands %+v", constraints)
	}
}

// The scheduler ignores an image's OS, and Pods with different SELinux labels lock each other out of a volume.
func TestPods_LinuxAndSELinuxLevel(t *testing.T) {
	const level = "s0:c123,c456"
	c := spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{SecurityContext: &corev1.PodSecurityContext{
		SELinuxOptions: &corev1.SELinuxOptions{Level: level},
	}}))
	for name, pod := range everyPod(spectest.Observed(c)) {
		if system := pod.NodeSelector[corev1.LabelOSStable]; system != string(corev1.Linux) {
			t.Errorf("%s goes to nodes with the system %q", name, system)
		}
		if got := pod.SecurityContext.SELinuxOptions; got == nil || got.Level != level {
			t.Errorf("%s has the options %v for SELinux, want the level %s", name, got, level)
		}
	}
}
