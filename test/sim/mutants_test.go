package sim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// mutantVariable names the mutant that a test binary with mutants is to be.
const mutantVariable = "QUORATE_MUTANT"

// TestMutants_Apply is the quick check: each mutant still applies to the source, and has a schedule.
func TestMutants_Apply(t *testing.T) {
	mutatedSources(t)
	var want []string
	for _, m := range mutants() {
		switch {
		case m.test != "":
		case m.outcome == "":
			want = append(want, m.file())
		case !slices.Contains(caseNames(), m.outcome):
			t.Errorf("mutant %q names no case of the table of outcomes", m.name)
		}
	}
	if slices.Sort(want); !slices.Equal(stored(t, "mutants"), want) {
		t.Errorf("testdata/mutants must have exactly one schedule for each mutant. For a new one, write the line %q, and run\n%s",
			failureMark+"REGEXP", updateMutants)
	}
}

const updateMutants = "go test ./test/sim -run TestMutants_Caught -sim.gate -sim.update"

// TestMutants_Caught builds the simulation with deliberate bugs, by an overlay that is never written to the tree. Each
// must cause the failure that its schedule names, which passes without the bug. Compiling and linking cost far more than
// a schedule, so all mutants are in one binary, which is one of them at a time.
func TestMutants_Caught(t *testing.T) {
	if !*gateFlag {
		t.Skip("make sim runs the mutants")
	}
	binary := buildMutants(t)
	for _, m := range mutants() {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			if m.test != "" {
				m.checkTestFails(t, binary)
				return
			}
			if m.outcome != "" {
				m.checkOutcomeChanges(t, binary)
				return
			}
			why := m.checkCaught(t, binary, m.file())
			if why != "" && *updateFlag {
				why = m.updateSchedule(t, binary)
			}
			if why != "" {
				t.Errorf("%s\nThe invariant: %s. To search for another schedule, run\n%s", why, m.breaks, updateMutants)
			}
		})
	}
}

// checkOutcomeChanges plays the mutant's case, which TestOutcomes plays without the bug.
func (m mutant) checkOutcomeChanges(t *testing.T, binary string) {
	play := exec.Command(binary, "-test.run=^TestOutcomes$/^"+regexp.QuoteMeta(strings.ReplaceAll(m.outcome, " ", "_"))+"$")
	play.Env = append(os.Environ(), mutantVariable+"="+m.name)
	if out, _ := play.CombinedOutput(); !strings.Contains(string(out), updateOutcomes) {
		t.Errorf("the case %q does not catch the mutant. The invariant: %s\n%s", m.outcome, m.breaks, out)
	}
}

// checkTestFails runs the mutant's test, which make test runs without the bug.
func (m mutant) checkTestFails(t *testing.T, binary string) {
	run := exec.Command(binary, "-test.run=^"+m.test+"$")
	run.Env = append(os.Environ(), mutantVariable+"="+m.name)
	if out, _ := run.CombinedOutput(); !strings.Contains(string(out), "--- FAIL: "+m.test+" ") {
		t.Errorf("%s does not catch the mutant. The invariant: %s\n%s", m.test, m.breaks, out)
	}
}

func (m mutant) file() string {
	name := regexp.MustCompile(`\W+`).ReplaceAllString(strings.ToLower(m.name), "-")
	return filepath.Join("testdata", "mutants", name+".txt")
}

// checkCaught returns why the schedule does not catch the mutant, or "". One more API write must not change that.
func (m mutant) checkCaught(t *testing.T, binary, file string) string {
	s := readSchedule(t, file)
	if flaws := s.flaws(true); len(flaws) > 0 {
		return strings.Join(flaws, "\n")
	}
	for _, extraWrite := range []bool{false, true} {
		j := job{File: file, Count: 1, MaxFindings: 1, ExtraWrite: extraWrite}
		if why := judgeMutant(s.failure, m.run(t, binary, j), j.runIn(t, binary).Findings); why != "" {
			return fmt.Sprintf("%s (one more write in each reconcile: %t) %s", file, extraWrite, why)
		}
	}
	return ""
}

func (m mutant) run(t *testing.T, binary string, j job) []finding {
	return j.runIn(t, binary, mutantVariable+"="+m.name).Findings
}

// judgeMutant compares the findings of a schedule with and without its mutant, and returns what is wrong, or "".
func judgeMutant(failure string, with, without []finding) string {
	switch {
	case len(without) > 0:
		return "fails without the mutant: " + without[0].Failure
	case len(with) == 0:
		return "does not catch the mutant"
	case !matchesFailure(failure, with[0].Failure):
		return fmt.Sprintf("must fail with %q, but fails with: %s", failure, with[0].Failure)
	case len(with[0].Misfits) > 0:
		return "no longer plays as written:\n" + strings.Join(with[0].Misfits, "\n")
	}
	return ""
}

func TestJudgeMutant(t *testing.T) {
	evicts := []finding{{Failure: "the PDB allows the eviction"}}
	for want, findings := range map[string][2][]finding{
		"":                {evicts, nil},
		"fails without":   {evicts, evicts},
		"does not catch":  {nil, nil},
		"must fail with":  {{{Failure: "one reconcile makes 1 API requests"}}, nil},
		"no longer plays": {{{Failure: evicts[0].Failure, Misfits: []string{"has no effect"}}}, nil},
	} {
		if got := judgeMutant("PDB allows", findings[0], findings[1]); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// updateSchedule shrinks the stored schedule, or else searches for a new one. It never changes the failure, and stores
// only what passes checkCaught. It returns why it could not, or "".
func (m mutant) updateSchedule(t *testing.T, binary string) (why string) {
	old := readSchedule(t, m.file())
	search := requestedJob(t).share(0, 1)
	search.Themes, search.MaxFindings = strings.Split(cmp.Or(m.themes, "nodes,volumes,edits,space"), ","), 1
	search.Focus, search.Failure = cmp.Or(search.Focus, m.focus), old.failure
	shorten := search
	shorten.File, shorten.Count = m.file(), 1
	why = fmt.Sprintf("none of %d schedules fails with %q", search.Count, old.failure)
	for _, j := range []job{shorten, search} {
		for _, f := range m.run(t, binary, j) {
			s, err := parseSchedule(f.Schedule)
			must(err)
			s.comment, s.failure = old.comment, old.failure
			candidate := filepath.Join(moduleRoot(t), "bin", "sim", filepath.Base(m.file()))
			write(t, candidate, s.String())
			if why = m.checkCaught(t, binary, candidate); why == "" {
				write(t, m.file(), s.String())
				return ""
			}
		}
	}
	return why
}

// mutatedSources are the files with all mutants in them, by their paths.
func mutatedSources(t *testing.T) map[string]string {
	t.Helper()
	root, sources := moduleRoot(t), map[string]string{}
	for _, m := range mutants() {
		for _, e := range m.edits {
			path := filepath.Join(root, e.file)
			if _, read := sources[path]; !read {
				b, err := os.ReadFile(path)
				if err != nil {
					t.Fatalf("mutant %q no longer applies: %v", m.name, err)
				}
				sources[path] = string(b)
			}
			if n := strings.Count(sources[path], e.old); n != 1 {
				t.Errorf("mutant %q no longer applies: %s contains %d times, instead of once:\n%s", m.name, e.file, n, e.old)
			}
			mutated := strings.ReplaceAll(e.mutated, "MUTANT", fmt.Sprintf("isMutant(%q)", m.name))
			sources[path] = strings.Replace(sources[path], e.old, mutated, 1)
			// The switch is one more file in the package.
			name := filepath.Join(filepath.Dir(path), "mutant_switch.go")
			sources[name] = switchSource(sources[path])
		}
	}
	if t.Failed() {
		t.FailNow()
	}
	return sources
}

// buildMutants builds the test binary of this package with all mutants in it.
func buildMutants(t *testing.T) string {
	t.Helper()
	dir, overlay := t.TempDir(), map[string]string{}
	for path, content := range mutatedSources(t) {
		replacement := filepath.Join(dir, strconv.Itoa(len(overlay))+"-"+filepath.Base(path))
		write(t, replacement, content)
		overlay[path] = replacement
	}
	b, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "overlay.json"), string(b))
	binary := filepath.Join(dir, "mutants.test")
	build := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", filepath.Join(dir, "overlay.json"), "-o", binary, ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("the mutants do not compile: %v\n%s", err, out)
	}
	return binary
}

// switchSource returns a file for the source's package that identifies the active mutant.
func switchSource(source string) string {
	pkg := regexp.MustCompile(`(?m)^package \w+$`).FindString(source)
	return pkg + "\n\nimport \"os\"\n\nfunc isMutant(name string) bool { return os.Getenv(\"" + mutantVariable +
		"\") == name }\n"
}
