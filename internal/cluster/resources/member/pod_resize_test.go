package member

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestParsePod_Resize(t *testing.T) {
	condition := func(kind corev1.PodConditionType, reason, message string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{
				Type: kind, Status: corev1.ConditionTrue, Reason: reason, Message: message,
			})
		}
	}
	given := func(memory string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{Requests: corev1.ResourceList{
				corev1.ResourceCPU: resource.MustParse("99m"), corev1.ResourceMemory: resource.MustParse(memory),
			}}
		}
	}
	for name, tc := range map[string]struct {
		change func(*corev1.Pod)
		want   state.Resize
	}{
		"none":                      {func(*corev1.Pod) {}, state.Resize{}},
		"the node has no room":      {condition(corev1.PodResizePending, "Deferred", "full"), state.Resize{Pending: "Deferred: full", Harmless: true}},
		"the node can never fit it": {condition(corev1.PodResizePending, "Infeasible", "big"), state.Resize{Pending: "Infeasible: big", Infeasible: true}},
		"it is in progress":         {condition(corev1.PodResizeInProgress, "", ""), state.Resize{Pending: "in progress"}},
		"it fails":                  {condition(corev1.PodResizeInProgress, "Error", "below usage (7)"), state.Resize{Pending: "in progress: below usage", Failure: "below usage"}},
		"the memory is given":       {given("100Mi"), state.Resize{}},
		"the memory is not there":   {given("50Mi"), state.Resize{Pending: "the kubelet has not started the resize yet"}},
		"the kubelet lags behind":   {func(p *corev1.Pod) { p.Generation, p.Status.ObservedGeneration = 2, 1 }, state.Resize{Pending: "the kubelet has not started the resize yet"}},
		"the kubelet has seen it":   {func(p *corev1.Pod) { p.Generation, p.Status.ObservedGeneration = 2, 2 }, state.Resize{}},
		"it is being deleted, which its kubelet has not seen": {
			func(p *corev1.Pod) {
				p.Generation, p.Status.ObservedGeneration, p.DeletionTimestamp = 2, 1, &metav1.Time{}
			}, state.Resize{},
		},
		"Kubernetes once refused it": {
			func(p *corev1.Pod) { RefuseResize(p, spectest.Cluster(), false) },
			state.Resize{Refused: TemplateHash(Applied(spectest.Cluster(), "3.6.16"))},
		},
		"because the node is too small": {
			func(p *corev1.Pod) { RefuseResize(p, spectest.Cluster(), true) },
			state.Resize{Refused: TemplateHash(Applied(spectest.Cluster(), "3.6.16")), TooLarge: true},
		},
	} {
		pod := runningPod(spectest.Cluster())
		tc.change(pod)
		got, err := ParsePod("demo", pod)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tc.want, got.Resize); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// A kubelet reports the memory limit in whole bytes, rounded up, and everything else as the Pod asks for it
// (pkg/kubelet/kubelet_pods.go, convertToAPIContainerStatuses).
func TestResize_FractionalBytes(t *testing.T) {
	const notYet = "the kubelet has not started the resize yet"
	for _, tc := range []struct {
		name, request, limit     string
		givenRequest, givenLimit string
		want                     string
	}{
		{"a limit with a request", "0.1Gi", "1.2Gi", "0.1Gi", "1288490189", ""},
		{"a limit alone, which is the request too", "1.2Gi", "1.2Gi", "1.2Gi", "1288490189", ""},
		{"a small limit", "0.7Mi", "0.7Mi", "0.7Mi", "734004", ""},
		{"a request that is reported in whole bytes", "1.2Gi", "", "1288490189", "", ""},
		{"a limit in the pages that the kernel keeps", "1G", "1G", "1G", "999997440", ""},
		{"the limit from before", "1.4Gi", "1.4Gi", "1.4Gi", "1288490189", notYet},
		{"the request from before", "1.4Gi", "", "1.2Gi", "", notYet},
		{"no limit yet", "1Gi", "1.2Gi", "1Gi", "", notYet},
		{"still a limit", "1Gi", "", "1Gi", "1288490189", notYet},
	} {
		t.Run(tc.name, func(t *testing.T) {
			pod := runningPod(spectest.Cluster(amounts(list("", tc.request), list("", tc.limit))))
			pod.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{
				Requests: list("", tc.givenRequest), Limits: list("", tc.givenLimit),
			}
			got, err := ParsePod("demo", pod)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(state.Resize{Pending: tc.want}, got.Resize); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestResize_HarmlessUnlessLimitIsLowered(t *testing.T) {
	for _, tc := range []struct {
		name          string
		wanted, given corev1.ResourceList
		want          bool
	}{
		{"no limits", nil, nil, true},
		{"the same memory, in whole bytes", list("", "1.2Gi"), list("", "1288490189"), true},
		{"more memory", list("", "1.4Gi"), list("", "1288490189"), true},
		{"less memory", list("", "1.2Gi"), list("", "1503238554"), false},
		{"a first limit", list("", "1.2Gi"), nil, false},
		{"more cpu", list("1500m", ""), list("1200m", ""), true},
		{"less cpu", list("1200m", ""), list("1500m", ""), false},
		{"more cpu and less memory", list("2", "1Gi"), list("1", "2Gi"), false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			pod := runningPod(spectest.Cluster(amounts(list("1", "1Gi"), tc.wanted)))
			pod.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{Limits: tc.given}
			pod.Status.Conditions = []corev1.PodCondition{{
				Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonDeferred, Message: "full",
			}}
			got, err := ParsePod("demo", pod)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(state.Resize{Pending: "Deferred: full", Harmless: tc.want}, got.Resize); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// A kubelet never finishes such a resize, because it compares it with what it has recorded in whole units.
func TestResize_RoundsFractionsUp(t *testing.T) {
	wanted := spectest.Cluster(amounts(list("100500u", "1.2Gi"), list("2", "1.2Gi")))
	pod := runningPod(wanted)
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizeInProgress, Status: corev1.ConditionTrue}}
	for _, tc := range []struct {
		name, memory, want string
		reason             string
	}{
		{"a former release asked for a fraction, which is given", "1288490189", "", ""},
		{"it is not given yet", "1Gi", "in progress", ""},
		{"the kubelet reports an error", "1288490189", "in progress: no", corev1.PodReasonError},
	} {
		pod.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{
			Requests: list("101m", tc.memory), Limits: list("2", tc.memory),
		}
		pod.Status.Conditions[0].Reason = tc.reason
		if tc.reason != "" {
			pod.Status.Conditions[0].Message = "no"
		}
		got, err := ParsePod("demo", pod)
		if err != nil {
			t.Fatal(err)
		}
		if got.Resize.Pending != tc.want {
			t.Errorf("%s: it waits for %q, want %q", tc.name, got.Resize.Pending, tc.want)
		}
	}
	ChangeResources(pod, wanted)
	want := corev1.ResourceRequirements{Requests: list("101m", "1288490189"), Limits: list("2", "1288490189")}
	if diff := cmp.Diff(want, etcdContainer(pod).Resources); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
	RecordResources(pod, wanted)
	if d := Compare(pod.Annotations[metadata.AnnotationApplied], Applied(wanted, "3.6.16")); !d.None() {
		t.Errorf("still differs: %+v", d)
	}
}

func TestChangeResources_KeepsWhatAdmissionAdded(t *testing.T) {
	wanted := spectest.Cluster(amounts(list("2", "2Gi"), nil))
	pod := runningPod(spectest.Cluster())
	pod.Spec.Containers[0].Resources.Limits = list("", "8Gi")
	RefuseResize(pod, spectest.Cluster(), true)
	ChangeResources(pod, wanted)
	RecordResources(pod, wanted)
	want := corev1.ResourceRequirements{Requests: list("2", "2Gi"), Limits: list("", "8Gi")}
	if diff := cmp.Diff(want, pod.Spec.Containers[0].Resources); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
	if _, refused := pod.Annotations[metadata.AnnotationResizeRefused]; refused {
		t.Error("an earlier refusal is still recorded")
	}
	if d := Compare(pod.Annotations[metadata.AnnotationApplied], Applied(wanted, "3.6.16")); !d.None() {
		t.Errorf("still differs: %+v", d)
	}
}

// The API server made a request of each limit when the Pod was created; were that left as it was, the QoS class would
// change, or the request be above the limit.
func TestChangeResources_LimitAloneChangesRequest(t *testing.T) {
	pod := runningPod(spectest.Cluster())
	pod.Spec.Containers[0].Resources = corev1.ResourceRequirements{Requests: list("1", "1Gi"), Limits: list("1", "1Gi")}
	for _, memory := range []string{"2Gi", "512Mi"} {
		ChangeResources(pod, spectest.Cluster(amounts(nil, list("1", memory))))
		want := corev1.ResourceRequirements{Requests: list("1", memory), Limits: list("1", memory)}
		if diff := cmp.Diff(want, pod.Spec.Containers[0].Resources); diff != "" {
			t.Errorf("%s (-want +got):\n%s", memory, diff)
		}
	}
}

func TestResize_NewImageIsNoResize(t *testing.T) {
	for name, tc := range map[string]struct {
		patched, givenMemory string
		pending              bool
	}{
		"the old image still runs":           {patched: "containerd://1", givenMemory: "1Gi"},
		"the memory has changed too":         {patched: "containerd://1", givenMemory: "512Mi", pending: true},
		"a change of CPU alone":              {givenMemory: "1Gi", pending: true},
		"a change of CPU after an image too": {patched: "containerd://0", givenMemory: "1Gi", pending: true},
	} {
		t.Run(name, func(t *testing.T) {
			pod := runningPod(spectest.Cluster(amounts(list("1", "1Gi"), nil)))
			pod.Generation, pod.Status.ObservedGeneration = 2, 1
			pod.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{Requests: list("1", tc.givenMemory)}
			if tc.patched != "" {
				pod.Annotations[metadata.AnnotationPatchedContainer] = tc.patched + " etcd:former"
			}
			got, err := ParsePod("demo", pod)
			if err != nil || (got.Resize.Pending != "") != tc.pending {
				t.Errorf("the pending resize is %q, want one: %t (%v)", got.Resize.Pending, tc.pending, err)
			}
		})
	}
}
