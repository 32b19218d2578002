package member

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// runningPod is the Pod of a member of the cluster whose container runs.
func runningPod(c *v1alpha1.EtcdCluster) *corev1.Pod {
	pod := Pod(c, spectest.Bootstrapped(c, 1, "3.6.16"), state.Start{InitialCluster: "x", Voter: true})
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: EtcdContainer, ContainerID: "containerd://1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	}}
	return pod
}

func metadataOf(labels, annotations map[string]string) func(*v1alpha1.EtcdCluster) {
	return spectest.PodMetadata(v1alpha1.PodMetadata{Labels: labels, Annotations: annotations})
}

func TestChangeMetadata_UpdatesLabels(t *testing.T) {
	pod := runningPod(spectest.Cluster(metadataOf(map[string]string{"stays": "1", "goes": "1"}, map[string]string{"note": "old"})))
	own := len(Pod(spectest.Cluster(), spectest.Bootstrapped(spectest.Cluster(), 1, "3.6.16"), state.Start{Voter: true}).Labels)
	pod.Labels["of-others"], pod.Annotations["of-others"] = "x", "x"
	wanted := spectest.Cluster(metadataOf(map[string]string{"stays": "2", "new": "1"}, nil))
	ChangeMetadata(pod, wanted)
	for key, want := range map[string]string{"stays": "2", "new": "1", "of-others": "x", metadata.LabelRole: metadata.RoleVoter, metadata.LabelCluster: "demo"} {
		if pod.Labels[key] != want {
			t.Errorf("label %s is %q, want %q", key, pod.Labels[key], want)
		}
	}
	if _, there := pod.Labels["goes"]; there || len(pod.Labels) != own+3 {
		t.Errorf("the labels are %v", pod.Labels)
	}
	if _, there := pod.Annotations["note"]; there || pod.Annotations["of-others"] != "x" {
		t.Errorf("the annotations are %v", pod.Annotations)
	}
	if d := Compare(pod.Annotations[metadata.AnnotationApplied], Applied(wanted, "3.6.16")); !d.None() {
		t.Errorf("still differs: %+v", d)
	}
}

func TestChangeMetadata_KeepsOperatorKeys(t *testing.T) {
	pod := runningPod(spectest.Cluster(metadataOf(map[string]string{metadata.LabelRole: "x", "app.kubernetes.io/name": "x"}, nil)))
	before := pod.DeepCopy()
	ChangeMetadata(pod, spectest.Cluster(metadataOf(map[string]string{metadata.LabelCluster: "x"}, map[string]string{metadata.AnnotationToken: "x"})))
	if diff := cmp.Diff(before.Labels, pod.Labels); diff != "" {
		t.Errorf("labels (-before +after):\n%s", diff)
	}
	if pod.Annotations[metadata.AnnotationToken] != before.Annotations[metadata.AnnotationToken] {
		t.Errorf("the token is %q", pod.Annotations[metadata.AnnotationToken])
	}
}

func TestChangeImage_RecordsRunningContainer(t *testing.T) {
	c := spectest.Cluster()
	pod := runningPod(c)
	pod.Spec.Containers = append([]corev1.Container{{Name: "sidecar", Image: "x"}}, pod.Spec.Containers...)
	ChangeImage(pod, &state.Cluster{Object: c}, "3.7.3")
	got, err := ParsePod(c.Name, pod)
	if err != nil {
		t.Fatal(err)
	}
	if got.PatchedContainer != "containerd://1" || got.Version != "3.7.3" ||
		got.Applied != AppliedOn(c, "3.7.3", RecordedVolumeSize(got.Applied)) {
		t.Errorf("the Pod records %+v", got)
	}
	if image := pod.Spec.Containers[1].Image; image != DefaultImageRepository+":v3.7.3" || pod.Spec.Containers[0].Image != "x" {
		t.Errorf("the image is %s", image)
	}
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}
	ChangeImage(pod, &state.Cluster{Object: c}, "3.6.16")
	if got := pod.Annotations[metadata.AnnotationPatchedContainer]; got != "" {
		t.Errorf("no container ran when the image was changed, but it records %q", got)
	}
}

func TestChangeImage_RevertedBeforeKubeletSawIt(t *testing.T) {
	c := spectest.Cluster()
	pod := runningPod(c)
	pod.Generation, pod.Status.ObservedGeneration = 3, 1
	for _, version := range []string{"3.6.17", "3.6.18", "3.6.16"} {
		ChangeImage(pod, &state.Cluster{Object: c}, version)
	}
	for _, tc := range []struct {
		seen      int64
		container string
		want      string
	}{
		{2, "containerd://1", "containerd://1"},
		{3, "containerd://1", ""},
		{3, "containerd://2", "containerd://1"}, // the kubelet had seen another image, which runs until it is stopped
	} {
		pod.Status.ObservedGeneration, pod.Status.ContainerStatuses[0].ContainerID = tc.seen, tc.container
		got, err := ParsePod(c.Name, pod)
		if err != nil {
			t.Fatal(err)
		}
		if got.PatchedContainer != tc.want {
			t.Errorf("it waits for the exit of %q when the kubelet has seen generation %d of 3 and runs %s, want %q",
				got.PatchedContainer, tc.seen, tc.container, tc.want)
		}
	}
}

func TestExpirePatch_WithoutObservedGeneration(t *testing.T) {
	const first = "containerd://1"
	reverted, changed := []string{"3.6.17", "3.6.16"}, []string{"3.6.17", "3.6.18"}
	for name, tc := range map[string]struct {
		versions        []string
		after           time.Duration
		seen            int64
		container, want string
	}{
		"the kubelet may still act":        {reverted, kubeletSyncTime - time.Second, 0, first, first},
		"the kubelet never saw the change": {reverted, kubeletSyncTime, 0, first, ""},
		"the kubelet did see it":           {reverted, time.Hour, 0, "containerd://2", first},
		"the change was not reverted":      {changed, time.Hour, 0, first, first},
		"a newer kubelet is behind":        {reverted, time.Hour, 1, first, first},
	} {
		t.Run(name, func(t *testing.T) {
			c := &state.Cluster{Object: spectest.Cluster(), Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
			pod := runningPod(c.Object)
			pod.Generation, pod.Status.ObservedGeneration = 3, tc.seen
			for _, version := range tc.versions {
				c.Now = c.Now.Add(time.Hour)
				ChangeImage(pod, c, version)
			}
			pod.Status.ContainerStatuses[0].ContainerID = tc.container
			got, err := ParsePod(c.Object.Name, pod)
			if err != nil {
				t.Fatal(err)
			}
			ExpirePatch(pod, &got, c.Now.Add(tc.after))
			if got.PatchedContainer != tc.want {
				t.Errorf("it waits for container %q to exit, want %q", got.PatchedContainer, tc.want)
			}
		})
	}
}

func TestChangeImage_SameImage(t *testing.T) {
	for name, tc := range map[string]struct {
		present, repository string
	}{
		"the default is written out":               {DefaultImageRepository + ":v3.6.16", DefaultImageRepository},
		"a webhook had already set the same image": {"mirror.example/etcd:v3.6.16", "mirror.example/etcd"},
	} {
		t.Run(name, func(t *testing.T) {
			c := spectest.Cluster()
			pod := runningPod(c)
			etcdContainer(pod).Image = tc.present
			c.Spec.Image = &v1alpha1.ImageSpec{Repository: &tc.repository}
			ChangeImage(pod, &state.Cluster{Object: c}, "3.6.16")
			if got := pod.Annotations[metadata.AnnotationPatchedContainer]; got != "" {
				t.Errorf("it waits for the exit of %s, which the kubelet will not stop", got)
			}
			if d := Compare(pod.Annotations[metadata.AnnotationApplied], Applied(c, "3.6.16")); !d.None() {
				t.Errorf("still differs: %+v", d)
			}
		})
	}
}

func TestImage_RepositoryPrecedence(t *testing.T) {
	mirror := "mirror.example/etcd"
	for name, tc := range map[string]struct {
		spec      *v1alpha1.ImageSpec
		operators string
		want      string
	}{
		"the official one":               {want: DefaultImageRepository + ":v3.6.16"},
		"the operator's":                 {operators: "hub.example/etcd", want: "hub.example/etcd:v3.6.16"},
		"the operator's, for a digest":   {spec: &v1alpha1.ImageSpec{Digest: new("sha256:1")}, operators: "hub.example/etcd", want: "hub.example/etcd:v3.6.16@sha256:1"},
		"the spec's before the operator": {spec: &v1alpha1.ImageSpec{Repository: &mirror}, operators: "hub.example/etcd", want: mirror + ":v3.6.16"},
	} {
		t.Run(name, func(t *testing.T) {
			c := spectest.Cluster()
			c.Spec.Image = tc.spec
			observed := &state.Cluster{
				Object:          c,
				ImageRepository: tc.operators,
			}
			if got := Image(observed, "3.6.16"); got != tc.want {
				t.Errorf("the image is %s, want %s", got, tc.want)
			}
			pod := Pod(c, spectest.Bootstrapped(c, 1, "3.6.16"), state.Start{ImageRepository: tc.operators})
			if got := etcdContainer(pod).Image; got != tc.want {
				t.Errorf("a new Pod has the image %s, want %s", got, tc.want)
			}
			running := runningPod(c)
			if d := Compare(running.Annotations[metadata.AnnotationApplied], Applied(c, "3.6.16")); !d.None() {
				t.Errorf("the operator's repository restarts a member that runs: %+v", d)
			}
		})
	}
}

func TestImage_Tag(t *testing.T) {
	tagged := func(version, tag string) *v1alpha1.EtcdCluster {
		c := spectest.Cluster()
		c.Spec.Version, c.Spec.Image = &version, &v1alpha1.ImageSpec{Repository: new("etcd"), Tag: &tag}
		return c
	}
	before, rebuilt, upgraded := tagged("3.6.16", "3.6.16-r5"), tagged("3.6.16", "3.6.16-r6"), tagged("3.7.5", "3.7.5-r0")
	has := Applied(before, "3.6.16")
	proven := Prove(Template(has, nil), Template(Applied(rebuilt, "3.6.16"), nil), state.Difference{Resources: true}, true)
	for name, tc := range map[string]struct {
		cluster *v1alpha1.EtcdCluster
		want    string
	}{
		"the spec's version":                 {before, "etcd:3.6.16-r5"},
		"never the image of another version": {upgraded, "etcd:3.6.16-r0"},
		"the proven template keeps its tag":  {WithTemplate(upgraded, proven), "etcd:3.6.16-r6"},
	} {
		if got := ImageOf(tc.cluster, "", "3.6.16"); got != tc.want {
			t.Errorf("%s: the image is %s, want %s", name, got, tc.want)
		}
	}
	if d := Compare(has, Applied(rebuilt, "3.6.16")); !d.Image || len(d.Recreate) > 0 {
		t.Errorf("another build of the release does not change in place: %+v", d)
	}
	if d := Compare(has, KeepImage(upgraded, Applied(upgraded, "3.6.16"), has)); !d.None() {
		t.Errorf("an upgrade that waits reaches a member through its tag: %+v", d)
	}
}
