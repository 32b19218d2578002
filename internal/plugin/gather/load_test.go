package gather

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/plugin/view"
)

func scraped(t *testing.T, second int64, lines ...string) scrape {
	t.Helper()
	samples, err := metrics.ParseSamples(strings.NewReader(strings.Join(lines, "\n")), wantedMetrics...)
	if err != nil {
		t.Fatal(err)
	}
	return scrape{Samples: samples, at: time.Unix(second, 0)}
}

func TestPercentile_BetweenTwoScrapes(t *testing.T) {
	fsyncs := func(fast, slow, beyond int) scrape {
		bucket := func(bound string, n int) string { return fmt.Sprintf("%s{le=%q} %d", fsyncMetric, bound, n) }
		return scraped(t, 0, bucket("0.001", fast), bucket("0.1", fast+slow), bucket("+Inf", fast+slow+beyond))
	}
	for name, row := range map[string]struct {
		before, after scrape
		want          float64
	}{
		"earlier slow writes do not count": {fsyncs(0, 1000, 0), fsyncs(500, 1000, 0), 0.001},
		"a tenth is slow":                  {fsyncs(0, 0, 0), fsyncs(90, 10, 0), 0.1},
		"beyond the last bucket":           {fsyncs(0, 0, 0), fsyncs(0, 0, 1), 0.2},
		"no writes":                        {fsyncs(7, 7, 0), fsyncs(7, 7, 0), 0},
	} {
		if got := percentile(row.before, row.after, fsyncMetric); got != row.want {
			t.Errorf("%s: %v s, want %v", name, got, row.want)
		}
	}
}

func TestLoad_BetweenTwoScrapes(t *testing.T) {
	before := scraped(t, 0, startMetric+" 1", cpuMetric+" 10", callsMetric+`{grpc_method="Range"} 100`,
		callsMetric+`{grpc_method="Put"} 5`, tripsMetric+`{To="a"} 2`, tripTimeMetric+`{To="a"} 1`,
		tripsMetric+`{To="b"} 2`, tripTimeMetric+`{To="b"} 1`)
	after := scraped(t, 2, startMetric+" 1", cpuMetric+" 11", callsMetric+`{grpc_method="Range"} 300`,
		callsMetric+`{grpc_method="Put"} 5`, tripsMetric+`{To="a"} 2`, tripTimeMetric+`{To="a"} 1`,
		tripsMetric+`{To="b"} 3`, tripTimeMetric+`{To="b"} 3`, watchersMetric+" 12")
	want := &view.Load{
		Requests: 100, Calls: map[string]float64{"Range": 100}, CPU: 0.5, Watchers: 12,
		RoundTrips: map[string]view.RoundTrip{"a": {Seconds: 0.5}, "b": {Seconds: 2, Current: true}},
	}
	if diff := cmp.Diff(want, loadBetween(before, after)); diff != "" {
		t.Errorf("load (-want +got):\n%s", diff)
	}
	if got := loadBetween(before, scraped(t, 2, startMetric+" 2")); got != nil {
		t.Errorf("the load across a restart is %+v, want none", got)
	}
}

func TestMetrics_TimeOut(t *testing.T) {
	for hanging, want := range map[string]error{"/metrics": errBlocked, "/": context.DeadlineExceeded} {
		t.Run("everything below "+hanging+" hangs", func(t *testing.T) {
			t.Parallel()
			mux := http.NewServeMux()
			mux.HandleFunc(hanging, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
			server := httptest.NewServer(mux)
			defer server.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 3*promptly)
			defer cancel()
			if _, err := openUnlessBlocked(ctx, server.URL); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		})
	}
}

func TestScrape_KeepsItsConnection(t *testing.T) {
	callers := make(chan string, 2)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		callers <- r.RemoteAddr
		fmt.Fprintln(w, startMetric, 1)
	}))
	defer server.Close()
	s, err := NewReader(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	pod := &corev1.Pod{}
	s.open[pod.UID] = &Forward{local: map[int]string{metadata.MetricsPort: server.Listener.Addr().String()}}
	if _, _, err := s.scrapeTwice(t.Context(), pod, 0); err != nil {
		t.Fatal(err)
	}
	if first, second := <-callers, <-callers; first != second {
		t.Errorf("the scrapes came from %s and %s, want one connection", first, second)
	}
}

func TestLoad_LeasesAreUnknownAfterASnapshot(t *testing.T) {
	for line, want := range map[string]int64{"": 6000, snapshotsMetric + `{From="a"} 0`: 0} {
		after := scraped(t, 1, grantedMetric+" 8000", revokedMetric+" 2000", line)
		if got := loadBetween(scraped(t, 0), after).Leases; got != want {
			t.Errorf("with %q: %d leases, want %d", line, got, want)
		}
	}
}

func TestProgress_TellsADiskFromALink(t *testing.T) {
	for name, row := range map[string]struct {
		received, sent string
		want           bool
	}{"hung disk": {" 500", " 70", true}, "only small packets arrive": {" 500", " 480", false}, "cut": {" 0", " 0", false}} {
		after := scraped(t, 1, hasLeaderMetric+" 1", fromPeersMetric+row.received, toPeersMetric+row.sent)
		if got := progressBetween(scraped(t, 0, hasLeaderMetric+" 1"), after).Unanswered; got != row.want {
			t.Errorf("%s: unanswered is %v", name, got)
		}
	}
}
