package observe

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// forecasts reads a database every 15 s, and returns each forecast that the status would get.
func forecasts(d time.Duration, share func(time.Duration) float64) []time.Time {
	o, c := &Observer{}, statetest.Formed(1).Build()
	var all []time.Time
	for at := time.Duration(0); at <= d; at += 15 * time.Second {
		c.Now, c.Etcd.FullAt = statetest.Now.Add(at), time.Time{}
		c.Members[0].Probe.Quota, c.Members[0].Probe.DBSizeInUse = 1e9, int64(share(at)*1e9)
		o.forecastQuotaExhaustion(c)
		if !c.AlmostFull(c.Members[0]) {
			continue
		}
		w := v1alpha1.Wait{Reason: reasons.DatabaseAlmostFull.Reason}
		if !c.Etcd.FullAt.IsZero() {
			w.Deadline = &metav1.Time{Time: c.Etcd.FullAt}
		}
		c.Object.Status.Waits, all = []v1alpha1.Wait{w}, append(all, c.Etcd.FullAt)
	}
	return slices.Compact(all)
}

func TestFill_Forecast(t *testing.T) {
	const none = time.Duration(0)
	for name, row := range map[string]struct {
		during time.Duration
		share  func(time.Duration) float64
		want   []time.Duration
	}{
		"steady growth is reported once": {
			9 * time.Hour, func(d time.Duration) float64 { return d.Hours() / 10 }, []time.Duration{10 * time.Hour},
		},
		"a database that does not grow has no deadline": {
			time.Hour, func(time.Duration) float64 { return 0.9 }, []time.Duration{none},
		},
		"growth that stops loses its deadline": {
			24 * time.Hour, func(d time.Duration) float64 { return min(d.Hours()/10, 0.85) }, []time.Duration{10 * time.Hour, none},
		},
		"the calm before a burst does not count": {
			time.Hour + 15*time.Second, func(d time.Duration) float64 { return 0.1 + 3*max(0, d-time.Hour).Minutes() },
			[]time.Duration{time.Hour + 18*time.Second},
		},
		"regular compactions cause no further writes": {
			24 * time.Hour, func(d time.Duration) float64 { return 0.8 + (d%(5*time.Minute)).Minutes()/50 },
			[]time.Duration{none, 10 * time.Minute, none},
		},
	} {
		got := forecasts(row.during, row.share)
		if !slices.EqualFunc(got, row.want, func(at time.Time, want time.Duration) bool {
			return at.IsZero() && want == none || (at.Sub(statetest.Now)-want).Abs() <= want/100
		}) {
			t.Errorf("%s: the forecasts are %v, want %v after %s", name, got, row.want, statetest.Now)
		}
	}
}

func TestFill_KeepsReportedTimeAfterRestart(t *testing.T) {
	now, reported := statetest.Now, statetest.Now.Add(time.Hour)
	if got := (quotaTrend{}).addReading(quotaUsage{now, 0.9}).fullAt(now, reported); !got.Equal(reported) {
		t.Errorf("the forecast is %s, want %s", got, reported)
	}
}

func TestOOMKills_AreRemembered(t *testing.T) {
	c, kills := statetest.Formed(1).Build(), oomKills{}
	m := &c.Members[0]
	m.Pod.Memory.Limit = 200 << 20
	killed := func() { m.Pod.LastExit = &state.Exit{Code: 137, OOMKilled: true, At: c.Now.Add(-time.Second)} }
	restart := func() { kills = oomKills{} }
	for _, step := range []struct {
		name   string
		after  time.Duration
		change func()
		want   bool
	}{
		{"at first", 0, func() {}, false},
		{"the member is ready again before the kill is seen", time.Minute, killed, true},
		{"the operator restarts", time.Minute, restart, true},
		{"the Pod is recreated", time.Minute, func() { m.Pod.LastExit = nil }, true},
		{"the request changes", 55 * time.Minute, func() { m.Pod.Memory.Request++ }, true},
		{"an hour has passed", 3 * time.Minute, func() {}, false},
		{"it is killed again", time.Minute, killed, true},
		{"the limit is raised in place", time.Minute, func() { m.Pod.Memory.Limit *= 2 }, false},
		{"the operator restarts, and the Pod still shows the kill", time.Minute, restart, false},
		{"it is killed at the new limit", time.Minute, killed, true},
	} {
		c.Now, m.OOMKill = c.Now.Add(step.after), nil
		step.change()
		if kills = kills.recordOOMKills(c); (m.OOMKill != nil) != step.want {
			t.Errorf("%s: the kill is %v, want one: %t", step.name, m.OOMKill, step.want)
		}
		var reported reasons.Problems
		if k := m.OOMKill; k != nil {
			reported = reasons.Problems{reasons.PastOOMKill(k.Memory.Limit).Of(m.Name)}
			reported[0].Since = k.At
		}
		c.Object.Status.Waits = reasons.Waits(c.Now, reported, c.Object.Status.Waits)
	}
}

func TestAddedByHand_WithoutQuorum(t *testing.T) {
	c := statetest.Formed(3).Unlisted().Build()
	foreign, slot, started := []string{"http://10.0.0.9:2380"}, []string{statetest.PeerURL(3)}, []string{"http://any"}
	for name, row := range map[string]struct {
		listed etcd.Member
		want   int
	}{
		"a voter at a foreign URL":               {etcd.Member{ID: 1, PeerURLs: foreign, ClientURLs: started}, 1},
		"a voter in a slot that never started":   {etcd.Member{ID: 1, PeerURLs: slot}, 1},
		"a removed member in an outdated list":   {etcd.Member{ID: 1, PeerURLs: slot, ClientURLs: started}, 0},
		"a learner, which costs no quorum":       {etcd.Member{ID: 1, PeerURLs: foreign, Learner: true}, 0},
		"an own member whose peer URL is edited": {etcd.Member{ID: c.Members[1].ID, PeerURLs: foreign}, 0},
	} {
		if got := votersAddedByHand(c, []etcd.Member{row.listed, row.listed}); len(got) != row.want {
			t.Errorf("%s: %v, want %d", name, got, row.want)
		}
	}
	added := state.UnmanagedMember{ID: 0xbeef, PeerURLs: foreign}
	c.Object.Status.Waits = []v1alpha1.Wait{{Reason: v1alpha1.ReasonUnmanagedMember, Subject: new(state.EncodeUnmanagedMembers([]state.UnmanagedMember{added}))}}
	if got := votersAddedByHand(c, nil); len(got) != 1 || got[0].String() != added.String() {
		t.Errorf("while no member answers: %v, want %v from the status", got, added)
	}
	if got := votersAddedByHand(c, []etcd.Member{{ID: c.Members[0].ID}}); len(got) > 0 {
		t.Errorf("%v, although a member's list no longer has it", got)
	}
}
