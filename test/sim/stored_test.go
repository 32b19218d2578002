package sim

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// stored lists the schedules in a directory of testdata.
func stored(t *testing.T, directory string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", directory, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("testdata/%s has no schedules: %v", directory, err)
	}
	return files
}

// TestRegressions replays the schedules that once failed, or the file that -sim.replay names. Only the gate replays the
// long ones.
func TestRegressions(t *testing.T) {
	files := stored(t, "regressions")
	if *gateFlag {
		files = append(files, stored(t, "long-regressions")...)
	}
	if *replayFlag != "" {
		files = []string{*replayFlag}
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			if p := checkStored(t, file); *replayFlag != "" && !t.Failed() {
				t.Log(p.report())
			}
		})
	}
}

// checkStored requires a stored schedule to pass, exactly as it is written.
func checkStored(t *testing.T, file string) *player {
	t.Helper()
	s := readSchedule(t, file)
	p := replay(t, s)
	switch misfits := p.misfits(); {
	case p.failed():
		t.Errorf("%s fails: %s", file, p.report())
	case len(misfits) > 0 && *updateFlag:
		write(t, file, p.recorded(s.comment...).String())
	case len(misfits) > 0:
		t.Errorf("%s no longer plays as written. Edit it, or run with -sim.update and review the diff:\n%s", file,
			strings.Join(misfits, "\n"))
	}
	return p
}

func TestReplay_Misfits(t *testing.T) {
	const cluster = createEmpty + ": version=; replicas=1; ephemeral=true\n"
	for text, want := range map[string]string{
		cluster:                                   "",
		cluster + "? etcd is killed":              "",
		"# only a comment":                        "no action creates a cluster",
		cluster + "the moon rises":                "no such action",
		cluster + "a node boots: node=node-0":     "cannot apply",
		cluster + "a node is drained":             "no valid value",
		cluster + "a node is drained: node=other": "no valid value",
		cluster + "a client writes: key=a":        "does not use",
		cluster + "etcd is killed":                "has no effect",
	} {
		s, err := parseSchedule(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(replay(t, s).misfits(), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s\nhas the misfits %q, want %q", text, got, want)
		}
	}
}

// A generated schedule, written out and read again, must give the same trace and the same objects, down to the keys.
func TestReplay_Deterministic(t *testing.T) {
	for seed, names := range [][]string{{"certificates", "interruptions"}, {"takeover", "dns"}, {"tenants", "restores"}} {
		first := play(t, uint64(seed), generate(names, ""))
		s, err := parseSchedule(first.recorded().String())
		if err != nil {
			t.Fatal(err)
		}
		second := replay(t, s)
		if len(second.misfits()) > 0 || outcome(first) != outcome(second) {
			t.Errorf("this schedule plays differently the second time, with the misfits %q:\n%s", second.misfits(), s)
		}
	}
}

// outcome is the trace and all objects. It leaves out lastTransitionTime: meta.SetStatusCondition takes that from the
// real clock, and the operator never reads it from its own conditions.
func outcome(p *player) string {
	objects, err := json.Marshal(sorted(p.store.objects, ""))
	must(err)
	return p.report() + regexp.MustCompile(`"lastTransitionTime":"[^"]*"`).ReplaceAllString(string(objects), "")
}

func TestShrink_KeepsOnlyWhatMatters(t *testing.T) {
	s, err := parseSchedule(createEmpty + ": version=; replicas=1; ephemeral=false\na client writes\n" +
		"the user scales: replicas=3\nthe operator restarts\ntime passes: ticks=2")
	if err != nil {
		t.Fatal(err)
	}
	short := shrink(t, replay(t, s), 20, func(p *player) bool { return *p.cluster().Spec.Replicas == 3 })
	if got, want := short.recorded().String(), s.without(3, 5).without(1, 2).String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestActions_Names(t *testing.T) {
	seen := map[string]bool{}
	for _, a := range allActions(newWorld(1)) {
		if seen[a.name] || strings.ContainsAny(a.name, ":;") {
			t.Errorf("the name %q is used twice, or cannot be written in a schedule", a.name)
		}
		seen[a.name] = true
	}
}
