//go:build e2e

// Package e2e tests the operator, running in a Pod, on a real Kubernetes: user actions and failures, with the data read
// back every time. The journeys, whose names begin with TestJourney, cover what users rely on, and "make e2e" runs
// them. "make e2e-full" runs everything.
package e2e

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
	"uuid"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// limit is the timeout of one test. The slowest take 13 minutes on two busy cores.
const limit = 20 * time.Minute

// parallelism is how many tests run at a time. They often wait, so it exceeds the number of CPUs. It is capped because
// all tests share one disk and three kubelets.
func parallelism() int { return min(runtime.GOMAXPROCS(0)+2, 8) }

func TestMain(m *testing.M) {
	flag.Parse()
	if valueOf("test.list") != "" {
		os.Exit(m.Run())
	}
	start := time.Now()
	if err := selectTests(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "test.parallel" })
	if !given {
		set("test.parallel", strconv.Itoa(parallelism()))
	}
	code := runAndCheckForCrashes(m)
	os.Exit(max(code, checkPermissions(start)))
}

// environment is the Kubernetes that all tests share.
var environment = sync.OnceValues(func() (*framework.Environment, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	kube, err := framework.NewKube()
	if err != nil {
		return nil, err
	}
	e, err := kube.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := e.Join(ctx); err != nil {
		return nil, err
	}
	return e, framework.Eventually(ctx, func(ctx context.Context) string { return errorText(e.RequireOperator(ctx)) })
})

// world is what one test has to itself: a namespace that enforces the Pod Security level restricted.
type world struct {
	*framework.Environment
	t         *testing.T
	ctx       context.Context
	namespace string
}

// newWorld creates a namespace, which is deleted after the test without waiting. A failed test first prints
// diagnostics.
func newWorld(t *testing.T) *world {
	t.Helper()
	e, err := environment()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	w := &world{Environment: e, t: t, ctx: ctx, namespace: "e2e-" + strings.ToLower(uuid.New().String()[:8])}
	w.must(e.CreateNamespace(ctx, w.namespace))
	t.Cleanup(w.deleteNamespace)
	t.Cleanup(w.diagnose)
	return w
}

// diagnose has its own deadline. On a busy machine it can use all of it, and a namespace that then stayed would slow
// down the other tests.
func (w *world) diagnose() {
	if !w.t.Failed() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	verdict.Diagnose(w.t, "%s", w.Diagnose(ctx, w.namespace))
}

func (w *world) deleteNamespace() {
	if os.Getenv("QUORATE_E2E_KEEP") != "" {
		verdict.Diagnose(w.t, "namespace %s is kept", w.namespace)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := w.DeleteNamespace(ctx, w.namespace); err != nil {
		w.t.Error(err)
	}
}

// localOnly skips a test whose faults can only be injected into the local Kubernetes.
func (w *world) localOnly() {
	w.t.Helper()
	if w.Provider != framework.Local {
		w.t.Skip("only the local Kubernetes supports this fault")
	}
}

// locally runs a step that only the local Kubernetes supports. Elsewhere, it logs that the step is skipped.
func (w *world) locally(what string, do func()) {
	w.t.Helper()
	if w.Provider != framework.Local {
		w.t.Logf("skipped, because only the local Kubernetes supports it: %s", what)
		return
	}
	do()
}

// must fails the test on an error.
func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		verdict.Fatal(w.t, err)
	}
}

// broken reports a violation of what Quorate promises at all times, on any machine. A passing retry does not excuse it.
func (w *world) broken(format string, args ...any) {
	w.t.Helper()
	verdict.ReportBroken(w.t, format, args...)
}

// within bounds a part of the test.
func (w *world) within(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(w.ctx, d)
}

// eventually waits until check returns an empty string; anything else says what is missing.
func (w *world) eventually(what string, d time.Duration, check func(context.Context) string) {
	w.t.Helper()
	ctx, cancel := w.within(d)
	defer cancel()
	if err := framework.Eventually(ctx, check); err != nil {
		verdict.Fatal(w.t, fmt.Errorf("%s: %w", what, err))
	}
}

// kubectl runs kubectl in the namespace and returns what it printed.
func (w *world) kubectl(args ...string) string {
	w.t.Helper()
	out, err := w.tryKubectl(args...)
	w.must(err)
	return out
}

func (w *world) tryKubectl(args ...string) (string, error) {
	return w.Run(w.ctx, w.Kubectl(append([]string{"-n", w.namespace}, args...)...)...)
}

// staysSo fails the test if check reports anything within d.
func (w *world) staysSo(what string, d time.Duration, check func(context.Context) string) {
	w.t.Helper()
	ticker := time.NewTicker(500 * time.Millisecond)
	defer ticker.Stop()
	for end := time.After(d); ; {
		if fault := check(w.ctx); fault != "" {
			w.t.Fatalf("%s: %s", what, fault)
		}
		select {
		case <-end:
			return
		case <-ticker.C:
		}
	}
}
