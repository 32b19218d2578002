package judge

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

func TestCheckUnhealed_RepairedOrReportedByDeadline(t *testing.T) {
	const never = 1000
	done := func(second time.Duration) *history.Remedy {
		return &history.Remedy{At: second * time.Second, Advice: "Run it", Done: "it"}
	}
	// The fault begins at 10 s, its deadline is at 110 s, and the cleanup begins at 400 s.
	for name, c := range map[string]struct {
		called, whole int
		remedy        *history.Remedy
		want          string
	}{
		"repaired in time":              {never, 90, nil, "repaired after 80 s"},
		"repaired despite vague advice": {50, 90, &history.Remedy{Advice: "Wait"}, "repaired after 80 s"},
		"the action works":              {100, 130, done(101), "action named after 91 s (deadline 100 s), whole 29 s later"},
		"repaired too late":             {never, 111, nil, "named no action"},
		"repaired only by the cleanup":  {never, 405, nil, "named no action"},
		"the advice is vague":           {50, never, &history.Remedy{Advice: "Wait"}, `no one could act on "Wait"`},
		"the action comes too late":     {120, 130, done(121), "named after 111 s"},
		"no one asked for the action":   {never, 130, done(101), "ActionRequired was not True"},
		"the action fails":              {50, 130, &history.Remedy{At: time.Minute, Done: "it", Error: "no such Pod"}, "no such Pod"},
		"the action does not help":      {50, 405, done(51), "did not make the cluster whole"},
		"the fault has no effect":       {never, 0, nil, "had no effect"},
	} {
		h := looks(420, 3, func(second int, l *history.Look) {
			l.Conditions = map[string]history.Condition{"Ready": {Status: "True"}}
			if second >= 12 && second < c.whole {
				l.Members[2].Serves = false
				if second >= c.called {
					l.Conditions["ActionRequired"] = history.Condition{Status: "True"}
				}
			}
		})
		h.Faults = []history.Fault{{
			From: 10 * time.Second, To: 400 * time.Second, Deadline: 100 * time.Second, Remedy: c.remedy,
		}}
		v := &Verdict{}
		v.checkUnhealed(h)
		var got string
		switch {
		case len(v.Findings)+len(v.Outcomes) != 1:
			t.Fatalf("%s: findings %v, outcomes %v", name, v.Findings, v.Outcomes)
		case len(v.Findings) == 1:
			got = v.Findings[0].Text
		default:
			got = v.Outcomes[0].String()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckUnhealed_SlowMemberAvoided(t *testing.T) {
	for name, c := range map[string]struct {
		avoided time.Duration
		leader  int
		stuck   bool
	}{
		"avoided":        {40 * time.Second, 1, false},
		"not avoided":    {0, 1, true},
		"it still leads": {40 * time.Second, 0, true},
	} {
		h := looks(60, 3, func(_ int, l *history.Look) {
			for i := range l.Members {
				l.Members[i].Leads = i == c.leader
			}
		})
		h.Faults = []history.Fault{{
			From: 10 * time.Second, To: 50 * time.Second, Deadline: time.Minute,
			Members: []string{h.Looks[0].Members[0].Name}, Slow: "Disk", Avoided: c.avoided,
		}}
		v := &Verdict{}
		if v.checkUnhealed(h); len(v.Findings)+len(v.Outcomes) != 1 || c.stuck != (len(v.Findings) == 1) {
			t.Errorf("%s: findings %v, outcomes %v", name, v.Findings, v.Outcomes)
		}
	}
}
