package member

import (
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestMemoryForDatabase(t *testing.T) {
	const mi = 1 << 20
	for inUse, want := range map[int64]int64{
		-1: 0, 0: 0, 32*mi - 1: 0, 32 * mi: 384 * mi, 64 * mi: 384 * mi, 64*mi + 1: 512 * mi, 128 * mi: 512 * mi, 256 * mi: 768 * mi,
		384 * mi: 1024 * mi, 640 * mi: 1536 * mi, 896 * mi: 2048 * mi, 1024 * mi: 3072 * mi, math.MaxInt64: maxMemory,
	} {
		if got := MemoryForDatabase(inUse); got != want {
			t.Errorf("%d bytes need %d, want %d", inUse, got, want)
		}
	}
	if requests := Requests(spectest.Cluster()); requests.Memory().Value() != DefaultMemory {
		t.Errorf("a new Pod requests %s", requests.Memory())
	}
}

var memorySent = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)

func TestMemoryRequest_StoredFormat(t *testing.T) {
	c := spectest.Cluster()
	pod := runningPod(c)
	is := func(want string) {
		t.Helper()
		if got := pod.Annotations["quorate.dev/memory-request"]; got != want {
			t.Errorf("the record is %q, want %q", got, want)
		}
	}
	RecordMemoryRequest(pod, 1<<30, memorySent)
	is("1024Mi 2027-01-08T12:00:00Z")
	if p, err := ParsePod("demo", WithMemoryRequest(pod, 1<<30)); err != nil || !Edited(c, p.Version, p.Applied).None() {
		t.Errorf("the Pod differs from its template, so an earlier operator would change it (%v)", err)
	}
	RecordMemoryWithdrawal(pod)
	RecordMemoryWithdrawal(pod)
	is("1024Mi 2027-01-08T12:00:00Z withdrawn")
	RecordResources(pod, c)
	is("")
}

func TestParsePod_MemoryRequest(t *testing.T) {
	const record, size = "768Mi 2027-01-08T12:00:00Z", 768 << 20
	for name, row := range map[string]struct {
		record, asked, granted, answer string
		change                         func(*corev1.Pod)
		want                           state.MemoryRequest
		resize                         state.Resize
	}{
		"a new Pod":           {asked: "100Mi", granted: "100Mi"},
		"the resize was lost": {record: record, asked: "100Mi", granted: "100Mi"},
		"a later one was":     {record: record, asked: "384Mi", granted: "384Mi", want: state.MemoryRequest{Raised: 384 << 20}},
		"sent":                {record: record, asked: "768Mi", granted: "100Mi", want: state.MemoryRequest{Raised: size, PendingSince: memorySent}},
		"granted":             {record: record, asked: "768Mi", granted: "768Mi", want: state.MemoryRequest{Raised: size}},
		"deferred": {
			record: record, asked: "768Mi", granted: "100Mi", answer: "Deferred",
			want: state.MemoryRequest{Raised: size, PendingSince: memorySent, Declined: true},
		},
		"the withdrawal was lost": {
			record: record + " withdrawn", asked: "768Mi", granted: "100Mi",
			want: state.MemoryRequest{Raised: size, PendingSince: memorySent, Declined: true, Withdrawn: size},
		},
		"withdrawn, which the kubelet has not seen": {
			record: record + " withdrawn", asked: "100Mi", granted: "100Mi", answer: "Infeasible", want: state.MemoryRequest{Withdrawn: size},
		},
		"lowered by someone else": {record: record, asked: "300Mi", granted: "300Mi", want: state.MemoryRequest{Foreign: true}},
		"raised by someone else": {
			record: record, asked: "1Gi", granted: "768Mi", answer: "Deferred",
			want: state.MemoryRequest{Foreign: true}, resize: state.Resize{Pending: "Deferred", Harmless: true},
		},
		"infeasible for someone else": {asked: "1Gi", granted: "100Mi", answer: "Infeasible", want: state.MemoryRequest{Foreign: true}},
		"which was just reverted":     {asked: "100Mi", granted: "100Mi", answer: "Infeasible"},
		"infeasible for the spec": {
			asked: "100Mi", granted: "50Mi", answer: "Infeasible", resize: state.Resize{Pending: "Infeasible", Infeasible: true},
		},
		"the spec's CPU is infeasible": {
			asked: "100Mi", granted: "100Mi", answer: "Infeasible", resize: state.Resize{Pending: "Infeasible", Infeasible: true},
			change: func(p *corev1.Pod) { p.Status.ContainerStatuses[0].Resources.Requests = list("50m", "100Mi") },
		},
		"an unreadable record": {record: "1e999Mi now", asked: "768Mi", granted: "768Mi", want: state.MemoryRequest{Foreign: true}},
		"a limit": {
			asked: "100Mi", granted: "100Mi", want: state.MemoryRequest{Foreign: true},
			change: func(p *corev1.Pod) {
				p.Spec.Containers[0].Resources.Limits, p.Status.ContainerStatuses[0].Resources.Limits = list("", "1Gi"), list("", "1Gi")
			},
		},
		"a resize would restart it": {
			asked: "100Mi", granted: "100Mi", want: state.MemoryRequest{Foreign: true},
			change: func(p *corev1.Pod) {
				p.Spec.Containers[0].ResizePolicy = []corev1.ContainerResizePolicy{{ResourceName: "memory", RestartPolicy: corev1.RestartContainer}}
			},
		},
		"resized by an autoscaler": {
			asked: "100Mi", granted: "100Mi", want: state.MemoryRequest{Exempt: true},
			change: func(p *corev1.Pod) { p.Annotations["vpaInPlaceUpdated"] = "true" },
		},
		"critical": {
			asked: "100Mi", granted: "100Mi", want: state.MemoryRequest{Exempt: true},
			change: func(p *corev1.Pod) { p.Spec.Priority = new(int32(2_000_000_000)) },
		},
	} {
		pod := runningPod(spectest.Cluster())
		pod.Annotations["quorate.dev/memory-request"] = row.record
		pod.Spec.Containers[0].Resources.Requests = list("100m", row.asked)
		pod.Status.ContainerStatuses[0].Resources = &corev1.ResourceRequirements{Requests: list("99m", row.granted)}
		if row.answer != "" {
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: row.answer}}
		}
		if row.change != nil {
			row.change(pod)
		}
		got, err := ParsePod("demo", pod)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(row.want, got.MemoryRequest) + cmp.Diff(row.resize, got.Resize); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
