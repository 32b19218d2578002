package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestLearner_AwaitsDNSOnlyForASnapshot(t *testing.T) {
	for _, row := range []struct {
		version string
		entries uint64
		aliases int
	}{{"3.6.18", 4000, 1}, {"3.6.18", 6000, 0}, {"3.5.37", 6000, 1}, {"3.5.37", 11000, 0}} {
		c := statetest.Formed(3).Replicas(5).Learner(3).Build()
		for i := range 3 {
			m := &c.Members[i]
			m.Probe.Version, m.Probe.Committed, m.Probe.Applied = row.version, row.entries, row.entries
			m.Pod.Args = append(m.Pod.Args, "--snapshot-count=10000")
		}
		l := plan.Next(c).Step.(steps.StartMembers).Members[0]
		if got := member.Pod(c.Object, l.Incarnation, l.Start).Spec.HostAliases; len(got) != row.aliases {
			t.Errorf("%+v: the host aliases are %v", row, got)
		}
	}
}
