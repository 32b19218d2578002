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
		want = append(want, m.file())
	}
	actions := allActions(newWorld(1))
	for _, file := range stored(t, "mutants") {
		for _, e := range readSchedule(t, file).entries {
			if !slices.ContainsFunc(actions, func(a action) bool { return a.name == e.action }) {
				t.Errorf("%s: there is no action %q", file, e.action)
			}
		}
	}
	if slices.Sort(want); !slices.Equal(stored(t, "mutants"), want) {
		t.Errorf("testdata/mutants must have exactly one schedule for each mutant. To find those that are missing, run\n%s", updateMutants)
	}
}

const updateMutants = "go test ./test/sim -run TestMutants_Caught -sim.gate -sim.update"

// TestMutants_Caught builds the simulation with deliberate bugs, by an overlay that is never written to the tree. Each
// must break an invariant in its stored schedule, which passes without the bug. Compiling and linking cost far more than
// a schedule, so all mutants are in one binary, which is one of them at a time.
func TestMutants_Caught(t *testing.T) {
	if !*gateFlag {
		t.Skip("make sim runs the mutants")
	}
	binary := buildMutants(t)
	for _, m := range mutants() {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			why := m.checkCaught(t, binary)
			if why != "" && *updateFlag {
				m.findSchedule(t, binary)
				why = m.checkCaught(t, binary)
			}
			if why != "" {
				t.Errorf("%s\nThe invariant: %s. To search for another schedule, run\n%s", why, m.breaks, updateMutants)
			}
		})
	}
}

func (m mutant) file() string {
	name := regexp.MustCompile(`\W+`).ReplaceAllString(strings.ToLower(m.name), "-")
	return filepath.Join("testdata", "mutants", name+".txt")
}

// checkCaught returns why the stored schedule does not catch the mutant, or "".
func (m mutant) checkCaught(t *testing.T, binary string) string {
	if _, err := os.Stat(m.file()); err != nil {
		return err.Error()
	}
	j := job{File: m.file(), Count: 1, MaxFindings: 1}
	found := j.runIn(t, binary, mutantVariable+"="+m.name).Findings
	switch {
	case len(found) == 0:
		return m.file() + " does not catch the mutant"
	case found[0].Panicked:
		return "the mutant breaks no invariant, but has a " + found[0].summary()
	}
	if also := j.runIn(t, binary).Findings; len(also) > 0 {
		return m.file() + " fails without the mutant, too: " + also[0].summary()
	}
	t.Logf("caught: %.150s", found[0].summary())
	return ""
}

// findSchedule stores the first generated schedule that fails with the mutant.
func (m mutant) findSchedule(t *testing.T, binary string) {
	j := requestedJob(t).share(0, 1)
	j.Themes, j.MaxFindings = strings.Split(cmp.Or(m.themes, "nodes,volumes,edits,space"), ","), 1
	j.Focus = cmp.Or(j.Focus, m.focus)
	r := j.runIn(t, binary, mutantVariable+"="+m.name)
	if len(r.Findings) == 0 {
		t.Fatalf("none of %d schedules catches the mutant. The invariant: %s", r.Coverage.Schedules, m.breaks)
	}
	t.Logf("found among %d schedules", r.Coverage.Schedules)
	write(t, m.file(), r.Findings[0].Schedule)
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
			mutated := strings.ReplaceAll(e.mutated, "MUTANT", fmt.Sprintf("mutant(%q)", m.name))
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
	return pkg + "\n\nimport \"os\"\n\nfunc mutant(name string) bool { return os.Getenv(\"" + mutantVariable +
		"\") == name }\n"
}
