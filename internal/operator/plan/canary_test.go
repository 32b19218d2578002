package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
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
	return withCanaries(size, func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil }, flag, 2)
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

// withCanaries has run with the former spec. The edit has reached these slots, which became canaries an hour ago.
func withCanaries(size int, former, edit func(*v1alpha1.EtcdClusterSpec), slots ...int) *statetest.Builder {
	proven := member.SpecTemplate(statetest.Formed(size).Spec(former).Build())
	b := statetest.Formed(size).Replicas(size).Spec(edit)
	for slot := range size {
		b.Template(former, slot)
	}
	return b.Template(edit, slots...).With(func(c *state.Cluster) {
		c.Latch.Template = proven
		c.Latch.Canaries = state.Canaries{Spec: member.TemplateHash(member.SpecTemplate(c)), Since: c.Now.Add(-time.Hour), Rescued: len(slots) > 1}
		for _, slot := range slots {
			c.Latch.Canaries.Members = append(c.Latch.Canaries.Members, memberAt(slot))
		}
	})
}

func memoryOf(limit string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)},
		}}}
	}
}

func TestCanary_Chosen(t *testing.T) {
	at := func(v string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Version = &v }
	}
	all := func(b *statetest.Builder, cause *reasons.Cause, age time.Duration) *statetest.Builder {
		for slot := range b.Build().Members {
			b.Crash(slot).With(func(c *state.Cluster) {
				p := c.Members[slot].Pod
				p.Problem, p.Created, p.LastExit = new(cause.Problem()), c.Now.Add(-age), &state.Exit{Code: 137, OOMKilled: true}
			})
		}
		return b.Unlisted()
	}
	deferred := func(m *state.Member) { m.Pod.Resize = state.Resize{Pending: "Deferred", Harmless: true} }
	// editedInOutage has Pods of these ages that have not started. For 0 it has none.
	editedInOutage := func(ago time.Duration, ages ...time.Duration) *statetest.Builder {
		b := withCanaries(3, memoryOf("1Gi"), memoryOf("4Gi"))
		for slot, age := range ages {
			b.Crash(slot).Member(slot, func(m *state.Member) {
				p, created := m.Pod, statetest.Now.Add(-age)
				p.Problem, p.LastExit, p.Restarts, p.Created, p.NotReadySince = nil, nil, 0, created, created
			})
			if age == 0 {
				b.NoPod(slot)
			}
		}
		return b.Unlisted().With(func(c *state.Cluster) { c.Latch.Canaries.InOutage, c.Latch.Canaries.Since = true, c.Now.Add(-ago) })
	}
	const everyone = "demo-0 demo-1 demo-2 " + state.NewCluster
	small, large, oom := memoryOf("1Gi"), memoryOf("4Gi"), reasons.OutOfMemory
	for name, c := range map[string]struct {
		cluster *statetest.Builder
		want    string
	}{
		"an evicted member while a resize has no room": {withCanaries(3, small, large, 2).Member(2, deferred).NoPod(1), "demo-1"},
		"no version helps a pending Pod":               {all(withCanaries(3, at("3.6.16"), at("3.6.71")), reasons.NoRoom, time.Minute), ""},
		"less memory may":                              {all(withCanaries(3, large, small), reasons.NoRoom, time.Minute), "demo-0 demo-1 demo-2"},
		"more memory is not taken back":                {all(withCanaries(3, small, large, 0, 1, 2), oom, time.Hour), "demo-0 demo-1 demo-2"},
		"less is":                                      {all(withCanaries(3, large, small, 0, 1, 2), oom, time.Hour), ""},
		"the only member is not downgraded":            {all(withCanaries(1, at("3.6.16"), at("3.7.3"), 0).RunVersion("3.7.3", 0), oom, time.Hour), "demo-0"},
		"but gets its former patch release":            {all(withCanaries(1, at("3.6.16"), at("3.6.71"), 0).RunVersion("3.6.71", 0), oom, time.Hour), ""},

		"a restart is not an outage":           {editedInOutage(0, 0, time.Second, 119*time.Second), ""},
		"even if one member was down before":   {editedInOutage(0, 0, time.Second, time.Hour), "demo-2"},
		"until a majority has had its time":    {editedInOutage(0, 0, 2*time.Minute, time.Hour), everyone},
		"or has failed":                        {all(editedInOutage(0), reasons.NoRoom, time.Second), everyone},
		"or has lost its volumes":              {editedInOutage(0, 0, 0, time.Second).NoVolume(0, 1).Unlisted(), "demo-2 " + state.NewCluster},
		"one lost volume is no majority":       {editedInOutage(0, 0, time.Second, time.Second).NoVolume(0).Unlisted(), ""},
		"or the edit has waited for that long": {editedInOutage(2*time.Minute, 0, time.Second, time.Second), everyone},
	} {
		t.Run(name, func(t *testing.T) {
			observed := c.cluster.Build()
			got := observed.Latch.Canaries
			if record, changes := ensureLike(plan.Next(observed), steps.RecordTemplate{}).(steps.RecordTemplate); changes {
				got = record.Canaries
			}
			if strings.Join(got.Members, " ") != c.want {
				t.Errorf("the canaries are %q, want %q", got.Members, c.want)
			}
		})
	}
}

func TestCanary_GetsANewPodAfterAnInfeasibleResize(t *testing.T) {
	d := plan.Next(withCanaries(3, memoryOf("1Gi"), memoryOf("4Gi"), 1).PDB(3).Member(1, func(m *state.Member) {
		m.Pod.Resize = state.Resize{Pending: "Infeasible", Infeasible: true, Room: true}
	}).Build())
	if step, _ := d.Step.(steps.DeletePod); step.Name != "demo-1" {
		t.Errorf("the step is %v, and the problems are %q", d.Step, heard(d.Problems))
	}
}
