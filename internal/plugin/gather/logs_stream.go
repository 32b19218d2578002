package gather

import (
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

// LogStream streams a container's log. With Follow, it stops when the container exits or the context is canceled.
func (s *Reader) LogStream(ctx context.Context, pod *corev1.Pod, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	core, err := s.Core()
	if err != nil {
		return nil, err
	}
	stream, err := core.Get().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("log").
		VersionedParams(options, scheme.ParameterCodec).Stream(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the log of %s in Pod %s: %w", options.Container, pod.Name, err)
	}
	return stream, nil
}
