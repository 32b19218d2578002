package main

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

func parseFlags(args []string) (options, error) {
	return parse(gate.New("bench"), append([]string{"-records", "recorded.csv"}, args...))
}

// enforced judges the results as -enforce does, but by the records in testdata, which -record does not change.
func enforced(t *testing.T, r *results) (passed bool, output string) {
	t.Helper()
	return enforcedBy(t, "testdata/recorded.csv", r)
}

func enforcedBy(t *testing.T, records string, r *results) (passed bool, output string) {
	t.Helper()
	g := gate.New("bench")
	if _, err := parse(g, []string{"-enforce", "-records", records}); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	passed = g.Finish(&out, r.judge(g))
	return passed, strings.Join(strings.Fields(out.String()), " ")
}

func TestJudge_Times(t *testing.T) {
	for name, tc := range map[string]struct {
		operation, size    string
		baseline, operator []float64
		passes             bool
	}{
		"a missed goal":                         {scaleDown, sizeLarge, []float64{1.8}, []float64{2.4}, true},
		"the kubelet is late":                   {scaleDown, sizeLarge, []float64{1.2}, []float64{4.4}, true},
		"a removal waits 5 s":                   {scaleDown, sizeLarge, []float64{1.8}, []float64{7.4}, false},
		"a small database is not gated":         {volumeLost, sizeSmall, []float64{1.8}, []float64{7.4}, true},
		"the corruption checks wait":            {allDeleted, sizeLarge, []float64{21}, []float64{21}, false},
		"the leader stops slowly":               {allDeleted, sizeLarge, []float64{21}, []float64{17}, true},
		"a join waits once more":                {volumeLost, sizeLarge, []float64{4.2}, []float64{18.7}, true},
		"one slow run of three":                 {restartDone, sizeLarge, []float64{10, 10, 11}, []float64{10, 40, 11}, true},
		"two slow runs of three":                {restartDone, sizeLarge, []float64{10, 10, 11}, []float64{20, 20, 11}, false},
		"both sides are slow on a busy machine": {restartDone, sizeLarge, []float64{21}, []float64{23}, true},
	} {
		r, _ := compared(t, runs(true, tc.operation, tc.size, tc.baseline...), runs(false, tc.operation, tc.size, tc.operator...))
		r.Rest = &rest{} // something to enforce
		if passed, output := enforced(t, r); passed != tc.passes || !strings.Contains(output, " 0 not recorded") {
			t.Errorf("%s: passed is %t: %s", name, passed, output)
		}
	}
}

func TestJudge_Goals(t *testing.T) {
	for _, name := range operationNames() {
		for _, size := range sizes() {
			goal := cmp.Or(map[string]float64{createVoters: 1.2, scaleUp: 1, scaleDown: 1.5, volumeLost: 1, repairDone: 1}[name], 1.1)
			if fullStop(name) {
				goal = 0.5
			}
			for took, want := range map[float64]string{goal: "1 of 1 goals met", goal + 0.01: "0 of 1 goals met"} {
				r, _ := compared(t, runs(true, name, size, 1), runs(false, name, size, took))
				r.Rest = &rest{} // something to enforce
				if passed, output := enforced(t, r); !passed || !strings.HasSuffix(output, want) {
					t.Errorf("%s (%s) at %g times the baseline: want a pass with %s: %s", name, size, took, want, output)
				}
			}
		}
	}
}

func TestJudge_Writes(t *testing.T) {
	wrote := func(hand bool, name string, failed, gap float64) []sample {
		l := runs(hand, name, sizeSmall, 1)
		l[0].writing = map[string]float64{name + writesFailed: failed, name + longestGap: gap}
		return l
	}
	for _, tc := range []struct {
		name        string
		failed, gap float64
		passes      bool
		row         string
	}{
		{upgradeDone, 0, 0.9, true, "3 / 0 9.00 / 0.90"},
		{upgradeDone, 0, 1.2, false, "3 / 0 9.00 / 1.20"},
		{scaleDown, 1, 0.1, false, "3 / 1 9.00 / 0.10"},
		{allDeleted, 0, 8, true, "3 / 0 9.00 / 8.00"},
		{allDeleted, 1, 8, false, "3 / 1 9.00 / 8.00"},
	} {
		// The baseline has no limits, and good runs do not make up for a bad one.
		r, table := compared(t, wrote(true, tc.name, 3, 9), wrote(false, tc.name, tc.failed, tc.gap),
			wrote(false, tc.name, 0, 0), wrote(false, tc.name, 0, 0))
		if passed, output := enforced(t, r); passed != tc.passes || !strings.Contains(table, tc.row) {
			t.Errorf("%+v: passed is %t:\n%s\n%s", tc, passed, table, output)
		}
	}
}

func TestJudge_LostWriteKeepsTheOtherResults(t *testing.T) {
	lost := runs(false, volumeLost, sizeSmall, 0.1)
	lost[0].failure = framework.ErrLost
	r, _ := compared(t, runs(true, volumeLost, sizeSmall, 1), lost,
		[]sample{{operation: allDeleted, size: sizeSmall, hand: true, failure: errNotYet}},
		runs(true, scaleDown, sizeSmall, 1), runs(false, scaleDown, sizeSmall, 1))
	passed, output := enforced(t, r)
	for _, want := range []string{
		"scale 5 -> 3 (small), s 1 (1.00x)", "all Pods deleted (small): baseline: not yet",
		"bench: FAIL: volume lost (small): operator: lost",
	} {
		if passed || !strings.Contains(output, want) {
			t.Errorf("passed is %t, want a failure with %q: %s", passed, want, output)
		}
	}
}

func TestJudge_OneSideAlone(t *testing.T) {
	r, _ := compared(t, runs(false, scaleUp, sizeSmall, 1))
	if passed, output := enforced(t, r); passed {
		t.Errorf("passed without a baseline: %s", output)
	}
}

func TestJudge_WritesAtRest(t *testing.T) {
	for _, writes := range [][]string{nil, {"patch pods"}} {
		if passed, output := enforced(t, &results{Rest: &rest{Writes: writes}}); passed != (writes == nil) {
			t.Errorf("with the writes %q, passed is %t: %s", writes, passed, output)
		}
	}
}

// An operation without a record, such as a new or renamed one, could never regress.
func TestJudge_RecordsMatchOperations(t *testing.T) {
	content, err := os.ReadFile("recorded.csv")
	if err != nil {
		t.Fatal(err)
	}
	recorded, measured := sets.New[string](), sets.New(operationNames()...).Delete(createVoters)
	for _, record := range regexp.MustCompile(`(?m)^bench,"(.+) \(`).FindAllStringSubmatch(string(content), -1) {
		recorded.Insert(record[1])
	}
	for _, f := range slowFaults() {
		measured.Insert(f.name)
	}
	for _, d := range nodeDeaths() {
		measured.Insert(d.name + failedConnections)
	}
	measured.Insert(coldRestartPause)
	measured.Delete(inBursts)
	if !recorded.Equal(measured) {
		t.Errorf("not recorded: %q; not measured: %q",
			sets.List(measured.Difference(recorded)), sets.List(recorded.Difference(measured)))
	}
}

// The benchmark stops waiting for clients to recover, so a record that is too high would accept every result.
func TestJudge_FailsIfClientsNeverRecover(t *testing.T) {
	for _, f := range slices.DeleteFunc(slowFaults(), func(f slowFault) bool { return f.name == inBursts }) {
		for took, want := range map[time.Duration]bool{window: true, faultTime: false} {
			g := gate.New("bench")
			if _, err := parse(g, []string{"-enforce", "-records", "recorded.csv"}); err != nil {
				t.Fatal(err)
			}
			r := &results{TLS: true}
			r.compareSlow(runs(false, f.name, sizeSmall, took.Seconds()))
			var out strings.Builder
			if passed := g.Finish(&out, r.judge(g)); passed != want {
				t.Errorf("%s, recovered after %s: passed is %t:\n%s", f.name, took, passed, out.String())
			}
		}
	}
}

// The records must be low enough to reject an operator that is no better than the StatefulSet.
func TestJudge_DeadNode(t *testing.T) {
	for _, d := range nodeDeaths() {
		for took, want := range map[float64]bool{7: true, 49: false} {
			r, name := &results{TLS: true}, d.name+failedConnections
			r.compareDeadNode(slices.Concat(runs(true, name, sizeSmall, 50), runs(false, name, sizeSmall, took)))
			passed, output := enforcedBy(t, "recorded.csv", r)
			if goalMet := strings.HasSuffix(output, "1 of 1 goals met"); passed != want || goalMet != (want && d.goal > 0) {
				t.Errorf("%s for %g s: passed is %t: %s", name, took, passed, output)
			}
		}
	}
}

func TestJudge_ColdRestartTakesTheWorstRouteAndRun(t *testing.T) {
	for pause, want := range map[float64]string{
		0.9: "0 of 1 figures regressed, 0 not recorded; 1 of 1 goals met",
		1.1: "0 of 1 figures regressed, 0 not recorded; 0 of 1 goals met",
		7:   "1 of 1 figures regressed, 0 not recorded; 0 of 1 goals met",
	} {
		for _, route := range routes() {
			r, samples := &results{TLS: true}, runs(false, coldRestart, sizeSmall, 9, 9, 9)
			samples[1].writing = map[string]float64{coldRestart + string(route) + longestGap: pause}
			r.compareColdRestart(samples, 300)
			if _, output := enforcedBy(t, "recorded.csv", r); !strings.HasSuffix(output, want) {
				t.Errorf("a pause of %g s through the %s: want %q: %s", pause, route, want, output)
			}
		}
	}
}

func TestJudge_PlannedOperations(t *testing.T) {
	for name, tc := range map[string]struct {
		bad       cost
		tolerated int
	}{
		"an election":         {cost{Pause: 1.1}, 1},
		"many dropped writes": {cost{Dropped: 120}, 1},
		"a failed read":       {cost{FailedReads: 1}, 1},
		"a second transfer":   {cost{LeaderChanges: 2}, 1},
		"the example pauses":  {cost{Example: exampleCost{Pause: 1.6}}, 1},
		"the example fails":   {cost{Example: exampleCost{Failed: 1}}, 0},
		"a lost watch":        {cost{LostWatches: 1}, 0},
		"a missed goal":       {cost{Pause: 0.7}, 3},
	} {
		p := &plannedResult{Name: "restart", Port: portSeparate, Runs: make([]cost, plannedRuns)}
		for i := range p.Runs {
			p.Runs[i] = tc.bad
			if passed, output := enforced(t, &results{Planned: []*plannedResult{p}}); passed != (i < tc.tolerated) {
				t.Errorf("%s in %d of 3 runs: passed is %t: %s", name, i+1, passed, output)
			}
		}
	}
}

func TestJudge_DNSCaches(t *testing.T) {
	for name, tc := range map[string]struct {
		operation                     string
		short, long, baseline, failed float64
		passes                        bool
	}{
		"both new members meet etcd's timeout": {scaleUp, 6.3, 18.8, 68, 0, true},
		"one waits for the cache":              {scaleUp, 13, 43, 68, 0, false},
		"as slow as the StatefulSet":           {scaleUp, 68, 68, 68, 0, false},
		"a write fails":                        {scaleUp, 13, 13, 68, 1, false},
		"a new StatefulSet is lucky":           {createVoters, 2.9, 4, 3.2, 0, true},
		"a new cluster waits for the cache":    {createVoters, 3.3, 33, 33, 0, false},
	} {
		long := slices.Concat(runs(false, tc.operation, sizeSmall, tc.long), runs(true, tc.operation, sizeSmall, tc.baseline))
		long[0].writing = map[string]float64{tc.operation + writesFailed: tc.failed}
		r := &results{}
		r.compareCaches(runs(false, tc.operation, sizeSmall, tc.short), long)
		if passed, output := enforced(t, r); passed != tc.passes {
			t.Errorf("%s: passed is %t: %s", name, passed, output)
		}
	}
}
