//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestDefragmentation_OnRequest(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	w := c.write()
	c.putAll(15)
	c.deleteFiller()
	c.putAll(18) // enough for a restart, and far below the thresholds
	before := c.processes()
	c.kubectl("annotate", "etcdclusters.quorate.dev/demo", v1alpha1.AnnotationDefragment+"="+time.Now().UTC().Format(time.RFC3339))
	var results string
	c.eventually("waiting for an event from each member", 2*settle, func(context.Context) string {
		results = c.kubectl("get", "events", "--field-selector=reason=Defragmented", `--output=jsonpath={range .items[*]}{.message}{"\n"}{end}`)
		if strings.Count(results, "and now has") < 3 {
			return results + "."
		}
		return ""
	})
	t.Log(results)
	c.ready()
	c.restartedMembers(before, 3)

	done := c.processes()
	c.staysSo("once the request is met", 20*time.Second, func(context.Context) string { c.sameProcesses(done); return "" })
	w.nothingLost()
}
