package metrics

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	dto "github.com/prometheus/client_model/go"

	"github.com/quorate/quorate/internal/httpclient"
)

// The limits of the operator's process, on the lines that it uses. Parsing takes 50 times their size in memory, and
// time in proportion to the square of a line's labels (expfmt, startLabelName).
const (
	maxKept   = 1 << 20
	maxLabels = 8
)

// ErrTooLarge means that a member's metrics exceed the operator's limits.
var ErrTooLarge = errors.New("the metrics exceed the operator's limit")

// once keeps no connection open. With thousands of members, idle connections would use much of the operator's memory.
var once = httpclient.New(&http.Transport{
	DisableCompression: true, DisableKeepAlives: true, MaxResponseHeaderBytes: httpclient.MaxHeaderBytes,
})

// Samples are a few lines of a member's metrics, by the name that the line begins with. So the sum of a histogram is
// under NAME_sum. They have no type, so each value is an untyped one.
type Samples map[string]*dto.MetricFamily

// ReadSamples returns the named samples of the member at the URL, within the operator's limits. It is much cheaper
// than Read.
func ReadSamples(ctx context.Context, url string, names ...string) (Samples, error) {
	body, err := Open(ctx, once, url)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it was only read
	return ParseLimitedSamples(body, names...)
}

// ParseSamples parses only the named samples in Prometheus' text format.
func ParseSamples(text io.Reader, names ...string) (Samples, error) {
	var kept bytes.Buffer
	err := forEachSample(io.LimitReader(text, limit), names, func(line []byte) error {
		kept.Write(line)
		return kept.WriteByte('\n')
	})
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	return Parse(&kept)
}

// ParseLimitedSamples is ParseSamples within the operator's limits. Past them it returns no samples at all, because a
// missing line would be taken for a peer that is not connected.
func ParseLimitedSamples(text io.Reader, names ...string) (Samples, error) {
	var kept bytes.Buffer
	limited := &io.LimitedReader{R: text, N: limit + 1}
	err := forEachSample(limited, names, func(line []byte) error {
		if kept.Len()+len(line) >= maxKept || bytes.Count(line, []byte("=")) > maxLabels {
			return ErrTooLarge
		}
		kept.Write(line)
		return kept.WriteByte('\n')
	})
	if limited.N == 0 || errors.Is(err, bufio.ErrTooLong) {
		err = ErrTooLarge
	}
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	return Parse(&kept)
}

// forEachSample passes on the lines of the named samples, without their line breaks.
func forEachSample(text io.Reader, names []string, use func(line []byte) error) error {
	lines := bufio.NewScanner(text)
	for lines.Scan() {
		line := lines.Bytes()
		end := bytes.IndexAny(line, "{ ")
		if end <= 0 || !slices.Contains(names, string(line[:end])) {
			continue
		}
		if err := use(line); err != nil {
			return err
		}
	}
	return lines.Err()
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
