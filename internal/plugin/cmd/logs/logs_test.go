package logs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

// podOf returns the member whose log is requested.
func podOf(r *http.Request) string {
	return strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/api/v1/namespaces/shop/pods/"), "/log")
}

func TestLogs_MergesAllMembers(t *testing.T) {
	logs := map[string]string{
		"demo-0": `2026-12-22T12:00:01.5Z {"level":"info","ts":"2026-12-22T12:00:01Z","caller":"v3/raft.go:1",` +
			`"msg":"8e9e05c521646940 elected leader 8e9e05c521646941 at term 2"}` + "\n" +
			"2026-12-22T12:00:03Z panic: out of order\n",
		"demo-1": `2026-12-22T12:00:02Z {"level":"warn","msg":"slow","peer-id":"8e9e05c521646942","took":"2s","error":"no answer"}` + "\n",
		"demo-2": "",
	}
	asked := make(chan string, 3)
	p, said := clitest.WithLogs(t, func(w http.ResponseWriter, r *http.Request) {
		asked <- r.URL.Query().Get("tailLines")
		fmt.Fprint(w, logs[podOf(r)])
	})
	for output, want := range map[string][]string{
		"text": {
			"demo-0  info   demo-0 elected leader demo-1 at term 2",
			`demo-1  warn   slow  error="no answer"  peer-id=demo-2  took=2s`,
			"demo-0         panic: out of order",
		},
		"json": {
			`{"pod":"demo-0","level":"info","ts":"2026-12-22T12:00:01Z","caller":"v3/raft.go:1",` +
				`"msg":"8e9e05c521646940 elected leader 8e9e05c521646941 at term 2"}`,
			`{"pod":"demo-1","level":"warn","msg":"slow","peer-id":"8e9e05c521646942","took":"2s","error":"no answer"}`,
			`{"pod":"demo-0","ts":"2026-12-22T12:00:03Z","msg":"panic: out of order"}`,
		},
	} {
		said.Text.Reset()
		if err := showLogs(t.Context(), p, logsOptions{output: output, tail: 7}, "demo", ""); err != nil {
			t.Fatal(err)
		}
		for range 3 {
			if lines := <-asked; lines != "7" {
				t.Errorf("%s: %q lines were asked for, want 7", output, lines)
			}
		}
		lines := strings.Split(strings.TrimSpace(said.String()), "\n")
		if len(lines) != len(want) {
			t.Fatalf("%s: %d lines, want %d:\n%s", output, len(lines), len(want), said)
		}
		for i, line := range lines {
			if !strings.HasSuffix(line, want[i]) || output == "json" && !json.Valid([]byte(line)) {
				t.Errorf("%s: line %d is\n%s\nwant\n%s", output, i, line, want[i])
			}
		}
	}
}

func TestLogs_Previous(t *testing.T) {
	p, said := clitest.WithLogs(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("previous") != "true" {
			t.Errorf("the log of the current container of %s was requested", podOf(r))
		}
		fmt.Fprintln(w, "2026-12-22T12:00:01Z the end of "+podOf(r))
	})
	if err := showLogs(t.Context(), p, logsOptions{output: "text", tail: -1, previous: true}, "demo", ""); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"demo-0: the Pod has no previous container", "the end of demo-1", "the end of demo-2"} {
		if !strings.Contains(said.String(), want) {
			t.Errorf("%q is missing:\n%s", want, said)
		}
	}
	err := showLogs(t.Context(), p, logsOptions{output: "text", tail: -1, previous: true}, "demo", "demo-0")
	if err == nil || !strings.Contains(err.Error(), "the Pod has no previous container") {
		t.Errorf("demo-0 alone: %v", err)
	}
}

// A member restarts while its log is followed: the first stream ends, and the next repeats a line.
func TestLogs_FollowContinuesAfterRestart(t *testing.T) {
	opened := 0
	p, said := clitest.WithLogs(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, "2026-12-22T12:00:01.1Z first")
		if r.URL.Query().Get("follow") != "true" {
			return
		}
		if since := r.URL.Query().Get("sinceTime"); since != "2026-12-22T12:00:01Z" && opened == 0 {
			t.Errorf("following resumes from %q", since)
		}
		if opened++; opened == 2 {
			fmt.Fprintln(w, "2026-12-22T12:00:01.2Z second")
		}
	})
	ctx, stop := context.WithTimeout(t.Context(), 20*time.Second)
	defer stop()
	ended := make(chan error, 1)
	go func() {
		ended <- showLogs(ctx, p, logsOptions{output: "text", tail: 1, follow: true}, "demo", "demo-1")
	}()
	for !strings.Contains(said.String(), "second") && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if strings.Count(said.String(), "first") != 1 || strings.Count(said.String(), "second") != 1 {
		t.Errorf("want each line exactly once:\n%s", said)
	}
}

func TestLogs_InvalidOptions(t *testing.T) {
	for name, o := range map[string]logsOptions{
		"unknown output":       {output: "yaml"},
		"follow with previous": {output: "text", follow: true, previous: true},
		"negative since":       {output: "text", since: -time.Minute},
		"negative tail":        {output: "text", tail: -2},
		"one that is allowed":  {output: "json", tail: -1},
	} {
		if err := o.check(); (err == nil) != (name == "one that is allowed") {
			t.Errorf("%s: %v", name, err)
		}
	}
	p, _ := clitest.WithLogs(t, func(http.ResponseWriter, *http.Request) { t.Error("a log was requested") })
	err := showLogs(t.Context(), p, logsOptions{output: "text"}, "demo", "demo-7")
	if err == nil || errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "no member demo-7") {
		t.Errorf("a member that does not exist: %v", err)
	}
}
