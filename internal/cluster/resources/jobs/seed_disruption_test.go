package jobs

import (
	"cmp"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

func TestKeepNodeWhileSeeding(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	life := []struct {
		state    corev1.ContainerState
		restarts int32
		want     string
	}{
		{spectest.WaitingFor("ImagePullBackOff", ""), 0, ""},
		{running, 0, "true"},
		{spectest.WaitingFor("CrashLoopBackOff", ""), 0, ""},
		{running, 2, "true"},
		{running, 3, ""},
	}
	for _, given := range []string{"", "true", "false"} {
		c := spectest.Cluster()
		if given != "" {
			c.Spec.PodTemplate = &v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{
				Annotations: map[string]string{member.AnnotationDoNotDisrupt: given},
			}}
		}
		pod := SeedPod(spectest.Observed(c), spectest.Recovery())
		spec := HelperSpec(pod)
		for i, at := range life {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{
				{Name: "mesh", State: running}, {Name: helperContainer, State: at.state, RestartCount: at.restarts},
			}
			KeepNodeWhileSeeding(pod, c)
			if got, want := pod.Annotations[member.AnnotationDoNotDisrupt], cmp.Or(given, at.want); got != want {
				t.Errorf("the user gives %q: in step %d, the annotation is %q, want %q", given, i, got, want)
			}
			if HelperSpec(pod) != spec {
				t.Errorf("in step %d, the Pod's spec counts as changed, which restarts it", i)
			}
		}
	}
}
