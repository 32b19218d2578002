package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// silenced makes members run without answering the kubelet or the operator.
func silenced(b *statetest.Builder, process func(now time.Time) state.UnresponsiveProcess, slots ...int) *statetest.Builder {
	now := b.Build().Now
	for _, slot := range slots {
		b.Unreachable(slot).Member(slot, func(m *state.Member) {
			m.Pod.Ready, m.Pod.ContainerID, m.Process = false, "containerd://abc", process(now)
		})
	}
	return b
}

func hungFor(d time.Duration) func(time.Time) state.UnresponsiveProcess {
	return func(now time.Time) state.UnresponsiveProcess {
		return state.UnresponsiveProcess{HungSince: now.Add(-d)}
	}
}

func alive(busy string) func(time.Time) state.UnresponsiveProcess {
	return func(time.Time) state.UnresponsiveProcess { return state.UnresponsiveProcess{Busy: busy} }
}

func TestDeadline_NoProgress_RequiresAction(t *testing.T) {
	held := func(m *state.Member) { m.Pod.Forced, m.Pod.Finalizers = true, []string{"example.com/hold"} }
	warned := func(m *state.Member) { m.Pod.LastWarning = "Unhealthy: Readiness probe failed" }
	pause := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	defragmenting := func() *statetest.Builder { return silenced(statetest.Formed(3), alive("defragmenting"), 1) }
	for name, row := range map[string]struct {
		cluster  *statetest.Builder
		idle     time.Duration
		says, do string
	}{
		"at rest":             {statetest.Formed(3), time.Hour, "", ""},
		"paused and healthy":  {statetest.Formed(3).Spec(pause), time.Hour, "", ""},
		"paused with a crash": {statetest.Formed(3).Spec(pause).Crash(1), time.Hour, "demo-1", "kubectl quorate resume demo"},
		"before the deadline": {silenced(statetest.Formed(3), alive(""), 1), 4 * time.Minute, "", ""},
		"a silent member": {
			silenced(statetest.Formed(3), alive(""), 1).Member(1, warned), 5 * time.Minute,
			"node-1 | Unhealthy: Readiness probe failed", "replace-member=",
		},
		"the only member":           {silenced(statetest.Formed(1), alive(""), 0).NotServing(), time.Hour, "demo-0", "delete pod demo-0"},
		"the only ephemeral member": {silenced(statetest.Ephemeral(1), alive(""), 0).NotServing(), time.Hour, "demo-0", "crictl stop abc"},
		"a finalizer":               {statetest.Formed(3).Terminate(2).Member(2, held), time.Hour, "example.com/hold", "patch pod demo-2"},
		"slow work":                 {defragmenting(), 14 * time.Minute, "", ""},
		"slow work that never ends": {defragmenting(), 15 * time.Minute, "demo-1 | defragmenting", ""},
		"a step that never works":   {statetest.Formed(3).NoPod(1), time.Hour, "start demo-1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := row.cluster.Build()
			c.Progressed = c.Now.Add(-row.idle)
			problems := plan.Next(c).Problems.Warnings()
			var found reasons.Problem
			for _, problem := range problems {
				if problem.Cause == reasons.NoProgress {
					found = problem
				}
			}
			if (found.Cause == nil) != (row.says == "") || !containsInOrder(found.Message, strings.Split(row.says, " | ")) ||
				!strings.Contains(found.Action.String(), row.do) {
				t.Errorf("says %q and advises %q, want %q and %q", found.Message, found.Action, row.says, row.do)
			}
			checkWording(t, problems)
		})
	}
}

func TestDeadline_NoProgress_PostponedByCauseInGracePeriod(t *testing.T) {
	for cause, postpones := range map[*reasons.Cause]bool{reasons.Unschedulable: true, reasons.MemberSlow: false} {
		c := silenced(statetest.Formed(3), alive(""), 1).Build()
		c.Progressed = c.Now.Add(-reasons.NoProgressAfter)
		c.Object.Status.Waits = []v1alpha1.Wait{{Reason: cause.Reason}}
		reported := slices.ContainsFunc(plan.Next(c).Problems.Warnings(), func(p reasons.Problem) bool {
			return p.Cause == reasons.NoProgress
		})
		if reported == postpones {
			t.Errorf("next to %s, NoProgress is reported: %t", cause.Reason, reported)
		}
	}
}
