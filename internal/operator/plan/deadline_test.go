package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// silenced makes members run without answering the kubelet or the operator.
func silenced(b *statetest.Builder, process func(now time.Time) state.Process, slots ...int) *statetest.Builder {
	now := b.Build().Now
	for _, slot := range slots {
		b.Unreachable(slot).Member(slot, func(m *state.Member) {
			m.Pod.Ready, m.Pod.ContainerID, m.Process = false, "containerd://abc", process(now)
		})
	}
	return b
}

func hungFor(d time.Duration) func(time.Time) state.Process {
	return func(now time.Time) state.Process { return state.Process{HungSince: now.Add(-d)} }
}

func alive(busy string) func(time.Time) state.Process {
	return func(time.Time) state.Process { return state.Process{Busy: busy} }
}

// The operator restarts a hung member only where the kubelet does not.
func TestHungMember_Restart(t *testing.T) {
	probed := func(m *state.Member) { m.Pod.HasLivenessProbe = true }
	heardByLeader := func(m *state.Member) { m.Peer = state.PeerActive }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		deleted bool
	}{
		"with a quorum":                 {silenced(statetest.Formed(3), hungFor(time.Minute), 1), true},
		"without a quorum":              {silenced(statetest.Formed(3), hungFor(time.Minute), 1, 2).NotServing(), true},
		"not before the timeout":        {silenced(statetest.Formed(3), hungFor(59*time.Second), 1), false},
		"not with a probe":              {silenced(statetest.Formed(3), hungFor(time.Hour), 1).Member(1, probed), false},
		"not while it votes":            {silenced(statetest.Formed(3), hungFor(time.Hour), 1).Member(1, heardByLeader), false},
		"not while it is alive":         {silenced(statetest.Formed(3), alive(""), 1), false},
		"not if the Pod holds the data": {silenced(statetest.Ephemeral(3), hungFor(time.Hour), 1), false},
	} {
		step, deletes := plan.Next(row.cluster.Build()).Step.(steps.DeletePod)
		if deletes != row.deleted || deletes && step.Name != memberAt(1) {
			t.Errorf("%s: deletes %q, want a deletion: %t", name, step.Name, row.deleted)
		}
	}
}

func TestNoProgress_RequiresAction(t *testing.T) {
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
		"a step that never works":   {statetest.Formed(3).NoPod(1), time.Hour, "slot 1", ""},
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

func TestNoProgress_PostponedByCauseInGracePeriod(t *testing.T) {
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

func TestLearner_NoSnapshotReplacedOnRequest(t *testing.T) {
	waiting := func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }
	c := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), alive(""), 2).Member(2, waiting).Build()
	c.Progressed = c.Now.Add(-reasons.NoProgressAfter)
	problems := plan.Next(c).Problems.Warnings()
	if len(problems) != 1 || !strings.HasSuffix(problems[0].Action.String(), "replace-member="+metadata.FormatID(c.Learner().ID)) {
		t.Fatalf("got %+v, want the advice to replace the learner", problems)
	}
	c.Object.Annotations = map[string]string{v1alpha1.AnnotationReplaceMember: metadata.FormatID(c.Learner().ID)}
	if step := plan.Next(c).Step; step == nil || !strings.Contains(step.String(), "remove") {
		t.Errorf("after the request the step is %v, want the learner's removal", step)
	}
}

func TestLearner_HangingSnapshotIsNotAwaited(t *testing.T) {
	empty := func(ago time.Duration) func(time.Time) state.Process {
		return func(now time.Time) state.Process { return state.Process{EmptySince: now.Add(-ago)} }
	}
	for name, row := range map[string]struct {
		process func(time.Time) state.Process
		sending time.Duration
		starved bool
	}{
		"nothing of one snapshot has arrived": {empty(10 * time.Second), 10 * time.Second, true},
		"the attempts fail on a stale name":   {empty(time.Minute), 2 * time.Second, false},
		"the learner was busy until now":      {empty(time.Second), time.Minute, false},
		"a long transfer":                     {alive("receiving a snapshot"), time.Hour, false},
	} {
		b := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), row.process, 2)
		c := b.Member(2, func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }).Build()
		c.Members[2].SnapshotSince = c.Now.Add(-row.sending)
		if _, counted := ensureLike(plan.Next(c), steps.RecordLearners{}).(steps.RecordLearners); counted != row.starved {
			t.Errorf("%s: the attempt counts as failed: %t", name, counted)
		}
	}
}

func TestLearner_NoSnapshotAddedAgain(t *testing.T) {
	for name, row := range map[string]struct {
		process func(time.Time) state.Process
		removed bool
		failed  int
	}{
		"three attempts have failed": {func(now time.Time) state.Process { return state.Process{EmptySince: now.Add(-time.Hour)} }, false, 3},
		"empty for long":             {func(now time.Time) state.Process { return state.Process{EmptySince: now.Add(-75 * time.Second)} }, true, 2},
		"DNS may be stale":           {func(now time.Time) state.Process { return state.Process{EmptySince: now.Add(-time.Minute)} }, false, 0},
		"a long transfer":            {alive("receiving a snapshot"), false, 0},
	} {
		b := silenced(statetest.Formed(2).Replicas(3).Learner(2).Launch(2).Run(2), row.process, 2)
		c := b.Member(2, func(m *state.Member) { m.Started, m.Peer = true, state.PeerActive }).Build()
		c.Latch.Learners = state.Backoff{At: c.Now.Add(-time.Hour), Count: row.failed, Target: "former"}
		d := plan.Next(c)
		if d.Step != nil {
			t.Errorf("%s: %q comes before the record of the attempt", name, d.Step)
		}
		if record, is := ensureLike(d, steps.RecordLearners{}).(steps.RecordLearners); is {
			c.Latch.Learners = record.Backoff
		}
		if step, removes := plan.Next(c).Step.(steps.RemoveMember); removes != row.removed || removes && step.Name != memberAt(2) {
			t.Errorf("%s: removes %q, want a removal: %t", name, step.Name, row.removed)
		}
	}
}
