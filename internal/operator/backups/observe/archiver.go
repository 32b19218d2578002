package observe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/httpclient"
	"github.com/quorate/quorate/internal/operator/backups"
)

const askTimeout = 5 * time.Second

// askArchivers asks the archiver Pods until one reports. During an outage, any of them may have the last writes, even
// if the spec now asks for snapshots.
func (o Observer) askArchivers(ctx context.Context, seen *backups.Archive) {
	outage := seen.Outage() != nil
	if seen.TakesSnapshots() && !outage {
		return
	}
	for _, pod := range seen.PodsOf(jobs.ComponentArchiver) {
		archiver := o.askArchiver(ctx, pod, seen)
		seen.Archivers = append(seen.Archivers, archiver)
		if archiver.Report != nil && !outage {
			return
		}
	}
}

func (o Observer) askArchiver(ctx context.Context, pod *corev1.Pod, seen *backups.Archive) backups.Archiver {
	if pod.Status.Phase != corev1.PodRunning || pod.Status.PodIP == "" { // an evicted one has a successor
		return backups.Archiver{Pod: pod, Waiting: seen.Pending[pod.Name]}
	}
	query := o.Query
	if query == nil {
		query = queryArchiver
	}
	got, err := query(ctx, net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(jobs.ArchiverPort)), seen.LastTestEnd())
	return backups.ArchiverOf(pod, got, err, seen.Now)
}

// direct connects to a Pod directly, ignoring any proxy in the environment.
var direct = httpclient.New(&http.Transport{})

// queryArchiver asks an archiver. After is when the store last changed, as far as that is known.
func queryArchiver(ctx context.Context, address string, after time.Time) (r report.Report, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	url := "http://" + address + "/report?after=" + after.UTC().Format(time.RFC3339)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	response, err := direct.Do(request)
	if err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	if err := errors.Join(json.NewDecoder(response.Body).Decode(&r), response.Body.Close()); err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	return r, nil
}
