package gather

import (
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Log reads a container's log.
func (s *Reader) Log(ctx context.Context, pod *corev1.Pod, options *corev1.PodLogOptions) ([]byte, error) {
	text, err := s.Core.Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the log of %s in Pod %s: %w", options.Container, pod.Name, err)
	}
	return text, nil
}

// LogStream streams a container's log. With Follow, it stops when the container exits or the context is canceled.
func (s *Reader) LogStream(ctx context.Context, pod *corev1.Pod, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	stream, err := s.Core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the log of %s in Pod %s: %w", options.Container, pod.Name, err)
	}
	return stream, nil
}

// RawMetrics returns a member's metrics in the Prometheus text format.
func (s *Reader) RawMetrics(ctx context.Context, pod *corev1.Pod) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	forward, err := s.member(ctx, pod)
	if err != nil {
		return nil, err
	}
	body, err := openMetrics(ctx, forward)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it was only read
	text, err := io.ReadAll(body)
	if err != nil {
		return nil, fmt.Errorf("read the metrics of %s: %w", pod.Name, err)
	}
	return text, nil
}

func openMetrics(ctx context.Context, member *Forward) (io.ReadCloser, error) {
	return openUnlessBlocked(ctx, "http://"+member.Address(metadata.MetricsPort))
}
