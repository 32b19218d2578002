package gather

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/httpclient"
	"github.com/quorate/quorate/internal/plugin/view"
)

// answerTime bounds what a healthy member answers from memory, over a slow line.
const answerTime = 5 * time.Second

// direct never goes through a proxy: members are reached on loopback. It keeps connections open, because a new one
// takes two round trips in a port forward.
var direct = httpclient.New(&http.Transport{})

// Ask scrapes every member's metrics, which requires no certificate. Members that do not respond are omitted, and the
// first error is returned. The load is measured since the previous call, and at least for the span.
func (s *Reader) Ask(ctx context.Context, pods []corev1.Pod, span time.Duration) ([]view.Answer, error) {
	return FromMembers(pods, func(pod *corev1.Pod) (view.Answer, error) { return s.ask(ctx, pod, span) })
}

// FromMembers reads from all running members at once, so that one that hangs does not delay the others. It returns the
// results of those that succeed, and the error of the first Pod that fails, so that a live view does not flicker.
func FromMembers[T any](pods []corev1.Pod, read func(*corev1.Pod) (T, error)) ([]T, error) {
	var (
		mu      sync.Mutex
		all     sync.WaitGroup
		results []T
		failed  = make([]error, len(pods))
	)
	for i := range pods {
		pod := &pods[i]
		if pod.Labels[metadata.ComponentLabel] != metadata.ComponentMember || !running(pod) {
			continue
		}
		all.Go(func() {
			result, err := read(pod)
			mu.Lock()
			defer mu.Unlock()
			if errors.Is(err, context.DeadlineExceeded) {
				err = fmt.Errorf("%s did not answer in time", pod.Name)
			}
			failed[i] = err
			if err == nil {
				results = append(results, result)
			}
		})
	}
	all.Wait()
	return results, cmp.Or(failed...) // the errors mostly say the same
}

func running(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == member.EtcdContainer && c.State.Running != nil
	})
}

func (s *Reader) ask(ctx context.Context, pod *corev1.Pod, span time.Duration) (view.Answer, error) {
	a := view.Answer{Namespace: pod.Namespace, Member: pod.Name}
	before, now, err := s.scrapeTwice(ctx, pod, span)
	a.Blocked = errors.Is(err, errBlocked)
	if a.Blocked {
		return a, nil
	}
	if err != nil {
		return a, err
	}
	a.Leader, a.Load = now.Sum(leaderMetric) == 1, loadBetween(before, now)
	a.Progress = progressBetween(before, now)
	a.Size, a.InUse, a.Quota = int64(now.Sum(sizeMetric)), int64(now.Sum(inUseMetric)), int64(now.Sum(quotaMetric))
	a.Committed, a.Applied = int64(now.Sum(committedMetric)), int64(now.Sum(appliedMetric))
	for version := range now.By(versionMetric, "server_version") {
		a.Version = version
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	certificate := s.certificateEnds(ctx, pod)
	a.CertificateEnds, a.HandshakeLate = certificate.ends, certificate.late
	a.Leaderless = now.Sum(hasLeaderMetric) == 0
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
		return nil, cmp.Or(ctx.Err(), err)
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
