package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestLearner_AwaitsDNSOnlyForASnapshot(t *testing.T) {
	for entries, aliases := range map[uint64]int{4000: 1, 6000: 0} {
		c := statetest.Formed(3).Replicas(5).Learner(3).Build()
		for i := range 3 {
			c.Members[i].Probe.Committed, c.Members[i].Probe.Applied = entries, entries
		}
		l := plan.Next(c).Step.(steps.StartMembers).Members[0]
		if got := member.Pod(c.Object, l.Incarnation, l.Start).Spec.HostAliases; len(got) != aliases {
			t.Errorf("with %d entries, the host aliases are %v", entries, got)
		}
	}
}
