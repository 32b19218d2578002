package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestAgreement_Alarms(t *testing.T) {
	alarm := func(kind string) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: kind, Member: "demo-1"}} }
	}
	scenarios{
		"NOSPACE stops a scale-up": {
			cluster: statetest.Formed(3).Replicas(5).With(alarm("NOSPACE")),
			blocked: []string{"Alarm blocking membership: demo-1", "ScalingUp: 5 | 3"},
		},
		"NOSPACE stops a scale-down, and the PDB is not raised for it": {
			cluster: statetest.Formed(3).Replicas(1).With(alarm("NOSPACE")), ensures: []steps.Step{budget(2)},
			blocked: []string{"Alarm blocking membership: demo-1", "ScalingDown: 1 | 3"},
		},
		"NOSPACE lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("NOSPACE")), step: start(resumed(3, 1)),
			blocked: []string{"Alarm blocking membership: demo-1"},
		},
		"CORRUPT keeps retired volumes": {
			cluster: statetest.Formed(3).LeftoverVolume(3, true).With(alarm("CORRUPT")),
			blocked: []string{"Alarm about CORRUPT blocking membership+cleanup: demo-1 | 0 of 3"},
		},
		"an unknown alarm is reported as unknown, and keeps retired volumes": {
			cluster: statetest.Formed(3).LeftoverVolume(3, true).With(alarm("NEW")),
			blocked: []string{"Alarm blocking membership+cleanup: demo-1"},
		},
		"an unknown alarm lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("NEW")), step: start(resumed(3, 1)),
			blocked: []string{"Alarm blocking membership+cleanup: demo-1"},
		},
		"an unknown alarm stops a scale-down": {
			cluster: statetest.Formed(3).Replicas(1).With(alarm("NEW")), ensures: []steps.Step{budget(2)},
			blocked: []string{"Alarm blocking membership+cleanup: demo-1", "ScalingDown: 1 | 3"},
		},
		"an unknown alarm stops a restart that the spec asks for": {
			cluster: statetest.Formed(3).PDB(3).With(alarm("NEW")).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.RestartedAt = new("now")
			}),
			blocked: []string{"Alarm blocking membership+cleanup: demo-1", "RollingOut of demo-2"},
		},
		"an unknown alarm lets a lost member be replaced": {
			cluster: statetest.Formed(3).PDB(3).Wipe(1).With(alarm("NEW")),
			step:    retire(statetest.Formed(3), 1), blocked: []string{
				"Alarm blocking cleanup: demo-1", "ReplacingMember of demo-1 blocking membership",
				"StartingMember: demo-1",
			},
		},
		"an unknown alarm lets a member be added in the place of a lost one": {
			cluster: statetest.Formed(2).Replicas(3).With(alarm("NEW")),
			step:    addLearner(2), blocked: []string{"Alarm blocking cleanup: demo-1"},
		},
		"CORRUPT lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("CORRUPT")), step: start(resumed(3, 1)),
			blocked: []string{"Alarm about CORRUPT blocking membership+cleanup: demo-1 | 0 of 3"},
		},
	}.run(t)
}

// A corrupt member is replaced if the hashes of the others agree.
func TestAgreement_CorruptAlarm_NamedMember(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3) }
	alarm := func(id uint64) func(*state.Cluster) {
		return func(c *state.Cluster) {
			c.Etcd.Alarms = append(c.Etcd.Alarms, state.Alarm{Type: "CORRUPT", Member: "demo-1", ID: id})
		}
	}
	hash := func(h state.Hash) func(*state.Member) { return func(m *state.Member) { m.Hash = &h } }
	right, wrong := state.Hash{Value: 1, Revision: 9}, state.Hash{Value: 2, Revision: 9}
	hashed := func(zero, two state.Hash) *statetest.Builder {
		return three().With(alarm(three().ID(1))).Member(0, hash(zero)).Member(1, hash(wrong)).Member(2, hash(two))
	}
	retire := steps.Retire{Name: memberAt(1), Volume: volume(three(), 1), Evidence: true, Diverged: true}
	const why = "its data differs from the majority's"
	without := func(b *statetest.Builder) *statetest.Builder {
		return b.With(func(c *state.Cluster) { c.Members = append(c.Members[:1], c.Members[2:]...) }).PDB(2)
	}
	scenarios{
		"it is recorded, with its volume as evidence": {
			cluster: hashed(right, right).PDB(3), step: retire,
			blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"also when its removal was recorded before for another reason": {
			cluster: hashed(right, right).PDB(3).Retire(1), step: retire,
			blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"it is removed": {
			cluster: hashed(right, right).PDB(3).Retire(1).Member(1, func(m *state.Member) { m.Volume.Evidence = true }),
			step:    gone(three(), 1, why), blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"then the alarm is disarmed, so that etcd accepts writes": {
			cluster: without(hashed(right, right)), step: steps.DisarmAlarm{Type: "CORRUPT", Member: three().ID(1)},
			blocked: []string{"Alarm about CORRUPT"},
		},
		"the user must decide if a recovery copied all data from that member": {
			cluster: without(hashed(right, right)).With(func(c *state.Cluster) {
				c.Reseeds = []*state.Reseed{{Loss: state.QuorumLoss{Chosen: three().ID(1)}, To: c.Latch.Token, Finished: true}}
			}),
			blocked: []string{"Alarm about CORRUPT", "ScalingUp: 3 | 2"},
		},
		"also while the quota is reached: nothing can be compacted before": {
			cluster: hashed(right, right).PDB(3).With(func(c *state.Cluster) {
				c.Etcd.Alarms = append([]state.Alarm{{Type: "NOSPACE", Member: "demo-2", ID: three().ID(2)}}, c.Etcd.Alarms...)
			}),
			step:    retire,
			blocked: []string{"Alarm about CORRUPT: demo-1", "Alarm about CORRUPT: demo-2", "ReplacingMember of demo-1"},
		},
		"nothing is done when the others do not agree": {
			cluster: hashed(right, state.Hash{Value: 3, Revision: 9}), blocked: []string{"Alarm about CORRUPT: 1 of 3"},
		},
		"the PDB allows no eviction until it is known whose data is right": {
			cluster: hashed(right, state.Hash{Value: 3, Revision: 9}), ensures: []steps.Step{budget(3)},
			blocked: []string{"Alarm about CORRUPT: 1 of 3"},
		},
		"nothing is done while the members are still hashing": {
			cluster: hashed(right, state.Hash{Value: 1, Revision: 8}).With(func(c *state.Cluster) { c.Etcd.Hashing = true }),
			blocked: []string{"Alarm about CORRUPT: demo-1"},
		},
		"remaining hashes are not waited for once enough agree": {
			cluster: hashed(right, right).PDB(3).With(func(c *state.Cluster) { c.Etcd.Hashing = true }), step: retire,
			blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"nothing is done when they hash different revisions": {
			cluster: hashed(right, state.Hash{Value: 1, Revision: 8}), blocked: []string{"Alarm about CORRUPT: 1 of 3"},
		},
		"nothing is done when they have compacted differently": {
			cluster: hashed(right, state.Hash{Value: 1, Revision: 9, Compacted: 4}), blocked: []string{"Alarm about CORRUPT: 1 of 3"},
		},
		"nothing is done when too many are named": {
			cluster: hashed(right, right).With(alarm(three().ID(2))),
			blocked: []string{"Alarm about CORRUPT: 1 of 3", "Alarm about CORRUPT: 1 of 3"},
		},
		"its volume is kept and reported": {
			cluster: three().LeftoverVolume(1, true).With(func(c *state.Cluster) { c.Leftovers.Volumes[0].Evidence = true }),
			pending: []string{"Alarm about CORRUPT: demo-1-00000000000000f1"},
		},
	}.run(t)
}

// etcd 3.5 never says whose data is corrupt, and later releases do not without a majority.
func TestAgreement_CorruptAlarm_UnnamedMember(t *testing.T) {
	right, wrong, third := state.Hash{Value: 1, Revision: 9}, state.Hash{Value: 2, Revision: 9}, state.Hash{Value: 3, Revision: 9}
	hashed := func(hashes ...state.Hash) *statetest.Builder {
		b := statetest.Formed(len(hashes)).With(func(c *state.Cluster) {
			c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", Member: "an unknown member"}}
		})
		for slot, h := range hashes {
			b.Member(slot, func(m *state.Member) {
				if h != (state.Hash{}) {
					m.Hash = &h
				}
				if h == right { // matching the majority's hash proves it healthy
					m.Probe.Errors = []string{"alarm:CORRUPT "}
				}
			})
		}
		return b
	}
	three := func() *statetest.Builder { return hashed(right, wrong, right).PDB(3) }
	const why = "its data differs from the majority's"
	ended := steps.DisarmAlarm{Type: "CORRUPT"}
	scenarios{
		"it is recorded, with its volume as evidence": {
			cluster: three(), step: steps.Retire{Name: memberAt(1), Volume: volume(three(), 1), Evidence: true, Diverged: true},
			blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"it is removed": {
			cluster: three().Retire(1).Member(1, func(m *state.Member) { m.Volume.Evidence = true }),
			step:    gone(three(), 1, why), blocked: []string{"Alarm about CORRUPT: demo-1", "ReplacingMember of demo-1"},
		},
		"then the alarm is disarmed, so that etcd accepts writes": {
			cluster: three().With(func(c *state.Cluster) { c.Members = append(c.Members[:1], c.Members[2:]...) }).PDB(2),
			step:    ended, blocked: []string{"Alarm about CORRUPT"},
		},
		"not before all have hashed their data": {
			cluster: hashed(right, state.Hash{}, right).With(func(c *state.Cluster) { c.Etcd.Hashing = true }),
			blocked: []string{"Alarm about CORRUPT"},
		},
		"not if they agree up to a revision, but one has a later revision": {
			cluster: hashed(right, right, right).Member(1, func(m *state.Member) { m.Probe.Revision = 10 }),
			blocked: []string{"Alarm about CORRUPT: 3 of 3"},
		},
		"a member that hashed another revision is not replaced": {
			cluster: hashed(right, state.Hash{Value: 2, Revision: 8}, right), blocked: []string{"Alarm about CORRUPT: 2 of 3"},
		},
		"a member that hashed after another compaction is not replaced": {
			cluster: hashed(right, state.Hash{Value: 2, Revision: 9, Compacted: 4}, right),
			blocked: []string{"Alarm about CORRUPT: 2 of 3"},
		},
		"no member is replaced without a majority": {
			cluster: hashed(wrong, wrong, third, third, state.Hash{Value: 4, Revision: 9}).Replicas(5),
			blocked: []string{"Alarm about CORRUPT: 2 of 5"},
		},
		"without a majority no member is proven healthy, and the alarm is reported first": {
			cluster: hashed(right, wrong, third).With(func(c *state.Cluster) {
				for i := range c.Members {
					c.Members[i].Probe.Errors = []string{"alarm:CORRUPT "}
				}
			}),
			blocked: []string{"Alarm about CORRUPT: 1 of 3", "StartingMember"},
		},
		"half of the members are no majority": {cluster: hashed(wrong, wrong, third, third).Replicas(4), blocked: []string{"Alarm about CORRUPT: 2 of 4"}},
		"a single member has no peer to compare with": {
			cluster: hashed(right).Replicas(1), blocked: []string{"Alarm about CORRUPT: 1 of 1"},
		},
		"agreement proves nothing if a recovery copied all data from one member": {
			cluster: hashed(right, right, right).With(func(c *state.Cluster) {
				c.Reseeds = []*state.Reseed{{Loss: state.QuorumLoss{Chosen: 7}, To: c.Latch.Token, Finished: true}}
			}),
			blocked: []string{"Alarm about CORRUPT"},
		},
	}.run(t)
}
