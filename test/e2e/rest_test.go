//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework/audit"
)

// It is one of the quietTests, because a member that is slow on a busy machine causes a legitimate status write.
func TestOperator_WritesNothingAtRest(t *testing.T) {
	const rest = time.Minute
	w := newWorld(t)
	w.localOnly()
	start := time.Now()
	var clusters []*cluster
	for i := range 3 {
		clusters = append(clusters, w.create(fmt.Sprintf("rest-%d", i), spec([]int32{1, 3, 3}[i])))
	}
	for _, c := range clusters {
		c.ready()
	}
	if made := w.writes(start); len(made) == 0 {
		t.Fatal("the audit log shows no write while three clusters were created, so it cannot prove the absence of writes later")
	} else {
		t.Logf("%d writes while three clusters were created", len(made))
	}
	if got := w.atRestFor(rest); len(got) > 0 {
		t.Errorf("the operator wrote %d times in %s at rest, want no writes: %v", len(got), rest, got)
	}
	edited := time.Now()
	clusters[0].edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Annotations: map[string]string{"example.com/a": "b"}}
	})
	w.eventually("waiting until an edit shows in the audit log", settle, func(context.Context) string {
		if len(w.writes(edited)) == 0 {
			return "no write although the spec was edited"
		}
		return ""
	})
}

// atRestFor waits until the operator is idle, and returns its writes in the following period.
func (w *world) atRestFor(rest time.Duration) []audit.Request {
	w.t.Helper()
	w.atRest()
	rested := time.Now()
	<-time.After(rest)
	return w.writes(rested)
}

// atRest waits until the operator has written nothing for a while.
func (w *world) atRest() {
	w.t.Helper()
	const quiet = 10 * time.Second
	w.eventually("waiting until the operator is idle", settle, func(context.Context) string {
		if last := w.writes(time.Now().Add(-quiet)); len(last) > 0 {
			return fmt.Sprintf("%d writes in the last %s: %v", len(last), quiet, last)
		}
		return ""
	})
}

// writes returns the operator's writes in the test's namespace.
func (w *world) writes(since time.Time) []audit.Request {
	w.t.Helper()
	all, err := w.OperatorWrites(since)
	w.must(err)
	var here []audit.Request
	for _, write := range all {
		if write.Namespace == w.namespace {
			here = append(here, write)
		}
	}
	return here
}
