package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	oldService = "http://old:2379"
	oldMember  = "http://old-0.old:2379"
)

// takeoverCase is a new cluster at some stage of taking over a source.
type takeoverCase struct{ *statetest.Builder }

func (m takeoverCase) and(change func(*state.Cluster, *state.Reseed)) takeoverCase {
	m.With(func(c *state.Cluster) { change(c, c.Reseeds[0]) })
	return m
}

func (m takeoverCase) record() *state.Reseed { return m.Build().Reseeds[0] }

func (m takeoverCase) after(d time.Duration) takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) { c.Now = c.Now.Add(d) })
}

func adopting(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) {
		c.Object.Spec.Adopt, c.OperatorImage = &v1alpha1.AdoptSpec{Endpoints: []string{oldService}}, statetest.OperatorImage
	})
}

func takeoverRequest() *state.Restore {
	r := &state.Restore{
		ClusterID: statetest.Bootstrap(3).Build().Latch.ClusterID, Adopt: &state.TakeoverOrigin{Endpoints: []string{oldService}},
	}
	r.ID = records.RestoreID(*r)
	return r
}

func sourceReport(fenced bool) *podresult.SourceReport {
	return &podresult.SourceReport{
		ClusterID: 0xabc, Version: "3.5.9", Size: 100 << 20, Revision: 40, AuthRevision: 7, Took: 2 * time.Second,
		Members: []podresult.SourceMember{{Name: "old-0", URL: oldMember}}, Fenced: fenced,
	}
}

// running has a restore Pod that was created from the current spec.
func (m takeoverCase) running() takeoverCase {
	return m.and(func(c *state.Cluster, r *state.Reseed) {
		pod := jobs.SeedPod(c, *r)
		r.SeedPod = &state.SeedPod{Pod: pod.Name, UID: "uid-pod", Spec: jobs.HelperSpec(pod), Created: c.Now, Node: "node-7"}
	})
}

func (m takeoverCase) reports(source *podresult.SourceReport) takeoverCase {
	return m.running().and(func(_ *state.Cluster, r *state.Reseed) {
		r.SeedPod.Finished, r.SeedPod.Report = true, &podresult.SeedReport{QuorumLossID: r.ID(), Source: source}
	})
}

func (m takeoverCase) fails(refused bool, message string) takeoverCase {
	return m.running().and(func(_ *state.Cluster, r *state.Reseed) { r.SeedPod.Refused, r.SeedPod.Failure = refused, message })
}

func (m takeoverCase) consent(id *string) takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) { c.Object.Spec.Adopt.TakeOver = id })
}

func (m takeoverCase) source(change func(*state.TakeoverSource)) takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) { change(c.Source) })
}

// silent means that the operator has just seen the last watch end.
func (m takeoverCase) silent() takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) { c.Source.Answering, c.Source.SilentSince = nil, c.Now })
}

func (m takeoverCase) unwitnessed() takeoverCase {
	return m.silent().source(func(s *state.TakeoverSource) { s.Unproven, s.Answer, s.Revision = []string{oldMember}, nil, 0 })
}

func trying(b *statetest.Builder) takeoverCase {
	return takeoverCase{adopting(b).Restoring(takeoverRequest()).Seeded()}.and(func(c *state.Cluster, r *state.Reseed) {
		r.Volume.Started, r.Volume.Request = false, new(member.StorageSize(c.Object)).Value()
		c.Source = &state.TakeoverSource{Answering: []string{oldService, oldMember}, Answer: &state.TakeoverSourceStatus{}}
	})
}

func tried() takeoverCase { return trying(statetest.Bootstrap(3)).reports(sourceReport(false)) }

func consented() takeoverCase {
	return tried().consent(new("abc")).and(func(c *state.Cluster, r *state.Reseed) {
		r.Takeover.Trial, r.Takeover.Fence = r.Trial(), records.FenceOf(c.Object, *r)
	})
}

func fenced() takeoverCase {
	return consented().running().and(func(c *state.Cluster, r *state.Reseed) {
		r.Takeover.FencedAt = c.Now
		c.Source.Revision, c.Source.Answer = 40, &state.TakeoverSourceStatus{Fenced: true, Revision: 40, AuthRevision: 7}
	})
}

func copied() takeoverCase {
	return fenced().reports(sourceReport(true)).and(func(_ *state.Cluster, r *state.Reseed) {
		r.Takeover.Copy, r.Volume.Started = sourceReport(true), true
	})
}

func canceled() takeoverCase {
	return copied().and(func(c *state.Cluster, r *state.Reseed) {
		r.Takeover.Canceled, r.SeedPod = "it took too long", nil
		c.Latch.Token = state.Token(state.BaseToken(c.Latch.Token), 2)
	})
}

func lifted() takeoverCase {
	return canceled().and(func(c *state.Cluster, r *state.Reseed) {
		r.Takeover.Lifted, r.Takeover.Intact, c.Source.Answer.Fenced = true, true, false
	})
}

func switchedOver() takeoverCase {
	return copied().silent().and(func(c *state.Cluster, r *state.Reseed) {
		latch, member := records.ReseededLatch(c.Object, *r), records.SeededMember(c.Object, *r)
		latch.Since, r.Volume.Node, r.Volume.Version = c.Now, "node-7", statetest.Version
		c.Latch, c.Nodes["node-7"] = &latch, state.Node{Ready: true}
		c.Members = []state.Member{{Name: "demo-0", ID: member.MemberID, Volume: r.Volume, Launched: true}}
		r.Volume, r.SeedPod = nil, nil
	})
}

// tookOver is a cluster that serves the data of its source.
func tookOver() takeoverCase {
	done := copied().record()
	return takeoverCase{adopting(statetest.Formed(3)).Restoring(takeoverRequest())}.consent(new("abc")).
		and(func(c *state.Cluster, r *state.Reseed) {
			r.From, r.To, r.Finished, r.Takeover = "former-1", c.Latch.Token, true, done.Takeover
		})
}

func TestTakeover_TrialCopy(t *testing.T) {
	r := tried().record()
	scenarios{
		"a new cluster does not bootstrap": {
			cluster: adopting(statetest.Bootstrap(3)),
			step:    steps.BeginRecovery{Restore: takeoverRequest(), Size: 1, Version: statetest.Version},
		},
		"the trial also runs with consent from the start": {
			cluster: trying(statetest.Bootstrap(3)).consent(new("abc")).Builder,
			step:    steps.Salvage{ReseedID: r.ID(), Volume: r.Volume.Name},
		},
		"a successful trial asks for consent": {
			cluster: tried().Builder,
			blocked: []string{"TakeOverReady with action: abc | 3.5.9 | 1 | 100Mi"},
		},
		"a larger volume needs another trial": {
			cluster: tried().and(func(_ *state.Cluster, r *state.Reseed) { r.Volume.Request /= 2 }).Builder,
			step:    steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID},
		},
		"other endpoints need another trial": {
			cluster: tried().and(func(c *state.Cluster, _ *state.Reseed) { c.Object.Spec.Adopt.Endpoints = []string{oldMember} }).Builder,
			step:    steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID},
		},
		"the consent begins the takeover": {
			cluster: tried().consent(new("0abc")).Builder, step: steps.BeginTakeOver{Record: r.Object, Trial: *r.Trial()},
		},
	}.run(t)
}

func TestTakeover_RefusalLeavesSourceAlone(t *testing.T) {
	ready := func() takeoverCase { return tried().consent(new("abc")) }
	secured := func(authentication *v1alpha1.Authentication, source bool) takeoverCase {
		report := sourceReport(false)
		report.Authentication = source
		b := statetest.Bootstrap(3).TLS().Spec(func(s *v1alpha1.EtcdClusterSpec) {
			s.Access = &v1alpha1.AccessSpec{Authentication: authentication}
		})
		b.With(func(c *state.Cluster) { c.Latch.InitialCluster = b.List(0, 1, 2) })
		return trying(b).consent(new("abc")).reports(report)
	}
	refused := func(m takeoverCase, data string) scenario {
		return scenario{cluster: m.Builder, blocked: []string{"TakeOverRefused: " + data}}
	}
	scenarios{
		"the consent is for another cluster": refused(tried().consent(new("abd")), "takeOver | abd | spec.adopt.endpoints | abc"),
		"the trial is refused":               refused(ready().fails(true, "the password is wrong"), "the password is wrong"),
		"the trial fails":                    refused(ready().fails(false, "no such host"), "no such host"),
		"a name is in use":                   refused(ready().source(func(s *state.TakeoverSource) { s.Conflicts = []string{"Pod demo-0"} }), "Pod demo-0"),
		"a Secret is missing":                refused(ready().source(func(s *state.TakeoverSource) { s.Problem = "Secret old does not exist" }), "Secret old does not exist"),
		"the source has an alarm":            refused(ready().source(func(s *state.TakeoverSource) { s.Answer.Alarms = []state.Alarm{{Type: "NOSPACE"}} }), "NOSPACE"),
		"the source does not answer":         refused(ready().source(func(s *state.TakeoverSource) { s.Answer, s.Err = nil, "timed out" }), ""),
		"a member does not answer":           refused(ready().source(func(s *state.TakeoverSource) { s.Answering = []string{oldService} }), oldMember),
		"a member has no URL": refused(ready().and(func(_ *state.Cluster, r *state.Reseed) {
			r.SeedPod.Report.Source.Members[0].URL = ""
		}), "old-0"),
		"only the source has authentication": refused(secured(nil, true), "spec.access.authentication"),
		"only the spec has authentication":   refused(secured(new(v1alpha1.AuthenticationEnabled), false), ""),
	}.run(t)
}

func TestTakeover_PodGetsOnlyRecordedConsent(t *testing.T) {
	fences := func(m takeoverCase) bool {
		return slices.Contains(jobs.SeedPod(m.Build(), *m.record()).Spec.Containers[0].Command, "--take-over=abc")
	}
	if fences(tried().consent(new("abc"))) || !fences(consented()) {
		t.Error("--take-over does not follow the record")
	}
}

func TestTakeover_FenceCopySwitch(t *testing.T) {
	r := copied().record()
	member, switchTo := records.SeededMember(copied().Build().Object, *r), steps.SwitchCluster{ReseedID: r.ID()}
	scenarios{
		"the trial is never taken for the data": {
			cluster: consented().Builder, ensures: []steps.Step{steps.DeleteHelper{Name: r.SeedPod.Pod, UID: r.SeedPod.UID}},
			blocked: []string{"TakingOver"},
		},
		"the pause begins when the fence is seen": {
			cluster: fenced().and(func(_ *state.Cluster, r *state.Reseed) { r.Takeover.FencedAt = time.Time{} }).Builder,
			ensures: []steps.Step{steps.RecordFence{Record: r.Object, At: statetest.Now}},
			blocked: []string{"TakingOver: StorageClass"}, wake: time.Second,
		},
		"the final copy is recorded": {
			cluster: fenced().reports(sourceReport(true)).Builder,
			step:    steps.RecordFinalCopy{Record: r.Object, Copy: *sourceReport(true)},
		},
		"the volume and node of the copy are recorded": {
			cluster: copied().and(func(_ *state.Cluster, r *state.Reseed) { r.Volume.Started = false }).Builder,
			step:    steps.RecordSalvaged{Volume: r.Volume.Name, ClusterID: member.ClusterID, Node: "node-7"},
		},
		"nothing starts while the source answers": {cluster: copied().Builder, blocked: []string{"StopSource with action"}},
		"nothing starts while the source's state is unknown": {
			cluster: copied().With(func(c *state.Cluster) { c.Source = nil }), blocked: []string{"StopSource with action"},
		},
		"the switch follows the end of the last watch":             {cluster: copied().silent().Builder, step: switchTo},
		"the switch happens even if the deadline has passed since": {cluster: copied().silent().after(time.Hour).Builder, step: switchTo},
		"a restarted operator lets open streams end": {
			cluster: copied().unwitnessed().after(9 * time.Second).Builder, blocked: []string{"TakingOver"},
		},
		"a restarted operator switches after that wait": {cluster: copied().unwitnessed().after(10 * time.Second).Builder, step: switchTo},
		"no switch if the operator came back after the deadline": {
			cluster: copied().after(time.Hour).unwitnessed().after(time.Minute).Builder,
			blocked: []string{"TakeOverRefused with action"},
		},
		"a longer maxPause allows that switch": {
			cluster: copied().after(time.Hour).unwitnessed().after(time.Minute).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Adopt.MaxPause = &metav1.Duration{Duration: 2 * time.Hour}
			}),
			step: switchTo,
		},
		"writes that the source accepted later block the first member": {
			cluster: switchedOver().source(func(s *state.TakeoverSource) { s.Revision++ }).Builder,
			ensures: []steps.Step{steps.RecordLaterWrites{Record: r.Object}},
			blocked: []string{"TakeOverRefused with action"},
		},
		"later writes still block after a restart of the operator": {
			cluster: switchedOver().unwitnessed().and(func(_ *state.Cluster, r *state.Reseed) { r.Takeover.LaterWrites = true }).Builder,
			blocked: []string{"TakeOverRefused with action"},
		},
		"a source that is back blocks the first member": {
			cluster: switchedOver().source(func(s *state.TakeoverSource) { s.Answering = []string{oldMember} }).Builder,
			blocked: []string{"StopSource with action"},
		},
	}.run(t)
}

func TestTakeover_FirstMemberPrefersNodeOfCopy(t *testing.T) {
	for want, m := range map[string]takeoverCase{"node-7": switchedOver(), "": switchedOver().after(time.Minute)} {
		d := plan.Next(m.Build())
		if relocating := d.Problems.Blockers()[0].Reason == v1alpha1.ReasonTakingOver; relocating != (want != "") {
			t.Errorf("only the first minute counts as part of the takeover, got %q", heard(d.Problems.Blockers()))
		}
		step, _ := d.Step.(steps.StartMembers)
		if len(step.Members) != 1 || step.Members[0].Start.PreferredNode != want || !step.Members[0].Start.Sealed {
			t.Errorf("want one sealed member on %q, got %+v", want, step)
		}
	}
}

func TestTakeover_Cancel(t *testing.T) {
	for want, m := range map[string]takeoverCase{
		"the copy did not finish within spec.adopt.maxPause (1m30s)": fenced().after(90 * time.Second),
		"(1m30s): no such host":               consented().fails(false, "no such host").after(90 * time.Second),
		"the source was not stopped within":   copied().after(90 * time.Second),
		"the copy was refused: it is too big": fenced().fails(true, "it is too big"),
		"takeOver was removed":                copied().silent().consent(nil),
		"someone else lifted the fence":       copied().silent().source(func(s *state.TakeoverSource) { s.Answer.Fenced = false }),
		"the copy may lack writes":            copied().silent().source(func(s *state.TakeoverSource) { s.Revision++ }),
		"users or roles changed":              copied().silent().source(func(s *state.TakeoverSource) { s.Answer.AuthRevision++ }),
		"the volume with the copy was deleted": copied().silent().and(func(_ *state.Cluster, r *state.Reseed) {
			r.Volume.Terminating = true
		}),
		"with the copy was deleted": copied().silent().and(func(_ *state.Cluster, r *state.Reseed) {
			r.Volume.PVGone = true
		}),
		"spec.access, spec.tls or spec.version has changed": copied().silent().and(func(_ *state.Cluster, r *state.Reseed) {
			r.Volume.Authentication = "AllRights"
		}),
		"spec.etcd":                copied().silent().and(func(_ *state.Cluster, r *state.Reseed) { r.Takeover.Trial.LargestValue = 2 << 20 }),
		"rollBack was set":         copied().silent().rollBack(true),
		"spec.tls or":              copied().silent().and(func(_ *state.Cluster, r *state.Reseed) { r.Takeover.Fence++ }),
		"with less data":           copied().source(func(s *state.TakeoverSource) { s.Answer = &state.TakeoverSourceStatus{Revision: 1} }),
		"raised the alarm NOSPACE": copied().silent().source(func(s *state.TakeoverSource) { s.Answer.Alarms = []state.Alarm{{Type: "NOSPACE"}} }),
		"did not finish within":    consented().running().source(func(s *state.TakeoverSource) { s.Answer, s.Err = nil, "timed out" }).after(time.Hour),
		"for an earlier reason": copied().silent().and(func(_ *state.Cluster, r *state.Reseed) {
			r.Takeover.Canceled = "for an earlier reason"
		}),
	} {
		d := plan.Next(m.Build())
		if step, _ := d.Step.(steps.CancelTakeOver); !strings.Contains(step.Why, want) {
			t.Errorf("want it canceled with %q, got %#v and %q", want, d.Step, heard(d.Problems.Blockers()))
		}
	}
}

func TestTakeover_UndoOrder(t *testing.T) {
	r := copied().record()
	discarded := func() takeoverCase { return lifted().and(func(_ *state.Cluster, r *state.Reseed) { r.Volume = nil }) }
	scenarios{
		"the Pod is deleted first": {
			cluster: canceled().running().Builder, blocked: []string{"TakingOver as SourceStillFenced with action"},
			ensures: []steps.Step{steps.DeleteHelper{Name: r.SeedPod.Pod, UID: r.SeedPod.UID}},
		},
		"then the fence is lifted": {cluster: canceled().Builder, step: steps.LiftFence{Record: r.Object, Intact: true}},
		"a source without the fence may have lost its data, whatever its revision": {
			cluster: canceled().source(func(s *state.TakeoverSource) { s.Answer.Fenced, s.Answer.Revision = false, 99 }).Builder,
			step:    steps.LiftFence{Record: r.Object},
		},
		"the copy of such a source is kept, even without the consent": {
			cluster: lifted().consent(nil).and(func(_ *state.Cluster, r *state.Reseed) { r.Takeover.Intact = false }).Builder,
			blocked: []string{"TakeOverCanceled with action: " + r.Volume.Name},
		},
		"the copy is kept while the source is down": {
			cluster: canceled().source(func(s *state.TakeoverSource) { s.Answer, s.Err = nil, "no route" }).Builder,
			blocked: []string{"SourceStillFenced with action: no route"},
		},
		"no empty cluster starts while the source is down": {
			cluster: canceled().source(func(s *state.TakeoverSource) { s.Answer = nil }).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = nil }),
			blocked: []string{"SourceStillFenced with action"},
		},
		"the copy outlasts a stop of the source that is still under way": {
			cluster: lifted().Builder, blocked: []string{"TakeOverCanceled with action"},
		},
		"the copy outlasts a source that is down": {
			cluster: lifted().consent(nil).source(func(s *state.TakeoverSource) { s.Answer = nil }).Builder,
			blocked: []string{"TakeOverCanceled with action"},
		},
		"the copy outlasts a source that has come back empty": {
			cluster: lifted().consent(nil).source(func(s *state.TakeoverSource) { s.Answer.Revision = 1 }).Builder,
			blocked: []string{"TakeOverCanceled with action"},
		},
		"the copy is deleted when the consent is removed": {cluster: lifted().consent(nil).Builder, step: steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}},
		"the same consent does not fence again": {
			cluster: discarded().Builder, blocked: []string{"TakeOverCanceled with action"},
		},
		"a fence that reappears is lifted again": {
			cluster: discarded().source(func(s *state.TakeoverSource) { s.Answer.Fenced = true }).Builder,
			step:    steps.LiftFence{Record: r.Object},
		},
		"removing the consent starts over": {
			cluster: discarded().consent(nil).Builder, step: steps.GiveUpRestore{Record: r.Object, UID: r.UID},
		},
	}.run(t)
}

func TestTakeover_PausedReportsFence(t *testing.T) {
	for want, m := range map[int]takeoverCase{0: tried(), 1: fenced()} {
		d := plan.Next(m.Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }).Build())
		if len(d.Problems.Warnings()) != want || want > 0 && d.Problems.Warnings()[0].Cause.Reason != v1alpha1.ReasonSourceStillFenced {
			t.Errorf("want %d reports of the fence, got %+v", want, d.Problems.Warnings())
		}
	}
}

func TestTakeover_NeverChangesClusterWithData(t *testing.T) {
	for want, b := range map[string]*statetest.Builder{
		"":                tookOver().Builder,
		"SourceRunning":   tookOver().With(func(c *state.Cluster) { c.Source = &state.TakeoverSource{Returned: true} }),
		"TakeOverRefused": adopting(statetest.Formed(3)),
	} {
		d, got := plan.Next(b.Build()), ""
		for _, problem := range d.Problems.Warnings() {
			got += problem.Cause.Reason
		}
		if d.Step != nil || len(d.Problems.Blockers()) > 0 || got != want {
			t.Errorf("want only the problem %q, got %q, %v and %q", want, got, d.Step, heard(d.Problems.Blockers()))
		}
	}
}

func TestTakeover_SourceKeepsItsFence(t *testing.T) {
	alarmed := func(id uint64) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) {
			c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", ID: id, Member: metadata.FormatID(id)}}
			for i := range c.Members {
				c.Members[i].Hash = &state.Hash{}
			}
		})
	}
	if _, disarms := plan.Next(alarmed(0xf0).Build()).Step.(steps.DisarmAlarm); !disarms {
		t.Fatal("the alarm of a removed member is not disarmed, so this test proves nothing")
	}
	scenarios{
		"although all members agree": {cluster: alarmed(etcdid.FenceID(1)), blocked: []string{"Fenced with action"}},
	}.run(t)
	sleeps := alarmed(etcdid.FenceID(1)).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })
	if _, stops := plan.Next(sleeps.Build()).Step.(steps.DeletePod); !stops {
		t.Error("a fenced cluster cannot be hibernated")
	}
}
