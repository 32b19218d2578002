package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/steps"
)

// lostQuorum has lost two of three members, and the volume of the third was inspected.
func lostQuorum() *statetest.Builder { return statetest.Formed(3).Lose(1, 2).Inspect(0, 4, 120) }

func lossOf(t *testing.T, b *statetest.Builder) state.QuorumLoss {
	t.Helper()
	loss := quorumloss.Current(b.Build())
	if loss == nil {
		t.Fatal("no quorum loss is found")
	}
	return *loss
}

func inspect(b *statetest.Builder, slot int, node string) steps.InspectVolume {
	m := b.Build().MemberByID(b.ID(slot))
	return steps.InspectVolume{Volume: m.Volume.Name, VolumeUID: m.Volume.UID, Node: node}
}

func TestRecovery_QuorumLoss_NoFalsePositives(t *testing.T) {
	apart := func() *statetest.Builder {
		return statetest.Ephemeral(3).Unlisted().With(func(c *state.Cluster) {
			for i := range c.Members {
				c.Members[i].Pod.Ready, c.Members[i].Pod.NotReadySince = false, statetest.Now.Add(-time.Hour)
			}
		})
	}
	tests := map[string]*statetest.Builder{
		"all Pods are gone": statetest.Formed(3).NoPod(0, 1, 2).Lose(),
		"two volumes are gone, yet etcd serves": statetest.Formed(5).NoPod(3, 4).NoVolume(3, 4).
			With(func(c *state.Cluster) { c.OperatorImage = statetest.OperatorImage }),
		"two volumes are gone, and the operator cannot reach the third member": statetest.Formed(3).Unreachable(0).Lose(1, 2),
		"a quorum was never seen": statetest.Formed(3).Lose(1, 2).With(func(c *state.Cluster) { c.Latch.Formed = false }),
		"two PVCs are being deleted, whose Pods still run": statetest.Formed(3).Crash(0, 1, 2).Lose().
			Member(1, func(m *state.Member) { m.Volume.Terminating = true }).
			Member(2, func(m *state.Member) { m.Volume.Terminating = true }),
		"two nodes are not ready for long, and may come back": statetest.Formed(3).Crash(0, 1, 2).Lose().With(func(c *state.Cluster) {
			for _, name := range []string{"node-1", "node-2"} {
				c.Nodes[name] = state.Node{NotReadySince: statetest.Now.Add(-time.Hour), OutOfService: true}
			}
		}),
		"all run with the data in their Pods, and cannot reach each other":     apart(),
		"partitioned ephemeral members, of a cluster that was larger at first": apart().With(func(c *state.Cluster) { c.Latch.Size = 7 }),
		"partitioned ephemeral members, while more are wanted":                 apart().Replicas(7),
		"nothing was started yet":                                              statetest.Fresh().MakeEphemeral(),
		"it hibernates": statetest.Formed(3).Lose(1, 2).With(func(c *state.Cluster) {
			c.Object.Spec.Hibernated = new(true)
		}),
		"the log of the last member names it as the only voter": lostQuorum().Report(func(i *state.Inspection) {
			i.Report.Voters = i.Report.Voters[:1]
		}),
	}
	for name, b := range tests {
		t.Run(name, func(t *testing.T) {
			if loss := quorumloss.Current(b.Build()); loss != nil {
				t.Errorf("a loss is found: %+v", loss)
			}
			d := plan.Next(b.Build())
			if s := ensureLike(d, steps.InspectVolume{}); s != nil {
				t.Errorf("a volume is read: %v", s)
			}
			if reported := everythingTold(d); strings.Contains(reported, "delete the Pod") {
				t.Errorf("the advice is to delete data: %s", reported)
			}
		})
	}
}

// The last of several members is not mistaken for the whole cluster.
func TestRecovery_QuorumLoss_LastEphemeralMember(t *testing.T) {
	c := statetest.Ephemeral(1).Replicas(3).Unlisted().With(func(c *state.Cluster) {
		p := c.Members[0].Pod
		p.Ready, p.NotReadySince, p.RunningFor = false, statetest.Now.Add(-time.Hour), time.Hour
		c.Latch.LogSince = "" // the latch was lost, and recreated from what was left
	}).Build()
	if reported := everythingTold(plan.Next(c)); !strings.Contains(reported, "etcdctl snapshot save") {
		t.Errorf("there is no advice to save a snapshot: %s", reported)
	}
}

func TestRecovery_QuorumLoss_InspectsVolumesFirst(t *testing.T) {
	lost := func() *statetest.Builder { return statetest.Formed(3).Lose(1, 2) }
	onNode := func(m *state.Member) { m.Pod.Node = "node-0" }
	leaderless := func(since time.Duration) *statetest.Builder {
		return statetest.Formed(1).Replicas(3).Lose().Member(0, onNode).Member(0, func(m *state.Member) {
			m.Pod.Ready, m.Pod.NotReadySince = false, statetest.Now.Add(-since)
		})
	}
	scenarios{
		"on the node of the member's Pod": {
			cluster: lost().Member(0, onNode), ensures: []steps.Step{inspect(lost().Member(0, onNode), 0, "node-0")},
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"not before a started member could have served": {
			cluster: lost().Member(0, func(m *state.Member) { m.Pod.RunningFor = 10 * time.Second }),
			absent:  []steps.Step{steps.InspectVolume{}}, wake: 20 * time.Second,
			blocked: []string{"QuorumLost: demo-0", "QuorumLost", "StartingMember: demo-0"},
		},
		"not before a new Pod could have started": {
			cluster: lost().Member(0, func(m *state.Member) {
				m.Pod.Running, m.Pod.LastExit, m.Pod.Created = false, nil, statetest.Now.Add(-10*time.Second)
			}),
			absent: []steps.Step{steps.InspectVolume{}}, wake: 20 * time.Second,
			blocked: []string{"QuorumLost: demo-0", "QuorumLost", "StartingMember: demo-0"},
		},
		"not before the member was started": {
			cluster: statetest.Formed(3).NoPod(0).Lose(1, 2), absent: []steps.Step{steps.InspectVolume{}},
			step:    start(resumed(3, 0)),
			blocked: []string{"QuorumLost: demo-0", "QuorumLost"},
		},
		"a pending inspection is waited for": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Report, i.Ended, i.Waiting = nil, time.Time{}, "unschedulable" }),
			absent:  []steps.Step{steps.InspectVolume{}, steps.DeleteHelper{}},
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"also if a recreated latch knows only one member, which finds no leader": {
			cluster: leaderless(time.Hour), ensures: []steps.Step{inspect(leaderless(time.Hour), 0, "node-0")},
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"not while that member may just be in an election": {
			cluster: leaderless(time.Minute), absent: []steps.Step{steps.InspectVolume{}}, wake: 4 * time.Minute,
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"not without the operator's image": {
			cluster: lost().With(func(c *state.Cluster) { c.OperatorImage = "" }), absent: []steps.Step{steps.InspectVolume{}},
			blocked: []string{"QuorumLost with action: --image", "QuorumLost", "StartingMember: demo-0"},
		},
		"a report about another member's data is ignored": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Report.MemberID = 7 }),
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"nothing is proposed if the only remaining data is unreadable": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Report = &podresult.DataReport{Problem: "crc mismatch"} }),
			blocked: []string{
				"QuorumLost with action: demo-0 | crc mismatch", "QuorumLost",
				"StartingMember: demo-0",
			},
		},
		"not for ephemeral members, whose data is in their Pods": {
			cluster: statetest.Ephemeral(3).Lose(1, 2),
			blocked: []string{
				"QuorumLost with action: demo-0 | etcdctl snapshot save", "QuorumLost", "StartingMember: demo-0",
			},
		},
		"ephemeral members whose Pods have terminated have no data": {
			cluster: statetest.Ephemeral(3).Lose(1, 2).Finish(0),
			blocked: []string{"QuorumLost: demo-0, demo-1, demo-2", "QuorumLost", "StartingMember: demo-0"},
		},
	}.run(t)
}

func TestRecovery_Inspection_DeletedWhenUseless(t *testing.T) {
	i := lostQuorum().Build().Inspections[0]
	deleted := []steps.Step{steps.DeleteHelper{Name: i.Pod, UID: i.UID}}
	scenarios{
		"when its image was corrected": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Report, i.Spec = nil, "other" }),
			ensures: deleted, blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"when it is orphaned: nothing else would delete it or free its volume": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Report, i.Orphaned = nil, true }),
			ensures: deleted, blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"when the member was started since": {
			cluster: lostQuorum().Report(func(i *state.Inspection) { i.Ended = statetest.Now.Add(-2 * time.Hour) }),
			ensures: deleted, blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"when etcd serves": {cluster: statetest.Formed(3).Inspect(0, 1, 9), ensures: deleted},
	}.run(t)
}

func TestRecovery_QuorumLoss_Consent(t *testing.T) {
	loss := lossOf(t, lostQuorum())
	begin := steps.BeginRecovery{Loss: loss, Confirmed: []string{"demo-1", "demo-2"}, Size: 1, Version: statetest.Version}
	all := lossOf(t, statetest.Formed(3).Lose(0, 1, 2))
	names := []string{"demo-0", "demo-1", "demo-2"}
	scenarios{
		"without it nothing is done": {
			cluster: lostQuorum(),
			blocked: []string{
				"QuorumLost: quorumLossID | " + loss.ID + " | spec.recovery.confirmMissing", "QuorumLost",
				"StartingMember: demo-0",
			},
		},
		"to another loss does not count": {
			cluster: lostQuorum().Consent("0123456789abcdef", "demo-1", "demo-2"),
			blocked: []string{
				"QuorumLost: demo-1, demo-2 | spec.recovery.quorumLossID", "QuorumLost", "StartingMember: demo-0",
			},
		},
		"to the same loss with other evidence does not count": {
			cluster: statetest.Formed(3).Lose(1, 2).Inspect(0, 4, 121).Consent(loss.ID, "demo-1", "demo-2"),
			blocked: []string{
				"QuorumLost: demo-1, demo-2 | spec.recovery.quorumLossID", "QuorumLost", "StartingMember: demo-0",
			},
		},
		"has to name the members that may still run somewhere": {
			cluster: lostQuorum().Consent(loss.ID, "demo-1"),
			blocked: []string{
				"QuorumLost: spec.recovery.confirmMissing | demo-2", "QuorumLost", "StartingMember: demo-0",
			},
		},
		"begins the recovery": {
			cluster: lostQuorum().Consent(loss.ID, "demo-2", "demo-1"), step: begin,
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"does not give up a survivor that it names": {
			cluster: lostQuorum().Consent(loss.ID, "demo-0", "demo-2", "demo-1"), step: begin,
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"acts only once": {
			cluster: lostQuorum().Consent(loss.ID, "demo-1", "demo-2").Recover(loss).
				Reseed(func(r *state.Reseed) { r.From = "another" }),
			blocked: []string{"QuorumLost", "QuorumLost", "StartingMember: demo-0"},
		},
		"to start empty when nothing is left": {
			cluster: statetest.Formed(3).Lose(0, 1, 2).Consent(all.ID, names...),
			step:    steps.BeginRecovery{Loss: all, Confirmed: names, Size: 3, Version: statetest.Version},
			blocked: []string{"QuorumLost"},
		},
	}.run(t)
}

func TestRecovery_QuorumLoss_VolumesWithoutNode(t *testing.T) {
	waiting := func(since time.Duration, slots ...int) *statetest.Builder {
		b := statetest.Formed(3).Crash(0, 1, 2).Lose()
		for _, slot := range slots {
			b.Member(slot, func(m *state.Member) {
				m.Pod.Node, m.Pod.Created = "", statetest.Now.Add(-since)
				m.Volume.PV = &state.PV{Searched: true}
			})
		}
		return b
	}
	if s := ensureLike(plan.Next(waiting(time.Minute, 1, 2).Build()), steps.InspectVolume{}); s != nil {
		t.Errorf("a node is given no time to come: %v", s)
	}
	loss := lossOf(t, waiting(time.Hour, 1, 2).Inspect(0, 4, 120))
	if len(loss.Missing) != 2 || !loss.Missing[0].NoNode || loss.Missing[0].Volume == "" {
		t.Errorf("the loss is %+v, want two members missing whose volumes have no node", loss)
	}
	if loss := lossOf(t, waiting(time.Hour, 0, 1, 2)); loss.Source != "" {
		t.Errorf("the loss %+v proposes a source although all volumes exist, and none was read", loss)
	}
	recovering := func() *statetest.Builder { return waiting(time.Hour, 1, 2).Inspect(0, 4, 120).Recover(loss) }
	scenarios{
		"one that has a node again stops a recovery": {
			cluster: recovering().Member(1, func(m *state.Member) { m.Volume.PV.Hosts = []string{"node-9"} }),
			blocked: []string{"QuorumLost with action"},
		},
		"one that was deleted since does not": {
			cluster: recovering().NoVolume(1),
			step:    steps.DeletePod{Name: "demo-0", UID: podUID(0), Why: "the cluster is being recovered, and its volumes are kept"},
			blocked: []string{"Recovering: demo-0"},
		},
	}.run(t)
}

func TestRecovery_QuorumLoss_Evidence(t *testing.T) {
	five := statetest.Formed(5).Lose(2, 3, 4).Inspect(0, 4, 120).Inspect(1, 5, 90)
	if loss := lossOf(t, five); loss.Chosen != five.ID(1) || len(loss.Survivors) != 2 || len(loss.Missing) != 3 {
		t.Errorf("with two survivors the loss is %+v, want demo-1 chosen: a later term beats a longer log", loss)
	}
	gone := func() *statetest.Builder {
		return statetest.Formed(3).NoPod(1, 2).Lose().Inspect(0, 4, 120).
			Member(1, func(m *state.Member) { m.Volume.Terminating, m.Volume.Node = true, "node-1" }).
			Member(2, func(m *state.Member) { m.Volume.PVGone, m.Volume.Node = true, "node-2" })
	}
	tests := map[string]struct {
		nodes  map[string]state.Node
		fenced []bool
	}{
		"deleted nodes are fenced":                    {map[string]state.Node{}, []bool{true, true}},
		"existing nodes are not fenced":               {map[string]state.Node{"node-1": {}, "node-2": {Ready: true}}, []bool{false, false}},
		"a node out of service is fenced":             {map[string]state.Node{"node-1": {OutOfService: true}, "node-2": {}}, []bool{true, false}},
		"nothing is fenced when nodes cannot be read": {nil, []bool{false, false}},
		"one deleted node and one existing node":      {map[string]state.Node{"node-1": {}}, []bool{false, true}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			loss := lossOf(t, gone().With(func(c *state.Cluster) { c.Nodes = test.nodes }))
			for i, want := range test.fenced {
				if m := loss.Missing[i]; m.NodeDown != want {
					t.Errorf("%s on %s is fenced: %t, want %t", m.Name, m.Node, m.NodeDown, want)
				}
			}
		})
	}
	unreadable := statetest.Formed(5).Lose(2, 3, 4).Inspect(0, 4, 120).Inspect(1, 5, 90).
		Report(func(i *state.Inspection) { i.Report = &podresult.DataReport{Problem: "crc mismatch"} })
	loss := lossOf(t, unreadable)
	if loss.Chosen != unreadable.ID(0) || len(loss.Missing) != 4 || loss.Missing[0].NodeDown ||
		loss.Missing[0].Why != "its data cannot be read: crc mismatch" {
		t.Errorf("the loss is %+v, want the member whose data cannot be read among the missing, to be confirmed", loss)
	}
	if loss.ID != records.LossID(loss) || loss.ID == lossOf(t, five).ID {
		t.Errorf("the ID %s does not depend on the evidence", loss.ID)
	}
}
