package main

import (
	"slices"
	"strings"
	"testing"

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
