package act

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/operator/steps"
)

func memoryList(size string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}
}

// The node has 2000Mi. demo-0 grows to 768Mi, next to another cluster's member that has 1Gi.
func TestRequestMemory_OnlyIntoSpareMemory(t *testing.T) {
	const full, unseen = "less than a tenth", "may not see"
	granted := func(s *sharedNode, size string) {
		s.other.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: member.EtcdContainer, Resources: &corev1.ResourceRequirements{Requests: memoryList(size)}}}
	}
	for name, row := range map[string]struct {
		change  func(*sharedNode)
		refusal string
		retry   time.Duration
	}{
		"a tenth stays free":           {change: func(*sharedNode) {}},
		"a little less does":           {func(s *sharedNode) { s.node.Status.Allocatable = memoryList("1990Mi") }, full, time.Hour},
		"the Pod has an overhead":      {func(s *sharedNode) { s.own.Spec.Overhead = memoryList("10Mi") }, full, time.Hour},
		"the neighbor has yet to free": {func(s *sharedNode) { granted(s, "1100Mi") }, full, time.Hour},
		"the neighbor has finished":    {change: func(s *sharedNode) { granted(s, "1100Mi"); s.other.Status.Phase = corev1.PodFailed }},
		"the neighbor's raise is granted": {
			change: func(s *sharedNode) { member.RecordMemoryRequest(s.other, 1<<30, time.Now()); granted(s, "1Gi") },
		},
		"it is not granted yet": {
			func(s *sharedNode) { member.RecordMemoryRequest(s.other, 1<<30, time.Now()); granted(s, "100Mi") }, "", firstMemoryRetry,
		},
		"some namespaces are watched": {func(s *sharedNode) { s.operator.Observer.Namespaces = []string{"shop"} }, unseen, time.Hour},
		"nodes may not be read":       {func(s *sharedNode) { s.operator.Observer.Nodes = false }, unseen, time.Hour},
		"a list fails":                {func(s *sharedNode) { s.listError = apierrors.NewTimeoutError("later", 1) }, "", firstMemoryRetry},
		"the dry run fails":           {func(s *sharedNode) { s.dryError = errors.New("connection reset") }, "", firstMemoryRetry},
		"there is no subresource": {
			func(s *sharedNode) { s.dryError = apierrors.NewNotFound(corev1.Resource("pods"), "") }, "in place", 24 * time.Hour,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := &sharedNode{world: memberWorld(t)}
			c := s.observe()
			s.operator.Observer.Nodes, s.own = true, s.pod()
			s.own.Spec.NodeName = "node-0"
			s.node = &corev1.Node{Name: "node-0", Status: corev1.NodeStatus{Allocatable: memoryList("2000Mi")}}
			s.other = &corev1.Pod{Namespace: "bank", Name: "other-0", Spec: corev1.PodSpec{
				NodeName:   "node-0",
				Containers: []corev1.Container{{Name: member.EtcdContainer, Resources: corev1.ResourceRequirements{Requests: memoryList("1Gi")}}},
			}}
			row.change(s)
			s.install()
			c.Members[0].Pod.ResourceVersion = s.pod().ResourceVersion
			err := s.do(c, steps.RequestMemory{Member: "demo-0", PodUID: "uid-demo-0", Change: steps.RaiseMemory, Bytes: 768 << 20})
			if row.retry == 0 {
				requireWrites(t, s.api, "patch Pod demo-0", "resize Pod demo-0")
				if raised := member.MemoryRequestOf(s.pod()).Raised; err != nil || raised != 768<<20 {
					t.Errorf("the request is raised to %d (%v)", raised, err)
				}
				return
			}
			requireWrites(t, s.api)
			if _, quiet := RetryDelayIfTransient(err); !quiet {
				t.Errorf("%v would hold back Ready", err)
			}
			s.operator.addMemoryHolds(t.Context(), c)
			r := c.Members[0].Pod.MemoryRequest
			if !strings.Contains(r.Refusal, row.refusal) || (r.Refusal == "") != (row.refusal == "") || r.RaiseAfter.Sub(c.Now) != row.retry {
				t.Errorf("refused for %s with %q, want %s and %q", r.RaiseAfter.Sub(c.Now), r.Refusal, row.retry, row.refusal)
			}
			if !r.LowerAfter.IsZero() {
				t.Error("a withdrawal would have to wait too")
			}
		})
	}
}
