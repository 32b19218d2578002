package sim

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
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

// TestRegressions plays some of the mutants' schedules on the real operator, or the file that -sim.replay names.
func TestRegressions(t *testing.T) {
	switch {
	case *replayFlag != "":
		if p := checkStored(t, *replayFlag, false); !p.failed() {
			t.Logf("%s\n\nTo store it:\n%s", p.report(), p.named())
		}
		return
	case *gateFlag:
		t.Skip("TestMutants_Caught plays them all")
	}
	for _, m := range slices.Concat(regressionMutants(), falseAlarmMutants(), cloudMutants()) {
		t.Run(m.name, func(t *testing.T) {
			// Misfits are expected here: some moments only come with the mutant.
			if p := replay(t, readSchedule(t, m.file())); p.failed() {
				t.Errorf("%s fails: %s", m.file(), p.report())
			}
		})
	}
}

// checkStored requires a stored schedule to pass, exactly as it is written.
func checkStored(t *testing.T, file string, extraWrite bool) *player {
	t.Helper()
	s := readSchedule(t, file)
	s.extraWrite = extraWrite
	p := replay(t, s)
	switch misfits := p.misfits(); {
	case p.failed():
		t.Errorf("%s fails: %s", file, p.report())
	case len(misfits) > 0:
		t.Errorf("%s no longer plays as written. Edit it:\n%s", file, strings.Join(misfits, "\n"))
	}
	return p
}

// flaws lists why a schedule is unfit to be stored, without playing it.
func (s schedule) flaws(hasMutant bool) (list []string) {
	if pattern, err := regexp.Compile(s.failure); hasMutant && (err != nil || pattern.MatchString("")) {
		list = append(list, fmt.Sprintf("it needs a line %q that names the failure", failureMark+"REGEXP"))
	}
	actions := allActions(newWorld(1))
	for _, e := range s.entries {
		switch {
		case !slices.ContainsFunc(actions, func(a action) bool { return a.name == e.action }):
			list = append(list, fmt.Sprintf("there is no action %q", e.action))
		case e.idle:
			list = append(list, fmt.Sprintf("%q has no effect", e))
		case slices.ContainsFunc(e.args, argumentValue.counts):
			list = append(list, fmt.Sprintf("%q counts: name the moment, as in until=Ready or on=Promote (-sim.replay prints that form)", e))
		}
	}
	return list
}

func TestStored_Form(t *testing.T) {
	for _, file := range stored(t, "*") {
		directory := filepath.Base(filepath.Dir(file))
		if directory != "mutants" && directory != "coverage" {
			t.Errorf("no test plays %s: store it in testdata/mutants, with a mutant that undoes its fix", file)
		}
		for _, flaw := range readSchedule(t, file).flaws(directory == "mutants") {
			t.Errorf("%s: %s", file, flaw)
		}
	}
}

// TestMutants_Caught checks the same for the mutants' schedules.
func TestStored_CoverageWithExtraWrite(t *testing.T) {
	if !*gateFlag {
		t.Skip("make sim plays these schedules")
	}
	for _, file := range stored(t, "coverage") {
		reached := checkStored(t, file, true).seen.reached()
		for name := range checkStored(t, file, false).seen.reached() {
			if reached[name] == 0 {
				t.Errorf("with one more write in each reconcile, %s does not reach %q", file, name)
			}
		}
	}
}

// One more write in each reconcile moves a fault that counts calls, but not the same fault once it is named.
func TestReplay_ExtraWrite(t *testing.T) {
	counted, err := parseSchedule(createEmpty + ": version=; replicas=3; ephemeral=false\n" +
		"a fault is due: fault=lost request; calls from now=9\n" + operatorWorks + ": times=12")
	must(err)
	calls := func(s schedule, extraWrite bool) []string {
		s.extraWrite = extraWrite
		return slices.DeleteFunc(replay(t, s).trace, func(line string) bool { return strings.Contains(line, "heartbeat") })
	}
	named, want := replay(t, counted).named(), calls(counted, false)
	if slices.Equal(calls(counted, true), want) {
		t.Error("the write does not move a counted fault, so it tests nothing")
	}
	if len(counted.flaws(false)) != 2 || len(named.flaws(false)) > 0 || !slices.Equal(calls(named, true), want) {
		t.Errorf("this schedule must name its moments, and play the same with one more write:\n%s", named)
	}
}

func TestReplay_Misfits(t *testing.T) {
	const cluster = createEmpty + ": version=; replicas=1; ephemeral=true\n"
	for text, want := range map[string]string{
		cluster:                                                  "",
		cluster + "? etcd is killed":                             "",
		"# only a comment":                                       "no action creates a cluster",
		cluster + "the moon rises":                               "no such action",
		cluster + "a node boots: node=node-0":                    "cannot apply",
		cluster + "a node is drained":                            "no valid value",
		cluster + "a node is drained: node=other":                "no valid value",
		cluster + "a client writes: key=a":                       "does not use",
		cluster + operatorWorks + ": until=Ready":                "",
		cluster + operatorWorks + ": until=step Promote":         "never reaches",
		cluster + "a fault is due: fault=lost reply; on=Promote": "never reaches",
		cluster + "etcd is killed":                               "has no effect",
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

// A generated schedule, named, written out and read again, must give the same trace and the same objects, down to the keys.
func TestReplay_Deterministic(t *testing.T) {
	for seed, names := range [][]string{{"certificates", "interruptions"}, {"takeover", "dns"}, {"tenants", "restores"}} {
		first := play(t, uint64(seed), generate(names, ""))
		s, err := parseSchedule(replay(t, first.recorded()).named().String())
		if err != nil {
			t.Fatal(err)
		}
		second := replay(t, s)
		if len(second.misfits()) > 0 || describeEnd(first) != describeEnd(second) {
			t.Errorf("this schedule plays differently the second time, with the misfits %q:\n%s", second.misfits(), s)
		}
	}
}

// describeEnd is the trace and all objects. It leaves out lastTransitionTime: meta.SetStatusCondition takes that from the
// real clock, and the operator never reads it from its own conditions.
func describeEnd(p *player) string {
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
