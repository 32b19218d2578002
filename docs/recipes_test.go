package docs

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```")

// failingTools replaces kubectl and helm. Each call logs a line, and the call with the given number fails. Reading
// Kamaji's CA does not count, because the command that gets the CA fails without it.
const failingTools = `touch calls
tool() {
  case "$*" in *' jsonpath={.spec.tlsConfig'*|*' get secret '*) return;; esac
  echo "$1" >> calls
  [ "$(wc -l < calls)" -ne %d ]
}
kubectl() { tool kubectl "$@"; }
helm() { tool helm "$@"; }
`

// callsOf pastes commands into a shell without errexit, and returns how many calls they make if one of them fails.
func callsOf(t *testing.T, commands string, failing int) int {
	t.Helper()
	bash := exec.CommandContext(t.Context(), "bash", "-c", fmt.Sprintf(failingTools, failing)+commands+"cat calls; echo open")
	bash.Dir = t.TempDir()
	output, err := bash.CombinedOutput()
	calls, open := strings.CutSuffix(string(output), "open\n")
	if err != nil || !open || strings.Contains(calls, "bash:") {
		t.Fatalf("the shell has failed or exited (%v): %s\n%s", err, output, commands)
	}
	return strings.Count(calls, "\n")
}

func TestTakeoverRecipes_StopAtFirstError(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the recipes need bash")
	}
	page, err := Pages.ReadFile("operate/move-in-recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	functions, checked := "", 0
	for _, match := range shellBlock.FindAllStringSubmatch(string(page), -1) {
		block := match[1]
		if strings.HasPrefix(block, "# Functions\n") {
			functions = block
		}
		for failing := range callsOf(t, functions+block, 0) {
			checked++
			if calls := callsOf(t, functions+block, failing+1); calls != failing+1 {
				t.Errorf("call %d fails, but the block makes %d:\n%s", failing+1, calls, block)
			}
		}
	}
	if checked < 50 {
		t.Errorf("only %d calls were found", checked)
	}
}
