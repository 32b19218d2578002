package jobs

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

func TestHelperPods(t *testing.T) {
	spectest.Golden(t, "inspection", InspectionPod(spectest.Observed(spectest.Cluster()), "demo-0-a", "uid-claim", "node-1"))
	spectest.Golden(t, "salvage", SeedPod(spectest.Observed(spectest.Cluster()), spectest.Recovery()))
}

func TestHelperPods_MetadataOfPodTemplate(t *testing.T) {
	c := spectest.Cluster()
	before := HelperSpec(InspectionPod(spectest.Observed(c), "demo-0-a", "uid-claim", ""))
	c.Spec.PodTemplate = &v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{
		Labels: map[string]string{"sidecar.istio.io/inject": "false"},
		Annotations: map[string]string{
			"example.com/owner": "shop", "container.apparmor.security.beta.kubernetes.io/etcd": "runtime/default",
		},
	}}
	pod := InspectionPod(spectest.Observed(c), "demo-0-a", "uid-claim", "")
	if pod.Labels["sidecar.istio.io/inject"] != "false" || pod.Annotations["example.com/owner"] != "shop" {
		t.Errorf("it has the labels %v and the annotations %v", pod.Labels, pod.Annotations)
	}
	if len(pod.Annotations) != 3 {
		t.Errorf("it has the annotations %v, want none for a container that it lacks", pod.Annotations)
	}
	if HelperSpec(pod) == before {
		t.Error("the new metadata does not recreate the Pod")
	}
}

func TestInspectionPod_RunsOnNodeOfVolume(t *testing.T) {
	c := spectest.Cluster()
	c.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{NodeSelector: map[string]string{"pool": "new"}}}
	there, anywhere := InspectionPod(spectest.Observed(c), "demo-0-a", "uid", "node-1"), InspectionPod(spectest.Observed(c), "demo-0-a", "uid", "")
	if there.Spec.NodeName != "node-1" || there.Spec.NodeSelector != nil {
		t.Errorf("it goes to %q with the selector %v, which its kubelet would refuse", there.Spec.NodeName, there.Spec.NodeSelector)
	}
	if grace := there.Spec.TerminationGracePeriodSeconds; grace == nil || *grace != 0 {
		t.Errorf("it has the grace period %v, want 0: its node may be off when it is deleted", grace)
	}
	if anywhere.Spec.NodeSelector["pool"] != "new" {
		t.Errorf("without a node it has the selector %v, want that of the members", anywhere.Spec.NodeSelector)
	}
}

func TestHelperPods_LimitsAndRequests(t *testing.T) {
	c := spectest.Cluster()
	c.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("8Gi")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("8Gi")},
	}}}
	got := InspectionPod(spectest.Observed(c), "demo-0-a", "uid-claim", "").Spec.Containers[0].Resources
	if r := got.Requests; r.Cpu().String() != "50m" || r.Memory().String() != "100Mi" {
		t.Errorf("the requests are %v, want at most 100m and 100Mi, and no more than the limits", r)
	}
	if l := got.Limits; l.Cpu().String() != "50m" || l.Memory().String() != "8Gi" {
		t.Errorf("the limits are %v, want those of the members", l)
	}
}

func TestSalvagePod_EphemeralStorage(t *testing.T) {
	c := spectest.Cluster()
	disk := corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("8Gi")}
	c.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
		Requests: disk, Limits: disk,
	}}}
	r := SeedPod(spectest.Observed(c), spectest.Recovery()).Spec.Containers[0].Resources
	if r.Requests.StorageEphemeral().String() != "8Gi" || r.Limits.StorageEphemeral().String() != "8Gi" {
		t.Errorf("it has %+v, want 8Gi of its node's disk", r)
	}
}

func TestParseInspection(t *testing.T) {
	at := metav1.Time{Time: time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC)}
	ended := func(code int32, message string) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: helperContainer, State: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: message, FinishedAt: at}}}
	}
	retried := ended(1, "no space left")
	retried.LastTerminationState, retried.State = retried.State, corev1.ContainerState{
		Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	tests := map[string]struct {
		status  corev1.ContainerStatus
		report  *podresult.DataReport
		waiting string
	}{
		"it succeeded":                {ended(0, `{"memberID":10}`), &podresult.DataReport{MemberID: 10}, ""},
		"it failed":                   {ended(1, "no space left"), nil, "it failed: no space left"},
		"it ran out of memory":        {ended(137, ""), nil, "it was killed, probably because it ran out of memory"},
		"it is retried":               {retried, nil, "it failed: no space left"},
		"its message is not a report": {ended(0, "hello"), nil, "its termination message cannot be parsed"},
		"its image is for another CPU architecture": {
			ended(255, "exec /quorate: exec format error"), nil, "its image does not match the node's CPU architecture",
		},
		"no containers yet": {
			corev1.ContainerStatus{Name: helperContainer, State: spectest.WaitingFor(member.ReasonContainerCreating, "")}, nil,
			"its containers are not created yet",
		},
		"no image": {corev1.ContainerStatus{Name: helperContainer, State: corev1.ContainerState{
			Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}}, nil, "container quorate: ImagePullBackOff"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			pod := InspectionPod(spectest.Observed(spectest.Cluster()), "demo-0-a", "uid-claim", "")
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{test.status}
			i := ParseInspection(pod)
			if i.Volume != "demo-0-a" || i.VolumeUID != "uid-claim" || !strings.HasPrefix(i.Waiting, test.waiting) ||
				(i.Waiting == "") != (test.waiting == "") || !cmp.Equal(i.Report, test.report) || (i.Report != nil) != i.Ended.Equal(at.Time) {
				t.Errorf("it is read as %+v, report %+v", i, i.Report)
			}
		})
	}
}

func TestHelperPods_EvictedCountsAsFinished(t *testing.T) {
	created := metav1.Time{Time: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}
	evict := func(pod *corev1.Pod) *corev1.Pod {
		pod.CreationTimestamp = created
		pod.Status.Phase, pod.Status.Reason = corev1.PodFailed, "Evicted"
		return pod
	}
	i := ParseInspection(evict(InspectionPod(spectest.Observed(spectest.Cluster()), "demo-0-a", "uid-claim", "")))
	if !i.Finished || i.Report != nil || i.Waiting != "Evicted" || !i.Created.Equal(created.Time) {
		t.Errorf("the inspection is read as %+v", i)
	}
	s := ParseSeedPod(evict(SeedPod(spectest.Observed(spectest.Cluster()), spectest.Recovery())))
	if !s.Finished || s.Report != nil || s.Waiting != "Evicted" || !s.Created.Equal(created.Time) {
		t.Errorf("the salvage is read as %+v", s)
	}
}
