package main

import (
	"math"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"k8s.io/utils/ptr"
)

func TestPrefixOf(t *testing.T) {
	for _, c := range []struct {
		key, prefix string
		depth       int
		want        string
	}{
		{"/registry/pods/shop/demo-0", "", 2, "/registry/pods/"},
		{"/registry/pods/shop/demo-0", "", 1, "/registry/"},
		{"/registry/pods/shop/demo-0", "/registry/", 1, "/registry/pods/"},
		{"/registry/pods/shop/demo-0", "/registry", 1, "/registry/pods/"},
		{"/registry/health", "", 2, "/registry/health"},
		{"users/7", "", 2, "users/7"},
		{"plain", "", 0, "plain"},
	} {
		if got := prefixOf(c.key, c.prefix, c.depth); got != c.want {
			t.Errorf("prefixOf(%q, %q, %d) = %q, want %q", c.key, c.prefix, c.depth, got, c.want)
		}
	}
}

func TestPercentile_BetweenTwoReadings(t *testing.T) {
	reading := func(fast, slow uint64) *dto.MetricFamily {
		return &dto.MetricFamily{Metric: []*dto.Metric{{Histogram: &dto.Histogram{
			SampleCount: ptr.To(fast + slow),
			Bucket: []*dto.Bucket{
				{UpperBound: ptr.To(0.001), CumulativeCount: ptr.To(fast)},
				{UpperBound: ptr.To(0.1), CumulativeCount: ptr.To(fast + slow)},
			},
		}}}}
	}
	// Slow requests before the first reading do not count.
	if got := percentile(reading(0, 1000), reading(500, 1000)); got != 0.001 {
		t.Errorf("%v s, want 0.001", got)
	}
	if got := percentile(reading(0, 0), reading(90, 10)); got != 0.1 {
		t.Errorf("%v s, want 0.1", got)
	}
	if got := percentile(reading(7, 7), reading(7, 7)); !math.IsNaN(got) {
		t.Errorf("%v s without any write, want NaN", got)
	}
}
