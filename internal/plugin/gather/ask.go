package gather

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// answerTime bounds what a healthy member answers from memory, over a slow line.
	answerTime = 5 * time.Second
	// atOnce is how many members are asked at the same time.
	atOnce = 8
)

// direct never goes through a proxy: members are reached on loopback.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// Ask scrapes every member's metrics, which requires no certificate. Members that do not respond are omitted, and the
// first error is returned.
func (s *Reader) Ask(ctx context.Context, pods []corev1.Pod) ([]view.Answer, error) {
	var (
		mu      sync.Mutex
		all     sync.WaitGroup
		answers []view.Answer
		failed  error
	)
	places := make(chan struct{}, atOnce)
	for i := range pods {
		pod := &pods[i]
		if pod.Labels[metadata.ComponentLabel] != metadata.ComponentMember || !running(pod) {
			continue
		}
		all.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			answer, err := s.ask(ctx, pod)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = errors.Join(failed, err)
				return
			}
			answers = append(answers, answer)
		})
	}
	all.Wait()
	return answers, first(failed)
}

// first keeps one of many errors: they mostly say the same.
func first(err error) error {
	if many, ok := err.(interface{ Unwrap() []error }); ok && len(many.Unwrap()) > 0 {
		return first(many.Unwrap()[0])
	}
	return err
}

func running(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == member.EtcdContainer && c.State.Running != nil
	})
}

func (s *Reader) ask(ctx context.Context, pod *corev1.Pod) (view.Answer, error) {
	a := view.Answer{Namespace: pod.Namespace, Member: pod.Name}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	families, err := s.Metrics(ctx, pod)
	if err != nil {
		return a, err
	}
	a.Leader = value(families, "etcd_server_is_leader") == 1
	a.Size = int64(value(families, "etcd_mvcc_db_total_size_in_bytes"))
	a.InUse = int64(value(families, "etcd_mvcc_db_total_size_in_use_in_bytes"))
	a.Quota = int64(value(families, "etcd_server_quota_backend_bytes"))
	a.Committed = int64(value(families, "etcd_server_proposals_committed_total"))
	a.Applied = int64(value(families, "etcd_server_proposals_applied_total"))
	for _, m := range families["etcd_server_version"].GetMetric() {
		for _, label := range m.GetLabel() {
			a.Version = label.GetValue()
		}
	}
	a.CertificateEnds = s.certificateEnds(ctx, pod)
	return a, nil
}

// member is the connection to a member, which is kept for the next question.
func (s *Reader) member(ctx context.Context, pod *corev1.Pod) (*Forward, error) {
	s.mu.Lock()
	open := s.open[pod.UID]
	s.mu.Unlock()
	if open != nil {
		select {
		case <-open.Ended():
		default:
			return open, nil
		}
	}
	// The connection outlives the question, but has to come about in its time.
	kept, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, cancel)
	forward, err := s.Forward(kept, pod, metadata.MetricsPort, metadata.ClientPort)
	if !stop() || err != nil {
		cancel()
		return nil, errors.Join(err, ctx.Err())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[pod.UID] = forward
	return forward, nil
}

func (s *Reader) forget(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if forward := s.open[uid]; forward != nil {
		forward.Close()
		delete(s.open, uid)
	}
}

// Metrics reads a member's metrics.
func (s *Reader) Metrics(ctx context.Context, pod *corev1.Pod) (map[string]*dto.MetricFamily, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	forward, err := s.member(ctx, pod)
	if err != nil {
		return nil, err
	}
	body, err := openMetrics(ctx, forward)
	if err != nil {
		s.forget(pod.UID)
		return nil, fmt.Errorf("ask %s: %w", pod.Name, err)
	}
	defer func() { _ = body.Close() }() // it was only read
	return metrics.Parse(body)
}

// value returns the value of a metric without labels, or 0 if there is none.
func value(families map[string]*dto.MetricFamily, name string) float64 { return Sum(families[name]) }

// Sum adds up a metric's values across all labels.
func Sum(family *dto.MetricFamily) float64 {
	sum := 0.0
	for _, m := range family.GetMetric() {
		sum += m.GetGauge().GetValue() + m.GetCounter().GetValue() + m.GetUntyped().GetValue()
	}
	return sum
}
