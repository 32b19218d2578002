package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRepair_ReplaceMember_Request(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3) }
	id := metadata.FormatID(three().ID(1))
	ask := func(b *statetest.Builder, value string) *statetest.Builder {
		return b.With(annotated(v1alpha1.AnnotationReplaceMember, value))
	}
	const why = "its replacement was requested"
	down := func(b *statetest.Builder, since time.Duration) *statetest.Builder {
		return b.Crash(1).Member(1, func(m *state.Member) { m.Pod.NotReadySince = ago(since) })
	}
	ids := metadata.FormatID(three().ID(0)) + " (demo-0), " + id + " (demo-1)"
	scenarios{
		"a lost member is replaced with manual repair": {
			cluster: ask(three().NoPod(1).NoVolume(1), id).Spec(manual), step: gone(three(), 1, "its PVC was deleted"),
			blocked: []string{"ReplacingMember of demo-1"},
		},
		"a member that is unready for a minute is replaced, whatever the reason": {
			cluster: ask(down(three(), time.Minute).PDB(3).Retire(1), id), step: gone(three(), 1, why),
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"a leader that outlived its Pod is replaced without a leadership transfer": {
			cluster: ask(down(three().Leader(1), time.Minute).PDB(3).Retire(1), id), step: gone(three(), 1, why),
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"a member that may just be restarting is waited for": {
			cluster: ask(down(three(), 20*time.Second), id), wake: 40 * time.Second,
			blocked: []string{"MemberUnhealthy about demo-1: CrashLoopBackOff", "StartingMember: demo-1"},
		},
		"a Pod that never was ready gets a minute from its creation": {
			cluster: ask(three().Crash(1).Member(1, func(m *state.Member) { m.Pod.Created = ago(59 * time.Second) }), id),
			wake:    time.Second, blocked: []string{"MemberUnhealthy about demo-1: CrashLoopBackOff", "StartingMember: demo-1"},
		},
		"a member that is loading its data is waited for, however long": {
			cluster: ask(loads(down(three(), 20*time.Minute), 1), id),
			blocked: []string{"MovingMember of demo-1", "StartingMember: demo-1"},
		},
		"a missing Pod is recreated first": {
			cluster: ask(three().NoPod(1), id), step: start(resumed(3, 1)),
			blocked: []string{"MovingMember of demo-1"},
		},
		"a member that can never start again is replaced": {
			cluster: ask(three().NoPod(1).Retire(1).Member(1, func(m *state.Member) { m.Volume.Retired = true }), id),
			step:    gone(three(), 1, why), blocked: []string{"ReplacingMember of demo-1"},
		},
		"a member that is already lost is replaced at once": {
			cluster: ask(three().Wipe(1).PDB(3).Retire(1), id), step: gone(three(), 1, "its data was wiped and it refuses to start empty"),
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"a member that crashes on its data is replaced even during a retry, and its volume is kept": {
			cluster: ask(down(three(), time.Minute).Member(1, func(m *state.Member) {
				m.Pod.Restarts, m.Pod.Running = 3, true
				m.Pod.LastExit = &state.Exit{Code: 2, Message: "panic: freepages: failed to get all reachable pages"}
			}).PDB(3), id),
			step:    steps.Retire{Name: memberAt(1), Volume: volume(three(), 1), Evidence: true},
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"a healthy member gets its successor first": {
			cluster: ask(three(), id), step: addLearner(3),
			blocked: []string{"MovingMember of demo-1"},
		},
		"the only member is replaced if it is healthy": {
			cluster: ask(statetest.Formed(1).Replicas(1), metadata.FormatID(statetest.Formed(1).ID(0))), step: addLearner(1),
			blocked: []string{"MovingMember of demo-0"},
		},
		"a member that only the operator cannot reach is waited for": {
			cluster: ask(three().Unreachable(1), id),
			blocked: []string{"MovingMember of demo-1: context deadline exceeded", "StartingMember: demo-1"},
		},
		"a member that serves but is unhealthy is waited for, which is reported": {
			cluster: ask(three().Member(1, func(m *state.Member) { m.Probe.Leader = 0 }), id),
			blocked: []string{"MovingMember of demo-1: 1m0s", "StartingMember: demo-1"},
		},
		"a name is refused, because it would match every successor too": {
			cluster: ask(three(), "demo-1"),
			blocked: []string{`InvalidSpec with action: quorate.dev/replace-member | "demo-1" | ` + ids},
		},
		"a completed request is reported": {
			cluster: ask(three(), "abc"), wake: never,
			pending: []string{"AsSpecified: quorate.dev/replace-member"},
		},
	}.run(t)
}
