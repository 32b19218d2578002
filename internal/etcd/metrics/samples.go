package metrics

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	dto "github.com/prometheus/client_model/go"

	"github.com/quorate/quorate/internal/httpclient"
)

// once keeps no connection open. With thousands of members, idle connections would use much of the operator's memory.
var once = httpclient.New(&http.Transport{DisableCompression: true, DisableKeepAlives: true})

// Samples are a few lines of a member's metrics, by the name that the line begins with. So the sum of a histogram is
// under NAME_sum.
type Samples map[string]*dto.MetricFamily

// ReadSamples returns the named samples of the member at the URL. It is much cheaper than Read.
func ReadSamples(ctx context.Context, url string, names ...string) (Samples, error) {
	body, err := Open(ctx, once, url)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it was only read
	return ParseSamples(body, names...)
}

// ParseSamples parses only the named samples in Prometheus' text format.
func ParseSamples(text io.Reader, names ...string) (Samples, error) {
	var kept bytes.Buffer
	lines := bufio.NewScanner(io.LimitReader(text, limit))
	for lines.Scan() {
		line := lines.Bytes()
		if end := bytes.IndexAny(line, "{ "); end > 0 && slices.Contains(names, string(line[:end])) {
			kept.Write(line)
			kept.WriteByte('\n')
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	return Parse(&kept)
}

// Sum adds up the samples with this name; 0 if there are none.
func (s Samples) Sum(name string) float64 {
	sum := 0.0
	for _, m := range s[name].GetMetric() {
		sum += m.GetUntyped().GetValue()
	}
	return sum
}

// By adds up the samples with this name for each value of the label.
func (s Samples) By(name, label string) map[string]float64 {
	sums := map[string]float64{}
	for _, m := range s[name].GetMetric() {
		for _, l := range m.GetLabel() {
			if l.GetName() == label {
				sums[l.GetValue()] += m.GetUntyped().GetValue()
			}
		}
	}
	return sums
}
