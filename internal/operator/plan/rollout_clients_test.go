package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRollout_MinReadySeconds(t *testing.T) {
	backFor := func(d time.Duration) *statetest.Builder {
		return outdated(formed(3)).PDB(3).Load(2).Member(2, func(m *state.Member) { m.Pod.ReadySince = ago(d) })
	}
	minReady := func(seconds int32) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = &seconds }
	}
	pending, next := []string{"RotatingCA: peer | demo-0, demo-1"}, "RotatingCA of demo-1: demo-0"
	scenarios{
		"the next member waits": {
			cluster: backFor(4 * time.Second), pending: pending, wake: 6 * time.Second,
			blocked: []string{"RotatingCA of demo-1: 10s | demo-2 | spec.minReadySeconds", next},
		},
		"until the time is over": {cluster: backFor(10 * time.Second), step: restarted(1), pending: pending, blocked: []string{next}},
		"zero does not wait":     {cluster: backFor(0).Spec(minReady(0)), step: restarted(1), pending: pending, blocked: []string{next}},
		"a long wait does not block drains": {
			cluster: backFor(time.Minute).Spec(minReady(120)), pending: pending, ensures: []steps.Step{budget(2)}, wake: time.Minute,
			blocked: []string{"RotatingCA of demo-1: 2m0s | demo-2", next},
		},
		"a member that clients cannot use does not wait": {
			cluster: backFor(0).Member(1, func(m *state.Member) { m.Pod.Ready = false }), step: restarted(1), pending: pending,
			blocked: []string{"StartingMember: demo-1", next},
		},
	}.run(t)
}
