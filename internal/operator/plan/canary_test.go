package plan_test

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// mistyped has a new flag in its spec, and in the Pod of demo-2, which has been the canary for an hour.
func mistyped(size int) *statetest.Builder {
	flag := func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd, s.MinReadySeconds = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "typo", Value: "1"}}}, new(int32(10))
	}
	proven := member.SpecTemplate(statetest.Formed(size).Build())
	b := statetest.Formed(size).Replicas(size).Spec(flag)
	for slot := range size {
		b.Template(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil }, slot)
	}
	return b.Template(flag, 2).With(func(c *state.Cluster) {
		c.Latch.Template, c.Latch.Canaries = proven, state.Canaries{
			Spec: member.TemplateHash(member.SpecTemplate(c)), Members: []string{"demo-2"}, Since: c.Now.Add(-time.Hour),
		}
	})
}

func TestCanary_OnlyOneGetsTheSpec(t *testing.T) {
	for name, c := range map[string]struct {
		cluster *statetest.Builder
		// gets says, for each member that starts, whether it has the flag.
		gets []bool
	}{
		"the canary tries it":                     {mistyped(3).NoPod(2), []bool{true}},
		"no other gets it while that one crashes": {mistyped(3).Crash(2).NoPod(1).Unlisted(), []bool{false}},
		"nor if all Pods are lost":                {mistyped(3).NoPod(0, 1, 2).Unlisted(), []bool{false, false, true}},
		"nor before minReadySeconds":              {canaryReadyFor(9 * time.Second).NoPod(1), []bool{false}},
		"the others get it after that":            {canaryReadyFor(10 * time.Second).NoPod(1), []bool{true}},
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

func canaryReadyFor(d time.Duration) *statetest.Builder {
	return mistyped(3).With(func(c *state.Cluster) { c.Members[2].Pod.ReadySince = c.Now.Add(-d) })
}

func TestCanary_AnotherStoppedPodIsKept(t *testing.T) {
	if step, deletes := plan.Next(mistyped(5).Crash(2, 4).Build()).Step.(steps.DeletePod); deletes && step.Name == "demo-4" {
		t.Errorf("the step is %v", step)
	}
}

func TestCanary_StalledClusterOfAnEarlierRelease(t *testing.T) {
	c := mistyped(3).Crash(2).Build()
	want := c.Latch.Template
	c.Latch.Template, c.Latch.Canaries = "", state.Canaries{}
	d := plan.Next(c)
	record, _ := ensureLike(d, steps.RecordTemplate{}).(steps.RecordTemplate)
	if d.Step != nil || record.Template != want || !slices.Equal(record.Canaries.Members, []string{"demo-2"}) {
		t.Errorf("the step is %v and the record %#v, want no step, the healthy Pods' template, and demo-2", d.Step, record)
	}
}
