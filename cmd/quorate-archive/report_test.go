package main

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
)

// slowStore returns its report, or an error, after a delay.
type slowStore struct {
	takes    time.Duration
	again    bool
	err      error
	listings int
}

func (s *slowStore) survey(ctx context.Context) (report.Report, bool, error) {
	s.listings++
	select {
	case <-time.After(s.takes):
		return report.Report{From: time.Now()}, s.again, s.err
	case <-ctx.Done():
		return report.Report{}, false, ctx.Err()
	}
}

// With very many objects a listing takes longer than the operator waits for an answer.
func TestReporter_AnswersDuringSlowListing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage := &slowStore{takes: 40 * time.Second}
		r := &reporter{changes: func() int64 { return 0 }, survey: storage.survey, state: func() report.State { return report.State{Lineage: "l", Revision: 7} }}
		for asked := range 4 {
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			got := r.report(ctx, time.Time{})
			cancel() // the caller is gone
			if took := time.Since(began); took > surveyWait || got.Revision != 7 {
				t.Errorf("the answer %d took %s and is %+v", asked, took, got)
			}
			if known := !got.From.IsZero(); known != (asked == 3) || got.Problem != "" {
				t.Errorf("answer %d includes the listing: %t; its problem is %q", asked, known, got.Problem)
			}
			time.Sleep(15*time.Second - time.Since(began))
		}
		if storage.listings != 1 {
			t.Errorf("the store was listed %d times within a minute, want once", storage.listings)
		}
	})
}

func TestReporter_ListsAgainWhenStorageMayHaveChanged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, lineage := &slowStore{takes: time.Second}, "l"
		r := &reporter{changes: func() int64 { return 0 }, survey: storage.survey, state: func() report.State { return report.State{Lineage: lineage} }}
		began := time.Now()
		for _, step := range []struct {
			what     string
			after    time.Time
			pass     time.Duration
			fails    error
			again    bool
			listings int
		}{
			{what: "at first", listings: 1},
			{what: "soon after", pass: time.Minute, listings: 1},
			{what: "after an earlier restore test", after: began.Add(-time.Second), listings: 1},
			{what: "after a restore test that just finished", after: began.Add(time.Minute), again: true, listings: 2},
			{what: "when something seemed to be missing", listings: 3},
			{what: "soon after that", listings: 3},
			{what: "six minutes later", pass: 6 * time.Minute, fails: errors.New("no route"), listings: 4},
			{what: "after a failure", listings: 5},
		} {
			time.Sleep(step.pass)
			storage.err, storage.again = step.fails, step.again
			got := r.report(t.Context(), step.after)
			if storage.listings != step.listings || got.From.IsZero() {
				t.Errorf("%s the store was listed %d times, want %d: %+v", step.what, storage.listings, step.listings, got)
			}
			if (got.Problem == "no route") != (step.fails != nil) {
				t.Errorf("%s the problem is %q", step.what, got.Problem)
			}
		}
		storage.err, lineage = errors.New("no route"), "another"
		if got := r.report(t.Context(), time.Time{}); !got.From.IsZero() {
			t.Errorf("a new lineage reports the listing of the previous one: %+v", got)
		}
	})
}

func TestReporter_StaysWithinTheOperatorsLimits(t *testing.T) {
	t.Parallel()
	const gaps = 100_000
	r := &reporter{
		changes: func() int64 { return 0 },
		state:   func() report.State { return report.State{Lineage: "l", Problem: strings.Repeat("error ", 100_000)} },
		found:   report.Report{From: time.Now(), Holes: make([]report.Hole, gaps)}, of: "l", asked: time.Now(),
	}
	response := httptest.NewRecorder()
	r.ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/report", nil))
	got, err := report.Decode(response.Body)
	if err != nil || len(got.Holes)+got.OlderHoles != gaps || got.Problem == "" {
		t.Errorf("the operator reads %d and %d gaps (%v)", len(got.Holes), got.OlderHoles, err)
	}
}
