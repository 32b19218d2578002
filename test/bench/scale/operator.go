package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

const (
	startTime = 2 * time.Minute
	endTime   = time.Minute
	// ticks of the kernel's clock in a second, in which it counts the time of processes.
	ticks = 100
)

// operator is the one under test: its program, in a process of its own.
type operator struct {
	cmd               *exec.Cmd
	ended             chan error
	log               *os.File
	metrics, profiles string // addresses
}

// startOperator starts the program for the API server of the kubeconfig, and waits until it serves its metrics.
func startOperator(program, dir, log string, kubeconfig []byte, flags []string) (*operator, error) {
	o := &operator{ended: make(chan error, 1)}
	path := filepath.Join(dir, "kubeconfig")
	err := os.WriteFile(path, kubeconfig, 0o600)
	if err == nil {
		o.log, err = os.Create(filepath.Join(dir, log))
	}
	for _, address := range []*string{&o.metrics, &o.profiles} {
		if err == nil {
			*address, err = freeAddress()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("prepare the operator: %w", err)
	}
	o.cmd = exec.Command(program, append([]string{
		"--metrics-bind-address=" + o.metrics, "--metrics-secure=false", "--health-probe-bind-address=0",
		"--pprof-bind-address=" + o.profiles, "--image=quorate.dev/quorate:bench",
	}, flags...)...)
	o.cmd.Env = append(os.Environ(), "KUBECONFIG="+path)
	o.cmd.Stdout, o.cmd.Stderr = o.log, o.log
	if err := o.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the operator: %w", err)
	}
	go func() { o.ended <- o.cmd.Wait() }()
	for end := time.Now().Add(startTime); ; time.Sleep(100 * time.Millisecond) {
		if _, err = o.read(context.Background()); err == nil {
			return o, nil
		}
		if time.Now().After(end) {
			return nil, errors.Join(fmt.Errorf("the operator does not start (see %s): %w", o.log.Name(), err), o.end())
		}
	}
}

// freeAddress is one of the loopback interface at which nobody listens.
func freeAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("find a free port: %w", err)
	}
	return l.Addr().String(), l.Close()
}

func (o *operator) end() error {
	_ = o.cmd.Process.Signal(syscall.SIGTERM) // it may have ended
	defer o.log.Close()                       //nolint:errcheck // another process wrote it
	select {
	case err := <-o.ended:
		return err
	case <-time.After(endTime):
		return errors.Join(errors.New("the operator does not end"), o.cmd.Process.Kill())
	}
}

// reading is what the operator has taken and done since it was started.
type reading struct {
	at  time.Time
	cpu time.Duration
	// memory that it has for itself, in bytes: pages of files are the kernel's, which takes them back when it wants.
	memory, peak int64
	// observed counts the clusters that it has checked.
	observed int
	// reconciles of EtcdClusters; requests to the API server, and how many of them were to write.
	reconciles, requests, writes float64
}

func (o *operator) read(ctx context.Context) (reading, error) {
	r := reading{at: time.Now()}
	proc := fmt.Sprintf("/proc/%d/", o.cmd.Process.Pid)
	stat, errStat := os.ReadFile(proc + "stat")
	status, errStatus := os.ReadFile(proc + "status")
	families, errMetrics := o.scrape(ctx)
	if err := errors.Join(errStat, errStatus, errMetrics); err != nil {
		return r, fmt.Errorf("measure the operator: %w", err)
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	user, errUser := strconv.Atoi(fields[11])
	system, errSystem := strconv.Atoi(fields[12])
	r.cpu = time.Duration(user+system) * time.Second / ticks
	errs := []error{errUser, errSystem}
	size := func(field string) int64 {
		_, after, _ := strings.Cut(string(status), field)
		kilobytes, err := strconv.ParseInt(strings.Fields(after + " ?")[0], 10, 64)
		errs = append(errs, err)
		return kilobytes << 10
	}
	r.memory, r.peak = size("RssAnon:"), size("VmHWM:")-size("RssFile:")
	r.observed = len(families["quorate_cluster_observed_timestamp_seconds"].GetMetric())
	for _, m := range families["controller_runtime_reconcile_total"].GetMetric() {
		if label(m, "controller") == "etcdcluster" {
			r.reconciles += m.GetCounter().GetValue()
		}
	}
	for _, m := range families["rest_client_requests_total"].GetMetric() {
		r.requests += m.GetCounter().GetValue()
		if label(m, "method") != http.MethodGet {
			r.writes += m.GetCounter().GetValue()
		}
	}
	return r, errors.Join(errs...)
}

func label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

func (o *operator) scrape(ctx context.Context) (map[string]*dto.MetricFamily, error) {
	body, err := get(ctx, "http://"+o.metrics+"/metrics")
	if err != nil {
		return nil, err
	}
	return parseMetrics(body)
}

func parseMetrics(body []byte) (map[string]*dto.MetricFamily, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("parse the metrics: %w", err)
	}
	return families, nil
}

// profile stores a profile of Go's: "heap", or "profile" for what the processors do meanwhile.
func (o *operator) profile(ctx context.Context, kind string, d time.Duration, path string) error {
	query := "?gc=1"
	if kind == "profile" {
		query = fmt.Sprintf("?seconds=%.0f", d.Seconds())
	}
	content, err := get(ctx, "http://"+o.profiles+"/debug/pprof/"+kind+query)
	if err != nil {
		return err
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		return fmt.Errorf("store a profile: %w", err)
	}
	return nil
}

func get(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w", url, err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("ask the operator: %w", err)
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, response.Status)
	}
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, fmt.Errorf("read the answer of %s: %w", url, err)
	}
	return content, nil
}
