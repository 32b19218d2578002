package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRecovery_QuorumLoss_LearnerDoesNotHideIt(t *testing.T) {
	// The voters of the newest log are demo-0 and demo-1; or four, of which two are lost.
	tests := map[string]struct {
		cluster *statetest.Builder
		voters  int
	}{
		"one of two voters is lost beside a learner":   {statetest.Formed(3).Lose(1).Inspect(0, 4, 120).Inspect(2, 4, 120), 2},
		"two of four voters are lost beside a learner": {statetest.Formed(5).Lose(2, 3).Inspect(0, 4, 120).Inspect(1, 4, 120).Inspect(4, 4, 120), 4},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := test.cluster.Build()
			for i := range c.Inspections {
				c.Inspections[i].Report.Voters = c.Inspections[i].Report.Voters[:test.voters]
			}
			if loss := quorumloss.Current(c); loss == nil {
				t.Error("no loss is found")
			}
		})
	}
}

func TestRecovery_QuorumLoss_VotersComeFromLogs(t *testing.T) {
	one := func() *statetest.Builder {
		return statetest.Formed(3).Crash(0).Lose(1).With(func(c *state.Cluster) {
			// A replacement request does not make a member lost while its volume exists.
			c.Object.Annotations = map[string]string{v1alpha1.AnnotationReplaceMember: metadata.FormatID(c.Members[1].ID)}
		})
	}
	if s := ensureLike(plan.Next(one().Build()), steps.InspectVolume{}); s == nil {
		t.Error("with one volume of three gone, the others are not read")
	}
	if loss := quorumloss.Current(one().Inspect(0, 4, 120).Inspect(2, 4, 120).Build()); loss != nil {
		t.Errorf("with one voter of three gone a loss is found: %+v", loss)
	}
}

func TestRecovery_QuorumLoss_EphemeralVotersComeFromPods(t *testing.T) {
	two := func() *statetest.Builder { return statetest.Ephemeral(3).Lose(1) }
	scenarios{
		"two of three voters are left": {cluster: two(), blocked: []string{"QuorumLost", "StartingMember: demo-0"}},
		"one of two voters is left, and a learner": {
			cluster: two().Member(2, func(m *state.Member) { m.Pod.Voter = false }), blocked: []string{
				"QuorumLost with action: demo-0", "QuorumLost with action: demo-2", "QuorumLost",
				"StartingMember: demo-0",
			},
		},
	}.run(t)
}

func TestRecovery_QuorumLoss_PrefersVoterAmongEqualLogs(t *testing.T) {
	b := statetest.Formed(3).Lose(2).Inspect(0, 4, 120).Inspect(1, 4, 120)
	c := b.Build()
	for i := range c.Inspections {
		c.Inspections[i].Report.Voters = c.Inspections[i].Report.Voters[1:]
	}
	if loss := quorumloss.Current(c); loss == nil || loss.Chosen != b.ID(1) {
		t.Errorf("the loss is %+v, want the voter demo-1 chosen and not the learner demo-0", loss)
	}
}

func TestRecovery_QuorumLoss_MissingMemberName(t *testing.T) {
	b := statetest.Formed(3).Lose(1, 2).Inspect(0, 4, 120)
	gone := uint64(0xabc) // a former member of slot 0, which the newest log still lists
	c := b.Report(func(i *state.Inspection) {
		i.Report.Voters = append(i.Report.Voters, gone)
		i.Report.Names = map[uint64]string{gone: "demo-0"}
	}).Build()
	for _, m := range quorumloss.Current(c).Missing {
		if m.MemberID == gone && m.Name != metadata.FormatID(gone) {
			t.Errorf("the former member is named %s, so giving it up would also give up the survivor", m.Name)
		}
	}
}

func TestRecovery_QuorumLoss_PodOutlivesPVC(t *testing.T) {
	// The finalizer was removed from the PVC of demo-1.
	b := func(change func(*state.Pod)) *statetest.Builder {
		return statetest.Formed(5).Lose(1, 2, 3).Inspect(0, 4, 120).Inspect(4, 4, 120).With(func(c *state.Cluster) {
			p := state.Pod{
				Name: "demo-1", UID: "u", Slot: 1, Generation: 1, MemberID: c.Latch.Launched[1], Volume: "demo-1-x", Node: "node-1",
				Running: true, RunningFor: time.Hour,
			}
			change(&p)
			c.Leftovers.Pods = append(c.Leftovers.Pods, p)
		})
	}
	scenarios{
		"the data is not lost while the Pod runs": {
			cluster: b(func(*state.Pod) {}),
			blocked: []string{"QuorumLost with action: demo-1", "QuorumLost", "StartingMember: demo-0"},
		},
	}.run(t)
	for name, change := range map[string]func(*state.Pod){
		"one that is being deleted":    func(p *state.Pod) { p.Terminating = true },
		"one that has terminated":      func(p *state.Pod) { p.Finished = true },
		"one whose node is gone":       func(p *state.Pod) { p.Node = "node-gone" },
		"one that was never started":   func(p *state.Pod) { p.Node = "" },
		"one that belongs to no voter": func(p *state.Pod) { p.MemberID = 0xabc },
	} {
		if quorumloss.Current(b(change).With(nodes("node-1")).Build()) == nil {
			t.Errorf("%s prevents the loss from being reported", name)
		}
	}
}

func TestRecovery_QuorumLoss_DamagedDataDoesNotCount(t *testing.T) {
	crash := func(m *state.Member) {
		m.Pod.Restarts, m.Pod.LastExit = 4, &state.Exit{Code: 2, Message: "panic: freepages: failed to get all reachable pages"}
	}
	tests := map[string]struct {
		cluster *statetest.Builder
		missing int
	}{
		"one of three volumes is gone, and one damaged": {
			statetest.Formed(3).Crash(0, 2).Lose(1).Inspect(0, 4, 120).Inspect(2, 4, 110).Member(0, crash), 2,
		},
		"two of three are damaged, as after a loss of power": {
			statetest.Formed(3).Crash(0, 1, 2).Unlisted().Inspect(0, 4, 120).Inspect(1, 4, 130).Inspect(2, 4, 110).
				Member(0, crash).Member(1, crash), 2,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if loss := lossOf(t, test.cluster); loss.Chosen == test.cluster.ID(2) || !loss.ChosenSurvivor().Unstartable {
				t.Errorf("the loss is %+v, want the newest data chosen, because the trial salvage could use it", loss)
			}
			loss := lossOf(t, test.cluster.With(func(c *state.Cluster) {
				for i := range len(c.Inspections) - 1 {
					c.Inspections[i].Report = &podresult.DataReport{Problem: "crc mismatch"}
				}
			}))
			if loss.Chosen != test.cluster.ID(2) || len(loss.Missing) != test.missing || loss.Missing[0].NodeDown {
				t.Errorf("the loss is %+v, want demo-2 chosen and %d missing, to be given up by name", loss, test.missing)
			}
		})
	}
	if loss := quorumloss.Current(statetest.Formed(3).Crash(0, 1, 2).Unlisted().Member(0, crash).Build()); loss != nil {
		t.Errorf("with the data of one of three damaged a loss is found: %+v", loss)
	}
	again := func(m *state.Member) { crash(m); m.Pod.Restarts = 1 }
	scenarios{
		"one that has crashed once may do better next time": {
			cluster: statetest.Formed(3).Crash(0).Lose(1).Inspect(0, 4, 120).Inspect(2, 4, 110).Member(0, again),
			blocked: []string{"QuorumLost: demo-0", "QuorumLost", "StartingMember: demo-0"},
		},
	}.run(t)
	ending := func(m *state.Member) { again(m); m.Pod.Terminating = true }
	lossOf(t, statetest.Formed(3).Crash(0).Lose(1, 2).Inspect(0, 4, 120).Member(0, ending)) // as on a node that is gone
	elects := statetest.Formed(3).Crash(0).Unlisted().Member(0, crash).With(func(c *state.Cluster) { c.OperatorImage = "image" })
	if s := ensureLike(plan.Next(elects.Build()), steps.InspectVolume{}); s != nil {
		t.Errorf("while the others are ready, and merely without a leader: %s", s)
	}
}
