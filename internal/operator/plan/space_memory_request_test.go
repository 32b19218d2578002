package plan_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

const wantedMemory = 768 << 20

// outgrown has members that request 100Mi for 200 MiB of data, of which demo-0 has this status.
func outgrown(first state.MemoryRequest) *statetest.Builder {
	return statetest.Formed(3).Volumes("8Gi").Database("200Mi", "200Mi", 0, 1, 2).With(func(c *state.Cluster) {
		for _, m := range c.Members {
			m.Pod.Memory.Request = 100 << 20
		}
		c.Members[0].Pod.MemoryRequest = first
	})
}

func TestSpace_MemoryRequest_Changes(t *testing.T) {
	now := statetest.Formed(3).Build().Now
	change := func(slot int, how steps.MemoryChange, bytes int64) steps.RequestMemory {
		return steps.RequestMemory{Member: memberAt(slot), PodUID: podUID(slot), Change: how, Bytes: bytes}
	}
	first, second := change(0, steps.RaiseMemory, wantedMemory), change(1, steps.RaiseMemory, wantedMemory)
	withdrawal := change(0, steps.WithdrawMemory, 100<<20)
	pending := func(age time.Duration, declined bool) state.MemoryRequest {
		return state.MemoryRequest{Raised: wantedMemory, PendingSince: now.Add(-age), Declined: declined}
	}
	optOut := func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("100Mi")},
		}}}
	}
	var none state.MemoryRequest
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    steps.RequestMemory
	}{
		"one member at a time":        {outgrown(none), first},
		"a small database":            {cluster: outgrown(none).Database("200Mi", "31Mi", 0, 1, 2)},
		"a member is down":            {cluster: outgrown(none).Crash(2)},
		"a step is due":               {cluster: outgrown(none).Replicas(5)},
		"the spec sets memory":        {cluster: outgrown(none).Spec(optOut)},
		"it opts out later":           {outgrown(state.MemoryRequest{Raised: wantedMemory}).Spec(optOut), change(0, steps.ResetMemory, 100<<20)},
		"the kubelet has time":        {cluster: outgrown(pending(time.Minute, false))},
		"it has not answered":         {outgrown(pending(5*time.Minute, false)), withdrawal},
		"it declines":                 {outgrown(pending(time.Second, true)), withdrawal},
		"also while a member is down": {outgrown(pending(time.Second, true)).Crash(2), withdrawal},
		"the size was withdrawn":      {outgrown(state.MemoryRequest{Withdrawn: wantedMemory}), second},
		"a smaller size was":          {outgrown(state.MemoryRequest{Withdrawn: 512 << 20}), first},
		"one member is held":          {outgrown(state.MemoryRequest{RaiseAfter: now.Add(time.Second)}), second},
		"one has an autoscaler":       {outgrown(state.MemoryRequest{Exempt: true}), second},
		"someone else has set one":    {outgrown(state.MemoryRequest{Foreign: true}), second},
	} {
		var got steps.RequestMemory
		for _, s := range plan.Next(row.cluster.Build()).Ensures {
			if s, is := s.(steps.RequestMemory); is {
				if got.Member != "" {
					t.Errorf("%s: both %s and %s", name, got, s)
				}
				got = s
			}
		}
		if got != row.want {
			t.Errorf("%s: %+v, want %+v", name, got, row.want)
		}
	}
}

func TestSpace_MemoryRequest_NamesTheValueToSet(t *testing.T) {
	request := []string{"AsSpecified: requests.memory to 768Mi"}
	scenarios{
		"while it can be raised": {cluster: outgrown(state.MemoryRequest{})},
		"with an autoscaler":     {cluster: outgrown(state.MemoryRequest{Exempt: true, Foreign: true})},
		"refused":                {cluster: outgrown(state.MemoryRequest{Refusal: "Kubernetes cannot resize it in place"}), pending: request},
		"withdrawn":              {cluster: outgrown(state.MemoryRequest{Withdrawn: wantedMemory}), pending: request},
		"set by a policy":        {cluster: outgrown(state.MemoryRequest{Foreign: true}), pending: request},
		"with a lower limit": {
			cluster: outgrown(state.MemoryRequest{Foreign: true}).Member(0, func(m *state.Member) { m.Pod.Memory.Limit = 512 << 20 }),
			pending: []string{"AsSpecified: limits.memory | 768Mi"},
		},
	}.run(t)
}
