package gather

import (
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

// LogStream reads a container's log as it comes. With Follow it ends with the container, or with the context.
func (s *Source) LogStream(ctx context.Context, pod *corev1.Pod, options *corev1.PodLogOptions) (io.ReadCloser, error) {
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
