package cluster

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/network"
	"github.com/quorate/quorate/hack/kube/internal/progress"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// failingIP lists a route until the file $0.gone exists. It fails to delete the route, after running a command.
const failingIP = `#!/bin/sh
case "$*" in
*show*) [ -e "$0.gone" ] && echo '[]' || echo '[{"type": "blackhole", "dst": "10.96.0.0/16", "metric": %d}]' ;;
*) %s; echo 'No such process' >&2; exit 2 ;;
esac
`

func TestRemove_FailsOnlyIfSomethingStays(t *testing.T) {
	for name, test := range map[string]struct{ onDelete, wantError string }{
		"the route disappears after it was listed": {`: > "$0.gone"`, ""},
		"the route stays":                          {":", "No such process"},
	} {
		t.Run(name, func(t *testing.T) {
			c := &Cluster{Layout: layout.Layout{Dir: t.TempDir()}, Report: progress.New(io.Discard)}
			script := fmt.Sprintf(failingIP, c.Layout.RouteMetric(), test.onDelete)
			if err := os.WriteFile(filepath.Join(c.Layout.Dir, "ip"), []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", c.Layout.Dir)
			t.Setenv(timeout.Variable, "0.001")
			err := c.remove(t.Context(), "network removed", c.network(network.Ranges{}).Remove)
			if (err == nil) != (test.wantError == "") || err != nil && !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("got %v, want the error %q", err, test.wantError)
			}
		})
	}
}
