package main

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// surveyInterval is how often the store is listed, and surveyTime is the timeout for a listing.
	surveyInterval = 5 * time.Minute
	surveyTime     = 15 * time.Minute
	// surveyWait is how long a response waits for the listing. The operator waits for 5 s.
	surveyWait = 3 * time.Second
	// refreshInterval is how often the archiver checks by itself whether a listing is due.
	refreshInterval = 30 * time.Second
	// maxProblem keeps an error from taking the report past the operator's limit. The log has all of it.
	maxProblem = 8 << 10
)

// reporter serves the archiver's progress and the contents of the store.
type reporter struct {
	state func() report.State
	// survey lists the current lineage. It reports whether to list it again soon.
	survey func(context.Context) (found report.Report, again bool, err error)
	// changes returns a number that grows whenever the last listing is outdated.
	changes func() int64

	mu sync.Mutex
	// found is what was last listed, in the lineage of, from asked on.
	found report.Report
	of    string
	asked time.Time
	// changed is the result of changes at that time.
	changed int64
	// failed is why the last listing found nothing, and failures counts such listings in a row.
	failed   error
	failures int
	// listing is closed when the current listing finishes; nil if none is running.
	listing chan struct{}
}

func (r *reporter) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	// The response covers what happened in the store before that time, unless the store is slow.
	after, _ := time.Parse(time.RFC3339, request.URL.Query().Get("after"))
	_ = json.NewEncoder(w).Encode(r.report(request.Context(), after)) // the caller gets the response or retries
}

// report does not wait for a store with many objects. It returns the previous result while the listing continues.
func (r *reporter) report(ctx context.Context, after time.Time) report.Report {
	state := r.state()
	wait := time.NewTimer(surveyWait)
	defer wait.Stop()
	select {
	case <-r.refresh(ctx, state.Lineage, after):
	case <-wait.C:
	case <-ctx.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var report report.Report
	if r.of == state.Lineage {
		report = r.found.WithNewestHoles()
	}
	if state.Problem == "" && r.failed != nil && !errors.Is(r.failed, fs.ErrNotExist) {
		state.Problem, state.Fault = r.failed.Error(), archive.FaultOf(r.failed)
	}
	report.State, report.Unreadable = state, r.failures > 1 && state.Problem != ""
	report.Problem = reasons.Shorten(report.Problem, maxProblem)
	report.Clock = clock.Now(ctx)
	return report
}

// refreshAlways keeps repairs going while no operator asks for reports.
func (r *reporter) refreshAlways(ctx context.Context) {
	for etcd.Sleep(ctx, refreshInterval) {
		r.refresh(ctx, r.state().Lineage, time.Time{})
	}
}

// refresh lists the lineage if the last result is stale, one listing at a time. The channel is closed once no newer
// result is coming.
func (r *reporter) refresh(ctx context.Context, lineage string, after time.Time) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listing != nil {
		return r.listing
	}
	done := make(chan struct{})
	// Times of Kubernetes have whole seconds.
	known := r.of == lineage && !r.found.From.IsZero() && time.Since(r.asked) <= surveyInterval &&
		after.Before(r.asked.Truncate(time.Second)) && r.changed == r.changes() && r.failed == nil
	if lineage == "" || known {
		close(done)
		return done
	}
	r.listing = done
	go func() {
		defer close(done)
		r.list(context.WithoutCancel(ctx), lineage) // the caller may not wait that long
	}()
	return done
}

func (r *reporter) list(ctx context.Context, lineage string) {
	ctx, cancel := context.WithTimeout(ctx, surveyTime)
	defer cancel()
	began, changed := time.Now(), r.changes()
	found, again, err := r.survey(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.listing, r.failed = nil, err
	if err != nil {
		r.failures++
		return
	}
	r.changed, r.failures = changed, 0
	r.found, r.asked, r.of = found, began, lineage
	if again {
		r.asked = time.Time{}
	}
}
