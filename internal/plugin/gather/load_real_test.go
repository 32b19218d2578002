//go:build integration

package gather

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/test/etcdtest"
)

func TestMetrics_ExistInEveryMinorVersion(t *testing.T) {
	for _, minor := range releases.Minors() {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			server := etcdtest.Start(t, minor, t.TempDir()+"/data")
			samples, err := metrics.ReadSamples(t.Context(), server.URL()+"/metrics", wantedMetrics...)
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range wantedMetrics {
				if samples[name] == nil && !slices.Contains(peerMetrics, name) {
					t.Errorf("%s is missing", name)
				}
			}
		})
	}
}
