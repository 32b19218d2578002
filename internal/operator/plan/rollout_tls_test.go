package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// How far a member is in the change to TLS.
const (
	plainText = iota
	withCertificates
	urlChanged
	urlRecorded
	finished
)

func urlOf(slot int, tls bool) string {
	return metadata.PeerURLWith(statetest.Fresh().Build().Object, slot, tls)
}

// changing is a cluster that was created in plain text, and whose certificates are published. The leader is in slot 0, and
// the PDB already protects all voters.
func changing(b *statetest.Builder, stages ...int) *state.Cluster {
	c := b.EnableTLS().Build()
	for slot, stage := range stages {
		m := &c.Members[slot]
		m.PeerURL, m.Pod.PeerURL = urlOf(slot, stage >= urlChanged), urlOf(slot, stage == finished)
		if m.Volume != nil {
			m.Volume.PeerURL = urlOf(slot, stage >= urlRecorded)
		}
		if stage >= withCertificates {
			m.Pod.Trust, m.Pod.Certificates = c.TLS.Trust, c.TLS.Revision()
		}
	}
	c.PDB = &state.PDB{MinAvailable: c.VoterCount(), Observed: true}
	c.Etcd.LinksRead = true
	for i := range c.Members {
		c.Members[i].Links = map[uint64]bool{}
		for _, peer := range c.Members {
			c.Members[i].Links[peer.ID] = true
		}
	}
	return c
}

func TestRollout_EnableTLS_TwoRounds(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3) }
	for name, row := range map[string]struct {
		cluster    *state.Cluster
		step, wait string
	}{
		"certificates come first": {
			changing(three(), plainText, plainText, plainText), "delete Pod demo-2", "EnablingTLS of demo-2: spec.tls.plainClients",
		},
		"no URL changes while a member has no certificates": {
			changing(three(), withCertificates, plainText, withCertificates), "delete Pod demo-1", "EnablingTLS of demo-1",
		},
		"then a URL changes": {
			changing(three(), withCertificates, withCertificates, withCertificates),
			"change the peer URL of demo-2 to https", "EnablingTLS of demo-2: demo-0, demo-1",
		},
		"that member restarts before any other": {
			changing(three(), withCertificates, urlRecorded, withCertificates), "delete Pod demo-1", "EnablingTLS of demo-1: https",
		},
		"the leader transfers leadership first": {
			changing(three(), withCertificates, finished, finished), "transfer leadership from demo-0", "EnablingTLS of demo-0",
		},
		"no URL changes while a member is down": {
			changing(three().Crash(1), withCertificates, withCertificates, withCertificates), "", "EnablingTLS of demo-1",
		},
		"the only member restarts before another is added": {
			changing(statetest.Formed(1).Replicas(3), urlRecorded), "delete Pod demo-0", "EnablingTLS of demo-0: https",
		},
		"an ephemeral member is replaced": {
			changing(statetest.Ephemeral(3), withCertificates, withCertificates, withCertificates),
			"add demo-3 as a learner", "EnablingTLS of demo-2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d, step := plan.Next(row.cluster), ""
			if d.Step != nil {
				step = d.Step.String()
			}
			if !strings.HasPrefix(step, row.step) || row.step == "" && step != "" {
				t.Errorf("the step is %q, want %q", step, row.step)
			}
			if !slices.ContainsFunc(d.Problems.Blockers(), func(b reasons.Problem) bool { return meets(b, row.wait) }) {
				t.Errorf("it waits for %q, want %q", heard(d.Problems.Blockers()), row.wait)
			}
			checkWording(t, d.Problems)
		})
	}
}

func TestRollout_EnableTLS_WaitsForLearner(t *testing.T) {
	c := changing(statetest.Formed(4).Replicas(5), withCertificates, withCertificates, withCertificates, finished)
	c.Members[3].Learner = true
	d := plan.Next(c)
	forLearner := func(p reasons.Problem) bool { return meets(p, "EnablingTLS: demo-3") }
	if _, updates := d.Step.(steps.UpdatePeerURL); updates || !slices.ContainsFunc(d.Problems.Blockers(), forLearner) {
		t.Errorf("the step is %v, and it waits for %q", d.Step, heard(d.Problems.Blockers()))
	}
	t.Run("wording", func(t *testing.T) { checkWording(t, d.Problems) })
}

// A new member uses https once all members can dial it.
func TestRollout_EnableTLS_NewMemberURL(t *testing.T) {
	for stage, tls := range map[int]bool{plainText: false, withCertificates: true} {
		c := changing(statetest.Formed(3).Replicas(5), withCertificates, stage, withCertificates)
		if add, _ := plan.Next(c).Step.(steps.AddLearner); add.PeerURL != urlOf(3, tls) {
			t.Errorf("next to a member in stage %d, the learner gets %q, want %s", stage, add.PeerURL, urlOf(3, tls))
		}
	}
}

// A member listens on the URL that its peers dial.
func TestRollout_EnableTLS_PeerListener(t *testing.T) {
	for name, row := range map[string]struct {
		stage       int
		listed, tls bool
	}{
		"listed with http":                   {plainText, true, false},
		"listed with https, not recorded":    {urlChanged, true, true},
		"without a list, recorded with http": {withCertificates, false, false},
		"without a list, recorded":           {urlRecorded, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := changing(statetest.Formed(3), withCertificates, withCertificates, row.stage)
			m := &c.Members[2]
			m.Pod, m.Probe, m.Health = nil, state.Probe{}, state.Unhealthy
			if !row.listed {
				c.Etcd.Listed, m.Listed, m.PeerURL = false, false, ""
			}
			d := plan.Next(c)
			s, starts := d.Step.(steps.StartMembers)
			if !starts {
				t.Fatalf("the step is %v", d.Step)
			}
			scheme, _, _ := strings.Cut(urlOf(2, row.tls), ":")
			flags := member.Flags(c.Object, s.Members[0].Incarnation, s.Members[0].Start)
			if !slices.Contains(flags, "--listen-peer-urls="+scheme+"://0.0.0.0:2380") || s.Members[0].Start.Trust == "" {
				t.Errorf("it starts with %q, want certificates and a peer listener on %s", flags, scheme)
			}
			record := steps.RecordPeerURL{Volume: m.Volume.Name, PeerURL: urlOf(2, true)}
			if got := d.Proposes(record); got != (row.stage == urlChanged) {
				t.Errorf("the URL is recorded: %t", got)
			}
		})
	}
}

func TestRollout_EnableTLS_LostLatchKeepsClusterID(t *testing.T) {
	for name, b := range map[string]*statetest.Builder{"volumes": statetest.Formed(3), "Pods": statetest.Ephemeral(3)} {
		c := changing(b, finished, finished, finished)
		want := c.Latch.ClusterID
		c.Latch = nil
		for _, m := range c.Members {
			if m.Volume == nil {
				m.Pod.ClusterID = want
			}
		}
		if s, _ := plan.Next(c).Step.(steps.RestoreLatch); s.Latch.ClusterID != want {
			t.Errorf("from the %s, the latch gets the cluster ID %x, want %x", name, s.Latch.ClusterID, want)
		}
	}
}

func TestRollout_EnableTLS_NoWayBack(t *testing.T) {
	c := changing(statetest.Formed(3), plainText, plainText, withCertificates)
	c.Object.Spec.TLS, c.TLS = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)}, nil
	d := plan.Next(c)
	if why := problemsDiffer([]string{"InvalidSpec: tls.mode"}, d.Problems.Blockers()); why != "" || d.Step != nil {
		t.Errorf("the step is %v, and %s", d.Step, why)
	}
}
