package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/audit"
)

// runs returns samples of one side with the given durations in seconds.
func runs(hand bool, name, size string, seconds ...float64) []sample {
	var out []sample
	for _, s := range seconds {
		out = append(out, sample{operation: name, size: size, hand: hand, times: map[string]float64{name: s}})
	}
	return out
}

// compared returns the results of the samples, and the table with single spaces.
func compared(t *testing.T, samples ...[]sample) (*results, string) {
	t.Helper()
	r := &results{TLS: true}
	r.compare(slices.Concat(samples...))
	var out strings.Builder
	if err := r.print(&out); err != nil {
		t.Fatal(err)
	}
	return r, strings.Join(strings.Fields(out.String()), " ")
}

func TestCompare_RatioOfMediansPerSize(t *testing.T) {
	r, _ := compared(t,
		runs(true, leaderDeleted, sizeSmall, 2, 2, 2), runs(false, leaderDeleted, sizeSmall, 2, 60, 2),
		runs(true, leaderDeleted, sizeLarge, 1, 1, 1), runs(false, leaderDeleted, sizeLarge, 0.1, 4, 4))
	if m := r.Measurements; len(m) != 2 || m[0].Ratio != 1 || m[1].Ratio != 4 {
		t.Errorf("the measurements are %+v, want the ratios 1 and 4", m)
	}
}

func TestCompare_DetailsHaveNoBaseline(t *testing.T) {
	operator := runs(false, createVoters, sizeEmpty, 2)
	operator[0].times[createReady] = 9
	r, _ := compared(t, runs(true, createVoters, sizeEmpty, 2), operator)
	if len(r.Details) != 1 || r.Details[0].Baseline != nil || len(r.Measurements) != 1 {
		t.Errorf("details are %+v and operations %+v, want one of each", r.Details, r.Measurements)
	}
}

func TestConcerning_CountsWrites(t *testing.T) {
	const coordination, own = "coordination.k8s.io", framework.OperatorNamespace
	for name, tc := range map[string]struct {
		write            audit.Request
		count, elsewhere int
	}{
		"the operator's Lease":             {audit.Request{Resource: "leases", Group: coordination, Namespace: own}, 0, 0},
		"a Lease somewhere else":           {audit.Request{Resource: "leases", Group: coordination, Namespace: "ns"}, 1, 0},
		"a member Pod":                     {audit.Request{Resource: "pods", Namespace: "ns"}, 1, 0},
		"an event about leader election":   {audit.Request{Resource: "events", Namespace: own}, 1, 0},
		"a cluster-scoped object":          {audit.Request{Resource: "nodes"}, 1, 0},
		"a Pod of an unrelated cluster":    {audit.Request{Resource: "pods", Namespace: "default"}, 0, 1},
		"a namespace with the same prefix": {audit.Request{Resource: "pods", Namespace: "ns-2"}, 0, 1},
	} {
		writes, elsewhere := concerning([]audit.Request{tc.write}, "ns")
		if len(writes) != tc.count || elsewhere != tc.elsewhere {
			t.Errorf("%s: counted %d here and %d elsewhere, want %d and %d", name, len(writes), elsewhere, tc.count, tc.elsewhere)
		}
	}
}

func TestCPUPerMinute(t *testing.T) {
	at := func(seconds int) time.Time { return time.Unix(1_700_000_000+int64(seconds), 0) }
	for name, tc := range map[string]struct {
		first, last usage
		want        float64
		fails       bool
	}{
		"3 s in two minutes":                {usage{"a", at(0), 10, 0, 0}, usage{"a", at(120), 13, 0, 0}, 1.5, false},
		"nothing used":                      {usage{"a", at(0), 10, 0, 0}, usage{"a", at(60), 10, 0, 0}, 0, false},
		"the container was restarted":       {usage{"a", at(0), 10, 0, 0}, usage{"b", at(60), 1, 0, 0}, 0, true},
		"the kubelet measured only once":    {usage{"a", at(0), 10, 0, 0}, usage{"a", at(0), 10, 0, 0}, 0, true},
		"less than a minute, scaled to one": {usage{"a", at(0), 1, 0, 0}, usage{"a", at(30), 2, 0, 0}, 2, false},
	} {
		got, err := cpuPerMinute(tc.first, tc.last)
		if got != tc.want || (err != nil) != tc.fails {
			t.Errorf("%s: %g s a minute (%v), want %g", name, got, err, tc.want)
		}
	}
}

func TestUsageOf_OperatorContainer(t *testing.T) {
	pod := func(uid string, working, rss, cpu int) string {
		return fmt.Sprintf(`{"podRef":{"uid":%q},"containers":[{"name":"manager","startTime":"2026-01-01T00:00:00Z",`+
			`"cpu":{"time":"2026-01-01T00:01:00Z","usageCoreNanoSeconds":%d},`+
			`"memory":{"workingSetBytes":%d,"rssBytes":%d}}]}`, uid, cpu, working, rss)
	}
	summary := `{"node":{"nodeName":"a"},"pods":[` + pod("other", 1, 2, 3) + "," + pod("mine", 40, 30, 2_500_000_000) + "]}"
	got, err := usageOf([]byte(summary), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "mine"}})
	if err != nil {
		t.Fatal(err)
	}
	want := usage{
		started: "2026-01-01T00:00:00Z", at: time.Date(2026, 1, 1, 0, 1, 0, 0, time.UTC), cpu: 2.5, workingSet: 40, rss: 30,
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(usage{})); diff != "" {
		t.Errorf("usage (-want +got):\n%s", diff)
	}
	if _, err := usageOf([]byte(summary), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "gone"}}); err == nil {
		t.Error("a Pod that the kubelet does not know has a usage")
	}
}
