package main

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

func TestJudge(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*result)
		passes bool
	}{
		"the recorded run":       {func(*result) {}, true},
		"a missed goal":          {func(r *result) { r.memory = 280 << 20 }, true},
		"twice the memory":       {func(r *result) { r.memory *= 2 }, false},
		"three times the CPU":    {func(r *result) { r.resting.cpu *= 3 }, false},
		"a write at rest":        {func(r *result) { r.resting.writes = 1 }, false},
		"exits are noticed late": {func(r *result) { r.noticedBeside[0] *= 10 }, false},
	} {
		b := bench{gate: gate.New("bench-scale")}
		args := []string{"-enforce", "-records", "../testdata/recorded.csv"}
		if err := b.gate.Parse(flag.NewFlagSet("", flag.ContinueOnError), args); err != nil {
			t.Fatal(err)
		}
		r := result{
			clusters: 1000, memory: 248 << 20, resting: used{time: 100 * time.Second, cpu: 7 * time.Second},
			noticedBeside: []time.Duration{time.Second},
		}
		tc.change(&r)
		b.judge([]result{r})
		var out strings.Builder
		if passed := b.gate.Finish(&out, nil); passed != tc.passes {
			t.Errorf("%s: passed is %t:\n%s", name, passed, out.String())
		}
	}
}
