// Package metrics reads an etcd member's metrics. It is separate from the etcd client, so that the archiver and the
// plugin do not have to link that client to read metrics.
package metrics

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/quorate/quorate/internal/httpclient"
)

// limit is more than etcd's metrics, of some 200 KiB, ever are.
const limit = 16 << 20

// direct asks members themselves, never through a proxy of the environment, as all other connections to them do.
// Compression would take the member longer than the transfer.
var direct = httpclient.New(&http.Transport{DisableCompression: true})

// Read returns the metrics of the member at the URL, by name. It leaves out gRPC's, which are most of the text and
// would delay every step that waits for a reading.
func Read(ctx context.Context, url string) (map[string]*dto.MetricFamily, error) {
	body, err := Open(ctx, direct, url)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it was only read
	text, err := io.ReadAll(io.LimitReader(body, limit))
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	var kept bytes.Buffer
	for line := range bytes.Lines(text) {
		if !bytes.HasPrefix(line, []byte("grpc_")) {
			kept.Write(line)
		}
	}
	return Parse(&kept)
}

// Open requests the metrics at the URL and returns them as text. The caller must close the result.
func Open(ctx context.Context, client *http.Client, url string) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		_ = response.Body.Close() // the status says it
		return nil, fmt.Errorf("read the metrics: %s returned %s", url, response.Status)
	}
	return response.Body, nil
}

// Parse reads metrics in Prometheus' text format.
func Parse(text io.Reader) (map[string]*dto.MetricFamily, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(io.LimitReader(text, limit))
	if err != nil {
		return nil, fmt.Errorf("parse the metrics: %w", err)
	}
	return families, nil
}
