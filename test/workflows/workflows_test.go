// Package workflows checks what actionlint cannot: that GitHub's workflows agree with the Makefile and with each other.
package workflows

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const top = "../.."

var (
	comment  = regexp.MustCompile(`(?m)(^|\s)#.*`)
	makeCall = regexp.MustCompile(`\bmake((?: +[\w-]\S*)+)`)
	word     = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	helpLine = regexp.MustCompile(`(?m)^  ([a-z][a-z0-9-]*) `)
)

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(top, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func runMake(t *testing.T, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), "make", args...)
	command.Dir, command.Env = top, append(os.Environ(), "MAKEFLAGS=")
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("make %s: %v\n%s", args, err, output)
	}
	return string(output)
}

// targets are those that make help lists.
func targets(t *testing.T, variables ...string) []string {
	t.Helper()
	output := runMake(t, append(variables, "help")...)
	var names []string
	for _, line := range helpLine.FindAllStringSubmatch(output, -1) {
		names = append(names, line[1])
	}
	return names
}

// called maps each target that CI runs to a file that names it.
func called(t *testing.T) map[string]string {
	t.Helper()
	files, err := fs.Glob(os.DirFS(top), ".github/workflows/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no workflows: %v", err)
	}
	found := map[string]string{}
	for _, file := range append(files, ".ci/run", partsFile) {
		for _, call := range makeCall.FindAllStringSubmatch(comment.ReplaceAllString(read(t, file), ""), -1) {
			for arg := range strings.FieldsSeq(call[1]) {
				if word.MatchString(arg) {
					found[arg] = file
				}
			}
		}
	}
	return found
}

func TestWorkflows_TargetsExist(t *testing.T) {
	existing := targets(t, "WHAT=all")
	for target, file := range called(t) {
		if !slices.Contains(existing, target) {
			t.Errorf("%s runs make %s, which make help WHAT=all does not list", file, target)
		}
	}
}

func TestWorkflows_RunEveryCheck(t *testing.T) {
	check := regexp.MustCompile(`^(bench|browser|chaos|conformance|e2e|govulncheck|lint|race|sim|test|unit|verify)(-|$)`)
	partOf := map[string]string{
		"browser-fixtures": "browser", "chaos-takeover": "chaos",
		"e2e-flux": "e2e-full", "e2e-permissions": "e2e-full", "test-azure": "e2e-full",
	}
	run := called(t)
	for _, target := range targets(t, "WHAT=all") {
		if check.MatchString(target) && run[target] == "" && run[partOf[target]] == "" {
			t.Errorf("no workflow runs make %s: add it to %s or .github/workflows/night.yaml", target, partsFile)
		}
	}
}

type job struct {
	Uses        string            `json:"uses"`
	Needs       any               `json:"needs"`
	If          string            `json:"if"`
	Permissions map[string]string `json:"permissions"`
	Steps       []struct {
		Uses string `json:"uses"`
	} `json:"steps"`
	Strategy struct {
		Matrix map[string][]string `json:"matrix"`
	} `json:"strategy"`
}

type workflow struct {
	Permissions map[string]string `json:"permissions"`
	Jobs        map[string]job    `json:"jobs"`
}

func readWorkflow(t *testing.T, name string) (w workflow) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, ".github/workflows/"+name)), &w); err != nil {
		t.Fatal(err)
	}
	return w
}

// awaits reports whether a job needs one that calls the named workflow.
func (w workflow) awaits(j job, name string) bool {
	needs, isList := j.Needs.([]any)
	if !isList {
		needs = []any{j.Needs}
	}
	return slices.ContainsFunc(needs, func(need any) bool {
		return w.Jobs[fmt.Sprint(need)].Uses == "./.github/workflows/"+name
	})
}

func TestPublish_NeedsGreenTests(t *testing.T) {
	workflow := readWorkflow(t, "publish.yaml")
	if !maps.Equal(workflow.Permissions, map[string]string{"contents": "read"}) {
		t.Errorf("all jobs have the permissions %v, want only read access", workflow.Permissions)
	}
	if len(workflow.Jobs["publish"].Permissions) == 0 {
		t.Fatal("there is no job publish with permissions of its own")
	}
	pinned := regexp.MustCompile(`@[0-9a-f]{40}$`)
	for name, j := range workflow.Jobs {
		// A condition such as always() would run the job after failed tests.
		isGated := workflow.awaits(j, "changes.yaml") && workflow.awaits(j, "release-check.yaml") && j.If == ""
		if len(j.Permissions) > 0 && !isGated {
			t.Errorf("job %s can publish, so it must need the jobs that call changes.yaml and release-check.yaml, without a condition", name)
		}
		for _, step := range j.Steps {
			if step.Uses != "" && !pinned.MatchString(step.Uses) {
				t.Errorf("job %s uses %s, which is not pinned to a commit", name, step.Uses)
			}
		}
	}
}

func TestPublish_ChecksTheGoThatItBuildsWith(t *testing.T) {
	before, _, publishes := strings.Cut(read(t, ".github/workflows/publish.yaml"), "run: make publish TOOLCHAIN=release ")
	if !publishes || !strings.Contains(before, "run: make govulncheck TOOLCHAIN=release\n") {
		t.Error("publish.yaml must run make govulncheck and then make publish, both with TOOLCHAIN=release")
	}
}
