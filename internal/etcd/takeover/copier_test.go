package takeover

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/source"
)

// script is a source that records its calls. after changes it when the calls so far are the key.
type script struct {
	now   source.Answer
	file  Copy
	calls string
	after map[string]func(*script)
}

func (s *script) called(name string) {
	s.calls = strings.TrimSpace(s.calls + " " + name)
	if change := s.after[s.calls]; change != nil {
		change(s)
	}
}

func (s *script) Ask(context.Context) (source.Answer, error) {
	defer s.called("ask")
	return s.now, nil
}

func (s *script) Fence(_ context.Context, fence uint64) error {
	defer s.called("fence")
	if !s.now.Fenced(fence) {
		s.now.Alarms = append(slices.Clone(s.now.Alarms), source.Fence(fence))
	}
	return nil
}

func (s *script) Copy(context.Context) (Copy, error) {
	defer s.called("copy")
	c := s.file
	c.Revision, c.AuthRevision, c.Alarms = s.now.Revision, s.now.AuthRevision, s.now.Alarms
	return c, nil
}

func consented() (Copier, *script) {
	return Copier{Consent: 7, Fence: etcdid.FenceID(1), Tried: true, Version: "3.6.17"},
		&script{now: source.Answer{ClusterID: 7, Version: "3.5.9", Revision: 10, AuthRevision: 2}}
}

func TestTakeover_CopiesAgainUntilComplete(t *testing.T) {
	t.Parallel()
	const once, twice = "ask fence copy ask", "ask fence copy ask fence copy ask"
	ours := []etcd.Alarm{source.Fence(etcdid.FenceID(1))}
	for name, tt := range map[string]struct {
		after map[string]func(*script)
		want  string
	}{
		"nothing changes":          {nil, once},
		"a password changes":       {map[string]func(*script){"ask fence copy": func(s *script) { s.now.AuthRevision++ }}, twice},
		"the fence is disarmed":    {map[string]func(*script){"ask fence copy": func(s *script) { s.now.Alarms = nil }}, twice},
		"a write passes the fence": {map[string]func(*script){"ask fence copy": func(s *script) { s.now.Revision++ }}, twice},
		"the copy lacks the fence": {map[string]func(*script){
			"ask fence":      func(s *script) { s.now.Alarms = nil },
			"ask fence copy": func(s *script) { s.now.Alarms = ours },
		}, twice},
	} {
		m, s := consented()
		s.after = tt.after
		c, _, err := m.Run(t.Context(), s)
		if err != nil || s.calls != tt.want || !m.Exact(c) || c.Revision != s.now.Revision || c.AuthRevision != s.now.AuthRevision {
			t.Errorf("%s: the calls %q gave %+v (%v), want the calls %q", name, s.calls, c, err, tt.want)
		}
	}
}

func TestTakeover_RefusesAlarmAfterFence(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]string{"ask fence": "ask fence copy", "ask fence copy": "ask fence copy ask"} {
		m, s := consented()
		s.after = map[string]func(*script){when: func(s *script) {
			s.now.Alarms = append(slices.Clone(s.now.Alarms), etcd.Alarm{MemberID: 3, Type: etcd.AlarmNoSpace})
		}}
		if _, _, err := m.Run(t.Context(), s); !salvage.Refused(err) || s.calls != want {
			t.Errorf("after %q: the calls %q gave %v", when, s.calls, err)
		}
	}
}

// This holds even if the source already has our fence.
func TestTakeover_TrialIsNeverExact(t *testing.T) {
	t.Parallel()
	m, s := consented()
	m.Consent, s.now.Alarms = 0, []etcd.Alarm{source.Fence(m.Fence)}
	if c, _, err := m.Run(t.Context(), s); err != nil || m.Exact(c) || s.calls != "ask copy" {
		t.Errorf("the calls %q gave %+v (%v)", s.calls, c, err)
	}
}

func TestTakeover_RefusesBeforeFencing(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*Copier, *script){
		"its ID is 8, not 7":      func(_ *Copier, s *script) { s.now.ClusterID = 8 },
		"upgrade it to 3.4":       func(_ *Copier, s *script) { s.now.Version = "3.3.27" },
		"of another takeover":     func(_ *Copier, s *script) { s.now.Alarms = []etcd.Alarm{source.Fence(etcdid.FenceID(2))} },
		"its data may be damaged": func(_ *Copier, s *script) { s.now.Alarms = []etcd.Alarm{{Type: etcd.AlarmCorrupt}} },
		"spec.access.authentication": func(m *Copier, s *script) {
			m.AuthenticationUnset, s.file = true, Copy{Authentication: true, Managed: true}
		},
	} {
		m, s := consented()
		m.Tried = false
		change(&m, s)
		_, _, err := m.Run(t.Context(), s)
		if !salvage.Refused(err) || !strings.Contains(err.Error(), want) || strings.Contains(s.calls, "fence") {
			t.Errorf("the calls %q gave %v, want a refusal with %q", s.calls, err, want)
		}
	}
}

func TestAbridge_ReportFitsTerminationMessage(t *testing.T) {
	r := &podresult.SourceReport{}
	r.Hosts, r.Advertised = slices.Repeat([]string{strings.Repeat("h", 80)}, 100), []string{"http://old:2379"}
	abridge(r)
	encoded, err := json.Marshal(podresult.SeedReport{QuorumLossID: "41bfdbf7dc941c69", Source: r})
	if err != nil || len(encoded) > 4096 || len(r.Hosts)+r.Omitted != 100 || len(r.Advertised) != 1 {
		t.Errorf("%d bytes, %d hosts and %d omitted (%v)", len(encoded), len(r.Hosts), r.Omitted, err)
	}
}
