package observe

import (
	"context"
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

const (
	askTimeout = 5 * time.Second
	// maxAsked limits the running Pods that are asked. The Deployment has one, but anyone can copy its labels.
	maxAsked = 3
	// maxHeaderBytes limits the headers of an answer, and report.Decode its body.
	maxHeaderBytes = 16 << 10
)

// askArchivers asks the archiver Pods until one reports. During an outage, any of them may have the last writes, even
// if the spec now asks for snapshots.
func (o Observer) askArchivers(ctx context.Context, seen *backups.Archive) {
	outage := seen.Outage() != nil
	if seen.TakesSnapshots() && !outage {
		return
	}
	asked := 0
	for _, pod := range seen.PodsOf(jobs.ComponentArchiver) {
		if pod.Status.Phase != corev1.PodRunning || pod.Status.PodIP == "" { // an evicted one has a successor
			seen.Archivers = append(seen.Archivers, backups.Archiver{Pod: pod, Waiting: seen.Pending[pod.Name]})
			continue
		}
		archiver := o.askArchiver(ctx, pod, seen)
		seen.Archivers = append(seen.Archivers, archiver)
		asked++
		if asked == maxAsked || (archiver.Report != nil && !outage) {
			return
		}
	}
}

func (o Observer) askArchiver(ctx context.Context, pod *corev1.Pod, seen *backups.Archive) backups.Archiver {
	query := o.Query
	if query == nil {
		query = queryArchiver
	}
	got, err := query(ctx, net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(jobs.ArchiverPort)), seen.LastTestEnd())
	return backups.ArchiverOf(pod, got, err, seen.Now)
}

// direct connects to a Pod directly, ignoring any proxy in the environment.
var direct = httpclient.New(&http.Transport{MaxResponseHeaderBytes: maxHeaderBytes})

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
	defer func() { _ = response.Body.Close() }() // it was only read
	r, err = report.Decode(response.Body)
	if err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	return r, nil
}
