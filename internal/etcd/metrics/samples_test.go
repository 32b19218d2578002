package metrics

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/httpclient"
)

const peerLine = `etcd_network_active_peers{Local="1",Remote="2"} 1` + "\n"

func TestParseLimitedSamples_Limits(t *testing.T) {
	labels := make([]string, maxLabels+1)
	for i := range labels {
		labels[i] = string(rune('a'+i)) + `=""`
	}
	for name, text := range map[string]string{
		"many lines that are used":     strings.Repeat(peerLine, maxKept/len(peerLine)+1),
		"many lines that are not used": peerLine + strings.Repeat("other 1\n", limit/8),
		"many labels":                  "etcd_network_active_peers{" + strings.Join(labels, ",") + "} 1\n",
		"a long line":                  peerLine + strings.Repeat("a", 1<<20),
	} {
		t.Run(name, func(t *testing.T) {
			samples, err := ParseLimitedSamples(strings.NewReader(text), "etcd_network_active_peers")
			if !errors.Is(err, ErrTooLarge) || samples != nil {
				t.Errorf("got %d names and the error %v, want none and ErrTooLarge", len(samples), err)
			}
		})
	}
}

// The plugin uses it, and gets none of the operator's limits.
func TestParseSamples_ManyLines(t *testing.T) {
	const lines = maxKept/len(peerLine) + 1
	samples, err := ParseSamples(strings.NewReader(strings.Repeat(peerLine, lines)), "etcd_network_active_peers")
	if got := int(samples.Sum("etcd_network_active_peers")); err != nil || got != lines {
		t.Errorf("got the sum %d and the error %v, want %d", got, err, lines)
	}
}

func TestReadSamples_LargeHeader(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, _ *http.Request) {
		to.Header().Set("Padding", strings.Repeat("a", 2*httpclient.MaxHeaderBytes))
	}))
	defer server.Close()
	if _, err := ReadSamples(t.Context(), server.URL); err == nil {
		t.Error("the header was read")
	}
}

func FuzzParseLimitedSamples(f *testing.F) {
	f.Add("# TYPE etcd_network_active_peers gauge\n" + peerLine + "other 1\n")
	f.Add("up 1 1700000000\nup{a=\"\\n\",} NaN\r\nup{\"quoted name\"=\"b\"} -Inf")
	f.Fuzz(func(t *testing.T, text string) {
		limited, err := ParseLimitedSamples(strings.NewReader(text), "etcd_network_active_peers", "up")
		if err != nil {
			return
		}
		limited.By("etcd_network_active_peers", "Remote")
		all, err := ParseSamples(strings.NewReader(text), "etcd_network_active_peers", "up")
		if err != nil || len(all["up"].GetMetric()) != len(limited["up"].GetMetric()) {
			t.Errorf("with limits it has %v, and without them %v and the error %v", limited, all, err)
		}
	})
}
