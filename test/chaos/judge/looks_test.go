package judge

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// looks returns one observation per second of three voters. Only the first `serving` of them serve.
func looks(seconds, serving int, edit func(second int, l *history.Look)) *history.History {
	h := &history.History{}
	for second := range seconds + 1 {
		look := history.Look{At: time.Duration(second) * time.Second, Replicas: 3, OperatorRuns: true}
		for i := range 3 {
			look.Members = append(look.Members, history.Member{Name: fmt.Sprint(i), ID: uint64(i + 1), Serves: i < serving, Pod: "pod"})
		}
		edit(second, &look)
		h.Looks = append(h.Looks, look)
	}
	return h
}

func TestCheckConditions_MayContradictEtcdFor30Seconds(t *testing.T) {
	for _, c := range []struct {
		condition, status, reason string
		serving, seconds          int
		operator, untrue          bool
	}{
		{"Available", "True", "Quorate", 0, 31, true, true},
		{"Available", "True", "Quorate", 0, 30, true, false},
		{"Available", "True", "Quorate", 0, 60, false, false},
		{"Available", "True", "Quorate", 2, 60, true, false},
		{"Available", "False", "QuorumLost", 2, 31, true, true},
		{"Available", "Unknown", "ObservationFailed", 3, 60, true, false},
		{"Ready", "True", "AsSpecified", 2, 31, true, true},
		{"Ready", "True", "Hibernated", 0, 60, true, false},
		{"Ready", "False", "RotatingCA", 3, 60, true, false},
		{"Degraded", "True", "MemberUnhealthy", 3, 31, true, true},
	} {
		v := &Verdict{}
		v.checkConditions(looks(c.seconds, c.serving, func(_ int, l *history.Look) {
			l.OperatorRuns, l.Conditions = c.operator, map[string]history.Condition{c.condition: {Status: c.status, Reason: c.reason}}
		}))
		if v.Has(Untrue) != c.untrue {
			t.Errorf("%+v: got %v", c, v.Findings)
		}
	}
}

func TestCheckQuorum_StopAfterAnotherVoterFailed(t *testing.T) {
	for name, c := range map[string]struct {
		failsAt, stopped int
		broken           bool
	}{
		"the other failed long before": {2, 0, true},
		"the other has just failed":    {9, 0, false},
		"the failed voter is stopped":  {2, 2, false},
	} {
		v := &Verdict{}
		v.checkQuorum(looks(10, 3, func(second int, l *history.Look) {
			l.Members[2].Serves = second < c.failsAt
			if second == 10 {
				l.Members[c.stopped].Pod = ""
			}
		}))
		if v.Has(Quorum) != c.broken {
			t.Errorf("%s: got %v", name, v.Findings)
		}
	}
}

func TestCheckQuorum_DoubtfulOnlyWithObservationGap(t *testing.T) {
	h := saved(t, "mutant-no-quorum-check")
	quorum := func() Finding {
		v := &Verdict{}
		v.checkQuorum(h)
		return v.Findings[0]
	}
	found := quorum()
	if found.Timed {
		t.Errorf("%s is doubtful without a gap", found)
	}
	h.Looks = slices.DeleteFunc(h.Looks, func(l history.Look) bool {
		return l.At > found.At-4500*time.Millisecond && l.At < found.At-1500*time.Millisecond
	})
	if found := quorum(); !found.Timed {
		t.Errorf("%s is certain despite a gap", found)
	}
}

func TestJudge_CrashAndUnfinishedAreFinal(t *testing.T) {
	h := saved(t, "sample")
	h.Crashes, h.Unfinished = []history.Act{{What: "panic: oops"}}, "0 of 3 members serve"
	v := Judge(h)
	if !v.Has(Crash) || !v.Has(Unfinished) || slices.ContainsFunc(v.Findings, func(f Finding) bool { return f.Timed }) {
		t.Errorf("got %+v", v.Findings)
	}
}
