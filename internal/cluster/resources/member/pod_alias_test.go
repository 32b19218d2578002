package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

// An image has an alias only if its node knows that name.
func TestImageAlias(t *testing.T) {
	for name, row := range map[string]struct {
		image, id string
		policy    corev1.PullPolicy
		want      string
	}{
		"pulled":           {image: "r.io:5000/etcd:v1", id: "r.io:5000/etcd@sha256:a", want: "r.io:5000/etcd:v1@sha256:a"},
		"a short name":     {image: "our/etcd:v1", id: "docker.io/our/etcd@sha256:a", want: "our/etcd:v1@sha256:a"},
		"pinned":           {image: "r.io/etcd:v1@sha256:b", id: "r.io/etcd@sha256:a", want: "r.io/etcd@sha256:b"},
		"only a digest":    {image: "r.io:5000/etcd@sha256:a", id: "r.io:5000/etcd@sha256:a"},
		"imported":         {image: "r.io/etcd:v1", id: "sha256:a"},
		"another registry": {image: "r.io/etcd:v1", id: "mirror.io/etcd@sha256:a"},
		"always pulled":    {image: "r.io/etcd:v1", id: "r.io/etcd@sha256:a", policy: corev1.PullAlways},
	} {
		pod := runningPod(spectest.Cluster())
		pod.Spec.Containers[0].Image, pod.Spec.Containers[0].ImagePullPolicy = row.image, row.policy
		pod.Status.ContainerStatuses[0].ImageID = row.id
		if got := imageAlias(pod); got != row.want {
			t.Errorf("%s: the alias is %q, want %q", name, got, row.want)
		}
	}
}

// The restart does not count as a crash, and happens only once.
func TestRestartWithAlias(t *testing.T) {
	pod := runningPod(spectest.Cluster())
	status := &pod.Status.ContainerStatuses[0]
	status.ImageID = DefaultImageRepository + "@sha256:a"
	RestartWithAlias(pod, imageAlias(pod))
	if p, err := ParsePod("demo", pod); err != nil || p.PatchedContainer != p.ContainerID || p.ImageAlias != "" {
		t.Fatalf("before the kubelet acts: patched container %q, alias %q, %v", p.PatchedContainer, p.ImageAlias, err)
	}
	for exited, crashed := range map[string]bool{"containerd://1": false, "containerd://2": true} {
		status.ContainerID = "containerd://3"
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ContainerID: exited, ExitCode: 2}
		if p, err := ParsePod("demo", pod); err != nil || (p.LastExit != nil) != crashed || p.ImageAlias+p.PatchedContainer != "" {
			t.Errorf("after the exit of %s: last exit %+v, alias %q, patched %q, %v", exited, p.LastExit, p.ImageAlias, p.PatchedContainer, err)
		}
	}
}
