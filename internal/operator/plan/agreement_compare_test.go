package plan_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// woken is a cluster whose members all await the comparison. A hash of 0 is not known.
func woken(hashes ...uint32) *statetest.Builder {
	b := statetest.Formed(len(hashes))
	for slot, value := range hashes {
		b.Member(slot, func(m *state.Member) {
			m.Pod.AwaitsComparison = true
			if value != 0 {
				m.Hash = &state.Hash{Value: value, Revision: 7}
			}
		})
	}
	return b
}

func TestAgreement_CompareData_AfterAStartWithoutTheCheck(t *testing.T) {
	for name, row := range map[string]struct {
		cluster  *statetest.Builder
		step     steps.Step
		recorded int
	}{
		"the hashes are not known yet":       {cluster: woken(0, 0, 0)},
		"equal data is recorded":             {cluster: woken(1, 1, 1), recorded: 3},
		"but not for a member that is down":  {cluster: woken(1, 1, 0).Crash(2), recorded: 2},
		"a majority names the other one":     {cluster: woken(1, 2, 1), step: steps.RaiseCorrupt{Member: woken(1, 2, 1).ID(1)}},
		"without a majority no one is named": {cluster: woken(1, 2, 0).Crash(2), step: steps.RaiseCorrupt{}},
		"nor if several differ":              {cluster: woken(1, 1, 1, 2, 3), step: steps.RaiseCorrupt{}},
		"a single member has no peer":        {cluster: woken(0)},
		"large data is not hashed": {recorded: 3, cluster: woken(0, 0, 0).Member(1, func(m *state.Member) {
			m.Probe.DBSizeInUse, m.Probe.DBSize = 9<<20, 9<<20
		})},
		"an alarm ends the comparison": {recorded: 3, cluster: woken(0, 0, 0).With(func(c *state.Cluster) {
			c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT"}}
		})},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.Build())
			recorded := slices.DeleteFunc(d.Ensures, func(s steps.Step) bool { _, is := s.(steps.RecordCompared); return !is })
			if !reflect.DeepEqual(d.Step, row.step) || len(recorded) != row.recorded {
				t.Errorf("got the step %#v and %v, want %#v and %d records", d.Step, recorded, row.step, row.recorded)
			}
		})
	}
}

func TestAgreement_InitialCheck_TurnedOffAbove8MiB(t *testing.T) {
	checking := func(inUse string) *statetest.Builder {
		b := statetest.Formed(3).Database("20Mi", inUse, 0, 2)
		return b.Member(1, func(m *state.Member) { m.Pod.CheckEnabled = true })
	}
	refused := func(m *state.Member) { m.Pod.LastExit = &state.Exit{Code: 1, Message: state.DiffersFromPeers} }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		off     bool
	}{
		"8 MiB keep the check":                    {cluster: checking("8Mi")},
		"one more byte does not":                  {cluster: checking("8388609"), off: true},
		"nor in a member that is down":            {cluster: checking("9Mi").Crash(1), off: true},
		"a member that it has refused keeps it":   {cluster: checking("9Mi").Crash(1).Member(1, refused)},
		"but not once that member serves again":   {cluster: checking("9Mi").Member(1, refused), off: true},
		"a Pod without the check is not modified": {cluster: statetest.Formed(3).Database("20Mi", "9Mi", 0, 1, 2)},
	} {
		t.Run(name, func(t *testing.T) {
			c := row.cluster.Build()
			var want []steps.Step
			if m := c.Members[1]; row.off {
				want = append(want, steps.RecordCompared{Member: m.Name, PodUID: m.Pod.UID, Container: m.Pod.ContainerID, TooLarge: true})
			}
			got := slices.DeleteFunc(plan.Next(c).Ensures, func(s steps.Step) bool { _, is := s.(steps.RecordCompared); return !is })
			if !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestAgreement_CompareData_RevisionsDifferAtTheSameIndex(t *testing.T) {
	for name, row := range map[string]struct {
		revisions, hashedAt [3]int64
		step                steps.Step
	}{
		"equal hashes of older data prove nothing": {[3]int64{9, 7, 9}, [3]int64{7, 7, 7}, nil},
		"a member that lacks writes is named":      {[3]int64{9, 7, 9}, [3]int64{9, 7, 9}, steps.RaiseCorrupt{Member: woken(1, 1, 1).ID(1)}},
		"the only one that has them is not":        {[3]int64{7, 9, 7}, [3]int64{7, 9, 7}, steps.RaiseCorrupt{}},
	} {
		t.Run(name, func(t *testing.T) {
			b := woken(1, 1, 1)
			for slot, revision := range row.revisions {
				b.Member(slot, func(m *state.Member) {
					m.Probe.Revision, m.Probe.Applied, m.Probe.Committed, m.Hash.Revision = revision, 100, 100, row.hashedAt[slot]
				})
			}
			d := plan.Next(b.Build())
			recorded := slices.ContainsFunc(d.Ensures, func(s steps.Step) bool { _, is := s.(steps.RecordCompared); return is })
			if !reflect.DeepEqual(d.Step, row.step) || recorded {
				t.Errorf("got the step %#v and %v, want %#v and no record", d.Step, d.Ensures, row.step)
			}
		})
	}
}

func TestAgreement_CompareData_FailureIsReported(t *testing.T) {
	scenarios{"a member cannot hash its data": {
		cluster: woken(0, 0, 0).With(func(c *state.Cluster) { c.Etcd.ComparisonErr = "input/output error" }),
		pending: []string{"AsSpecified: input/output error"},
	}}.run(t)
}

func TestAgreement_CompareData_ReadyEndsBeforeTheHashesAreKnown(t *testing.T) {
	due := func(suspected bool) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { c.Etcd.ComparisonDue, c.Etcd.DifferenceSuspected = true, suspected })
	}
	scenarios{
		"a revision differs":      {cluster: due(true), blocked: []string{"Alarm about CORRUPT"}},
		"but not in a daily turn": {cluster: due(false)},
	}.run(t)
}

func TestHashData_AlsoWhilePaused(t *testing.T) {
	c, task := statetest.Formed(3).Build(), state.HashTask{Key: "due"}
	c.Object.Spec.Paused, c.Etcd.HashesDue = new(true), []state.HashTask{task}
	if d := plan.Next(c); !d.Proposes(steps.HashData{Task: task}) {
		t.Errorf("the ensures are %v", d.Ensures)
	}
}
