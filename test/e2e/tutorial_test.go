//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

func TestTutorial_RestoresTheDeletedValue(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	blocks, err := manual.Blocks("sh")
	w.must(err)
	blocks = slices.DeleteFunc(blocks, func(b manual.Block) bool { return b.Page != "tutorial.md" })
	if len(blocks) < 3 {
		t.Fatalf("the tutorial has %d blocks of commands, want a setup, steps and a cleanup", len(blocks))
	}
	setup, steps, cleanup := blocks[0], blocks[1:len(blocks)-1], blocks[len(blocks)-1:]
	if w.Provider != framework.Local { // the setup is for the Kubernetes of make demo
		setup.Text = `kubectl() { command kubectl "$@"; }`
	}

	output := w.paste(setup, steps)
	if strings.Count(output, "\n3.50\n") != 2 || !strings.HasSuffix(output, "\n3.50\n") {
		t.Errorf("the restore and the undo do not both end with the value 3.50:\n%s", output)
	}
	if !strings.Contains(output, "deleted /prices/tea") || !strings.Contains(output, "create /prices/tea") {
		t.Errorf("the original cluster did not lack the key until the undo:\n%s", output)
	}

	w.paste(setup, cleanup)
	w.eventually("waiting until nothing of the tutorial is left", settle, func(context.Context) string {
		left, err := w.tryKubectl("get", "pods,pvc,services,secrets,deployments,cronjobs", "-o", "name")
		return left + errorText(err)
	})
}

// paste runs blocks in one shell, and returns its standard output. The setup defines the function kubectl, to which
// only the test's namespace is added.
func (w *world) paste(setup manual.Block, blocks []manual.Block) string {
	w.t.Helper()
	script := []string{
		setup.Text,
		`eval "pasted_$(declare -f kubectl)"`,
		`kubectl() { pasted_kubectl "$1" --namespace=` + w.namespace + ` "${@:2}"; }`,
	}
	for _, block := range blocks {
		script = append(script, block.Text)
	}
	//nolint:gosec // the commands are those of our own page
	bash := exec.CommandContext(w.ctx, "bash", "-euo", "pipefail", "-c", strings.Join(script, "\n"))
	bash.Env = append(os.Environ(), "PATH="+filepath.Dir(w.plugin())+":"+os.Getenv("PATH"))
	var stderr strings.Builder
	bash.Dir, bash.Stderr, bash.WaitDelay = w.Root, &stderr, 10*time.Second
	output, err := bash.Output()
	if err != nil {
		w.must(fmt.Errorf("run the tutorial: %w\n%s%s", err, output, stderr.String()))
	}
	w.t.Logf("the tutorial printed:\n%s", output)
	return string(output)
}
