package plan_test

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// mistyped has a new flag in its spec, which the members of these slots do not have yet.
func mistyped(size int, former ...int) *statetest.Builder {
	flag := func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "typo", Value: "1"}}}
	}
	b := statetest.Formed(size).Replicas(size).Spec(flag)
	for slot := range size {
		b.Template(flag, slot)
	}
	return b.Template(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil }, former...)
}

func TestNewFlag_IsTriedByOneMember(t *testing.T) {
	for name, c := range map[string]struct {
		cluster *statetest.Builder
		// gets says, for each member that starts, whether it has the flag.
		gets []bool
	}{
		"the first member tries it":               {mistyped(3, 0, 1, 2).NoPod(2), []bool{true}},
		"of two that start together, one does":    {mistyped(5, 0, 1, 2, 3, 4).NoPod(3, 4), []bool{true, false}},
		"no other gets it while that one crashes": {mistyped(3, 0, 1).Crash(2).NoPod(1).Unlisted(), []bool{false}},
		"the others get it once that one runs":    {mistyped(3, 0, 1).NoPod(1), []bool{true}},
		"all get it if no member runs":            {mistyped(3, 0, 1, 2).NoPod(0, 1, 2).Unlisted(), []bool{true, true, true}},
	} {
		t.Run(name, func(t *testing.T) {
			observed := c.cluster.Build()
			step, _ := plan.Next(observed).Step.(steps.StartMembers)
			var gets []bool
			for _, l := range step.Members {
				gets = append(gets, slices.Contains(member.Pod(observed.Object, l.Incarnation, l.Start).Spec.Containers[0].Args, "--typo=1"))
			}
			if !slices.Equal(gets, c.gets) {
				t.Errorf("the members that start get the flag: %v, want %v", gets, c.gets)
			}
		})
	}
}

func TestNewFlag_DoesNotReplaceAStoppedPodWhileAnotherTriesIt(t *testing.T) {
	if step, deletes := plan.Next(mistyped(5, 0, 1, 2, 3).Crash(3, 4).Build()).Step.(steps.DeletePod); deletes {
		t.Errorf("the step is %v", step)
	}
}
