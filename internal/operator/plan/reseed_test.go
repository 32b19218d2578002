package plan_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestReseed_Steps(t *testing.T) {
	loss := lossOf(t, lostQuorum())
	empty := lossOf(t, statetest.Formed(3).Lose(0, 1, 2))
	begun := func() *statetest.Builder { return lostQuorum().Recover(loss, "demo-1", "demo-2") }
	fenced := func() *statetest.Builder {
		return begun().NoPod(0).With(func(c *state.Cluster) { c.Inspections = nil })
	}
	volume := fenced().Seeded().Build().Reseeds[0].Volume.Name
	pod := jobs.SeedPodName(statetest.Name, loss.ID)
	spec := jobs.HelperSpec(jobs.SeedPod(begun().Build(), *begun().Build().Reseeds[0]))
	salvage := func(report *podresult.SeedReport) func(*state.Reseed) {
		return func(r *state.Reseed) {
			r.Volume.Started, r.SeedPod = false, &state.SeedPod{Pod: pod, UID: "uid-salvage", Spec: spec, Waiting: "it pulls", Report: report}
		}
	}
	done := &podresult.SeedReport{QuorumLossID: loss.ID, Digest: podresult.DataDigest{Keys: 5}}
	inspection := jobs.InspectionName(lostQuorum().Build().Members[0].Volume.Name)
	scenarios{
		"first the Pods of the lost cluster are deleted": {
			cluster: begun(), step: steps.DeletePod{Name: "demo-0", UID: podUID(0), Why: "the cluster is being recovered, and its volumes are kept"},
			ensures: []steps.Step{steps.DeleteHelper{Name: inspection, UID: lostQuorum().Build().Inspections[0].UID}},
			blocked: []string{"Recovering: demo-0"},
		},
		"a terminating Pod is waited for": {
			cluster: begun().Terminate(0).Member(0, onNode("node-0")).With(nodes("node-0")), blocked: []string{"Recovering: demo-0"},
		},
		"a Pod whose node is gone is force-deleted": {
			cluster: begun().Terminate(0).Member(0, onNode("node-gone")),
			step:    steps.DeletePod{Name: "demo-0", UID: podUID(0), Why: "the cluster is being recovered, and its volumes are kept", Force: true},
			blocked: []string{"Recovering: demo-0"},
		},
		"then the data is salvaged": {
			cluster: fenced(), step: steps.Salvage{ReseedID: loss.ID, Volume: volume},
		},
		"the salvage reuses the volume left by a crashed operator": {
			cluster: fenced().Seeded().Reseed(func(r *state.Reseed) { r.Volume.Started = false }),
			step:    steps.Salvage{ReseedID: loss.ID, Volume: volume},
		},
		"the salvage Pod is waited for": {
			cluster: fenced().Seeded().Reseed(salvage(nil)), blocked: []string{"Recovering: demo-recovery-9b6bca8fbcbcd3b1-salvage | StorageClass"},
		},
		"the salvage Pod is recreated if its image was corrected": {
			cluster: fenced().Seeded().Reseed(salvage(nil)).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Image = &v1alpha1.ImageSpec{Repository: new("mirror.example/etcd")}
			}),
			ensures: []steps.Step{steps.DeleteHelper{Name: pod, UID: "uid-salvage"}},
			blocked: []string{"Recovering"},
		},
		"a report for another loss is ignored": {
			cluster: fenced().Seeded().Reseed(salvage(&podresult.SeedReport{QuorumLossID: "other"})),
			blocked: []string{"Recovering: demo-recovery-9b6bca8fbcbcd3b1-salvage | StorageClass"},
		},
		"the salvage is recorded, so that the member never starts empty": {
			cluster: fenced().Seeded().Reseed(salvage(done)),
			step: steps.RecordSalvaged{Volume: volume, ClusterID: records.SeededMember(
				begun().Build().Object, *begun().Build().Reseeds[0]).ClusterID},
		},
		"a new volume that was lost is recreated": {
			cluster: fenced().Seeded().Reseed(salvage(done)).Reseed(func(r *state.Reseed) { r.Volume = nil }),
			ensures: []steps.Step{steps.DeleteHelper{Name: pod, UID: "uid-salvage"}},
			blocked: []string{"Recovering"},
		},
		"a new PVC that has lost its PersistentVolume is recreated": {
			cluster: fenced().Seeded().Reseed(func(r *state.Reseed) { r.Volume.PVGone, r.SeedPod = true, nil }),
			step:    steps.DeleteVolume{Name: volume, UID: fenced().Seeded().Build().Reseeds[0].Volume.UID},
		},
		"a new volume that is being deleted is recreated, although it holds the data": {
			cluster: fenced().Seeded().Reseed(func(r *state.Reseed) { r.Volume.Terminating = true }),
			blocked: []string{"Recovering"},
		},
		"then the new cluster takes the lost one's place": {
			cluster: fenced().Seeded(), step: steps.SwitchCluster{ReseedID: loss.ID},
		},
		"at once when there is nothing to salvage": {
			cluster: statetest.Formed(3).Lose(0, 1, 2).Recover(empty), step: steps.SwitchCluster{ReseedID: empty.ID, Empty: true},
		},
		"whatever spec.recovery says by then": {
			cluster: fenced().Seeded().Consent("0123456789abcdef"), step: steps.SwitchCluster{ReseedID: loss.ID},
		},
		"unless it is paused": {
			cluster: fenced().Seeded().With(pause), blocked: []string{"Paused: spec.paused"},
		},
	}.run(t)
}

func TestReseed_Stops(t *testing.T) {
	loss := lossOf(t, lostQuorum())
	recovering := func(b *statetest.Builder) *statetest.Builder { return b.Recover(loss, "demo-1", "demo-2") }
	back := statetest.Formed(3).NoPod(1).Lose(2)
	unbound := func() *statetest.Builder {
		return statetest.Formed(3).NoPod(1, 2).Lose().Inspect(0, 4, 120).
			Member(1, func(m *state.Member) { m.Volume.PVGone = true }).
			Member(2, func(m *state.Member) { m.Volume.PVGone = true })
	}
	scenarios{
		"when the PersistentVolume of a missing member is back": {
			cluster: unbound().Recover(lossOf(t, unbound())).Member(1, func(m *state.Member) { m.Volume.PVGone = false }),
			blocked: []string{"QuorumLost with action: " + back.Build().Members[1].Volume.Name},
		},
		"when the volume of a missing member is back": {
			cluster: recovering(back), blocked: []string{"QuorumLost with action: " + back.Build().Members[1].Volume.Name},
		},
		"when a missing member answers": {
			cluster: recovering(statetest.Formed(3).Lose(2)).Member(1, func(m *state.Member) { m.Volume = nil }),
			blocked: []string{"QuorumLost with action: demo-1"},
		},
		"when the chosen volume is gone": {
			cluster: recovering(statetest.Formed(3).Lose(0, 1, 2)), blocked: []string{"QuorumLost with action: demo-0-"},
		},
		"when the chosen PVC was replaced": {
			cluster: recovering(lostQuorum()).Member(0, func(m *state.Member) { m.Volume.UID = "other" }),
			blocked: []string{"QuorumLost with action: demo-0-"},
		},
		"when the chosen PVC is bound to another volume": {
			cluster: recovering(lostQuorum()).Member(0, func(m *state.Member) { m.Volume.PersistentVolume = "pv-other" }),
			blocked: []string{"QuorumLost with action: demo-0-"},
		},
		"when the latch is lost, and bootstraps nothing": {
			cluster: recovering(lostQuorum()).LatchLost(),
			blocked: []string{"QuorumLost with action: ConfigMap | demo-latch"},
		},
		"when only its record is left, as after a user tried to start over": {
			cluster: statetest.Fresh().With(func(c *state.Cluster) { c.Reseeds = recovering(lostQuorum()).Build().Reseeds }),
			blocked: []string{"QuorumLost with action: ConfigMap | demo-latch"},
		},
	}.run(t)
}

func TestReseed_Finish(t *testing.T) {
	loss := lossOf(t, lostQuorum())
	recovered := func(change func(*state.Reseed)) *statetest.Builder {
		return statetest.Formed(1).Replicas(1).Recover(loss).Reseed(func(r *state.Reseed) {
			r.From, r.To = "lost-1", statetest.Token
			change(r)
		})
	}
	reading := func(volume types.UID) func(*state.Cluster) {
		return func(c *state.Cluster) {
			c.Inspections = []state.Inspection{{Pod: "p", UID: "u", VolumeUID: volume}}
		}
	}
	finish := steps.FinishRecovery{Record: records.ReseedRecordName(statetest.Name, loss.ID)}
	scenarios{
		"by marking what is kept": {
			cluster: recovered(func(r *state.Reseed) { r.Former = []state.Volume{{Name: "demo-0-1"}, {Name: "demo-1-2"}} }),
			ensures: []steps.Step{steps.KeepFormerVolumes{Volumes: []string{"demo-0-1", "demo-1-2"}}},
			absent:  []steps.Step{steps.FinishRecovery{}},
		},
		"by deleting the Pod that salvaged": {
			cluster: recovered(func(r *state.Reseed) { r.SeedPod = &state.SeedPod{Pod: "p", UID: "u"} }),
			ensures: []steps.Step{steps.DeleteHelper{Name: "p", UID: "u"}}, absent: []steps.Step{steps.FinishRecovery{}},
		},
		"by deleting what was started for the lost cluster all the same": {
			cluster: recovered(func(r *state.Reseed) { r.Strays = []state.Pod{{Name: "p", UID: "u"}} }),
			ensures: []steps.Step{steps.DeleteHelper{Name: "p", UID: "u"}}, blocked: []string{"Recovering about p"},
		},
		"also when it was recorded to be over": {
			cluster: recovered(func(r *state.Reseed) {
				r.Finished, r.Strays = true, []state.Pod{{Name: "p", UID: "u", Terminating: true}}
			}),
			absent: []steps.Step{steps.DeleteHelper{}}, blocked: []string{"Recovering about p"},
		},
		"by deleting the Pods that read the former volumes": {
			cluster: recovered(func(*state.Reseed) {}).NotServing().With(reading("another")), blocked: []string{"QuorumLost"},
			ensures: []steps.Step{steps.DeleteHelper{Name: "p", UID: "u"}}, absent: []steps.Step{steps.FinishRecovery{}},
		},
		"but not those that examine the next loss": {
			cluster: recovered(func(*state.Reseed) {}).NotServing().
				With(func(c *state.Cluster) { reading(c.Members[0].Volume.UID)(c) }), blocked: []string{"QuorumLost"},
			absent: []steps.Step{steps.FinishRecovery{}, steps.DeleteHelper{}},
		},
		"by recording that it is finished": {cluster: recovered(func(*state.Reseed) {}), ensures: []steps.Step{finish}},
		"also of an empty cluster whose bootstrap had to start again": {
			cluster: recovered(func(r *state.Reseed) {
				r.To = state.Token(state.BaseToken(statetest.Token), 7)
			}), ensures: []steps.Step{finish},
		},
		"also when a later one has replaced its cluster": {
			cluster: recovered(func(r *state.Reseed) { r.To = "between-2" }).With(func(c *state.Cluster) {
				c.Reseeds = append(c.Reseeds, &state.Reseed{
					From: "between-2", To: statetest.Token, Finished: true, Former: []state.Volume{{Name: "demo-0-1"}},
				})
			}),
			ensures: []steps.Step{finish, steps.KeepFormerVolumes{Volumes: []string{"demo-0-1"}}},
		},
		"once": {
			cluster: recovered(func(r *state.Reseed) { r.Finished = true }), absent: []steps.Step{steps.FinishRecovery{}},
		},
	}.run(t)
}

func TestReseed_ReplacesCAs(t *testing.T) {
	with := func() *statetest.Builder { return statetest.Formed(3).TLS().Lose(1, 2).Inspect(0, 4, 120) }
	loss := lossOf(t, with())
	fenced := func() *statetest.Builder {
		return with().Recover(loss).Seeded().NoPod(0).With(func(c *state.Cluster) { c.Inspections = nil })
	}
	made := func(a *state.CAState) { a.Recovery = loss.ID }
	replace := func(side state.Side) steps.Step {
		return steps.SetAuthority{Side: side, Change: steps.ReplaceCA, Why: "the quorum was lost"}
	}
	scenarios{
		"the peers' first": {cluster: fenced(), step: replace(state.PeerSide)},
		"not with a wrong clock": {
			cluster: fenced().With(func(c *state.Cluster) { c.ClockSkew = 8 * time.Hour }), blocked: []string{"Recovering: clock"},
		},
		"then the clients'":  {cluster: fenced().Record(state.PeerSide, made), step: replace(state.ClientSide)},
		"and then it starts": {cluster: fenced().Record(state.PeerSide, made).Record(state.ClientSide, made), step: steps.SwitchCluster{ReseedID: loss.ID}},
	}.run(t)
}

func onNode(name string) func(*state.Member) { return func(m *state.Member) { m.Pod.Node = name } }

func nodes(names ...string) func(*state.Cluster) {
	return func(c *state.Cluster) {
		for _, name := range names {
			c.Nodes[name] = state.Node{Ready: true}
		}
	}
}

func pause(c *state.Cluster) { c.Object.Spec.Paused = new(true) }
