//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

func TestTutorial_RestoresTheDeletedValue(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := &reader{world: w, dir: w.Root, setup: `kubectl() { command kubectl "$@"; }`}
	if w.Provider == framework.Local { // the page begins with the setup for the Kubernetes of make demo
		top, err := manual.Section("tutorial.md", "")
		w.must(err)
		r.setup = manual.Steps(top)[0].Command
	}

	output := r.follow("tutorial.md", "Create a cluster", "Back it up", "Make a mistake", "Restore the moment before",
		"Undo the mistake")
	if strings.Count(output, "\n3.50\n") != 2 || !strings.HasSuffix(output, "\n3.50\n") {
		t.Errorf("the restore and the undo do not both end with the value 3.50:\n%s", output)
	}
	if !strings.Contains(output, "deleted /prices/tea") || !strings.Contains(output, "create /prices/tea") {
		t.Errorf("the original cluster did not lack the key until the undo:\n%s", output)
	}

	r.follow("tutorial.md", "Clean up")
	w.eventually("waiting until nothing of the tutorial is left", settle, func(context.Context) string {
		left, err := w.tryKubectl("get", "pods,pvc,services,secrets,deployments,cronjobs", "-o", "name")
		return left + errorText(err)
	})
}
