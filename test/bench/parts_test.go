package main

import (
	"context"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

func TestMeasureParts_ContinuesAndRepeatsOnlyTimes(t *testing.T) {
	g := gate.New("bench")
	if _, err := parse(g, []string{"-enforce", "-records", "recorded.csv"}); err != nil {
		t.Fatal(err)
	}
	var ran []string
	costing := func(name string, c cost, err error) part {
		return part{name: name, measure: func(_ context.Context, _ *framework.Environment, _ options, r *results) error {
			ran, r.Planned = append(ran, name), append(r.Planned, &plannedResult{Name: name, Runs: []cost{c}})
			return err
		}}
	}
	r := &results{}
	err := r.measureParts(t.Context(), g, nil, []part{
		costing("error", cost{}, errNotYet), costing("pause", cost{Pause: 2}, nil),
		costing("session", cost{LostSessions: 1}, nil), costing("leader", cost{LeaderChanges: 2}, nil),
	})
	if got := strings.Join(ran, " "); !errors.Is(err, errNotYet) || got != "error pause pause session leader" {
		t.Errorf("ran %q, with the error %v", got, err)
	}
	if len(r.Planned) != 4 || len(r.Repeats) != 1 || len(r.Repeats[0].Planned) != 1 {
		t.Errorf("want four results and one repeat: %+v", r)
	}
}

func TestParse_ShortForm(t *testing.T) {
	const short = "operations hung-disk planned cold cold-restart dead-node dns-cache rest"
	all := "operations " + strings.Join(faultParts(), " ") + " throughput planned cold cold-restart dead-node dns-cache rest issue"
	for args, want := range map[string]struct {
		parts   string
		repeats int
	}{
		"-enforce": {short, 1}, "-repeats=2": {short, 2}, "-only=dns-cache": {"dns-cache", 5},
		"-only=all": {all, 5}, "-record": {all, 5},
	} {
		o, err := parseFlags([]string{args})
		var names []string
		for _, p := range o.selectedParts() {
			names = append(names, p.name)
		}
		if err != nil || strings.Join(names, " ") != want.parts || o.repeats != want.repeats {
			t.Errorf("%s selects %v with %d repeats (%v), want %+v", args, names, o.repeats, err, want)
		}
	}
}

func TestParse_PlannedOperationsHaveAMedian(t *testing.T) {
	for args, want := range map[string]int{"-enforce": 3, "-only=planned": 3, "-rounds=5": 5} {
		if o, err := parseFlags([]string{args}); err != nil || o.plannedRounds != want {
			t.Errorf("%s selects %d rounds (%v), want %d", args, o.plannedRounds, err, want)
		}
	}
}

func TestParts_AllRunNightly(t *testing.T) {
	workflow, err := os.ReadFile("../../.github/workflows/night.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, size := range sizes() {
		missing := sets.New(parts()...)
		for _, job := range regexp.MustCompile(`make bench ARGS="(-enforce .*)"`).FindAllStringSubmatch(string(workflow), -1) {
			o, err := parseFlags(strings.Fields(job[1]))
			if err != nil {
				t.Fatalf("%s: %v", job[0], err)
			}
			if slices.Contains(o.sizes, size) {
				missing.Delete(o.parts...)
			}
		}
		if missing.Len() > 0 {
			t.Errorf("no nightly job runs %v with the %s database", sets.List(missing), size)
		}
	}
}
