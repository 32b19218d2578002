package scheduling

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// The node has 1000Mi, of which the member has 768Mi.
func TestWouldTakeRoom_OfARaisedRequest(t *testing.T) {
	memory := func(size string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}
	}
	requesting := func(size string) corev1.Pod {
		container := corev1.Container{Name: member.EtcdContainer, Resources: corev1.ResourceRequirements{Requests: memory(size)}}
		return corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}
	}
	for name, row := range map[string]struct {
		waiting         []string
		fromSpec, takes bool
	}{
		"it leaves the default request":    {waiting: []string{"900Mi"}},
		"it leaves less":                   {waiting: []string{"901Mi"}, takes: true},
		"two leave enough":                 {waiting: []string{"450Mi", "450Mi"}},
		"two leave less":                   {waiting: []string{"480Mi", "480Mi"}, takes: true},
		"the next Pod asks for 768Mi, too": {waiting: []string{"300Mi"}, fromSpec: true, takes: true},
	} {
		own := requesting("768Mi")
		own.UID = "member"
		own.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: member.EtcdContainer, Resources: &own.Spec.Containers[0].Resources}}
		if !row.fromSpec {
			member.RecordMemoryRequest(&own, 768<<20, time.Time{}.AddDate(2026, 0, 0))
		}
		seen := Occupancy{Node: &corev1.Node{Status: corev1.NodeStatus{Allocatable: memory("1000Mi")}}, Pods: []corev1.Pod{own}}
		takes := slices.ContainsFunc(row.waiting, func(size string) bool { return seen.WouldTakeRoom(new(requesting(size)), own.UID) })
		if takes != row.takes {
			t.Errorf("%s: the room is taken: %t", name, takes)
		}
	}
}
