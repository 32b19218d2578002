package gather

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
)

// Exec runs a command in a container, and returns its exit status.
func (s *Reader) Exec(
	ctx context.Context, pod *corev1.Pod, container string, command []string, in io.Reader, out, errOut io.Writer,
) (int, error) {
	url := s.subresource(pod, "exec").VersionedParams(&corev1.PodExecOptions{
		Container: container, Command: command, Stdin: in != nil, Stdout: true, Stderr: true,
	}, scheme.ParameterCodec).URL()
	older, err := remotecommand.NewSPDYExecutor(s.Config, http.MethodPost, url)
	if err != nil {
		return 0, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	newer, err := remotecommand.NewWebSocketExecutor(s.Config, http.MethodGet, url.String())
	if err != nil {
		return 0, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	executor, err := remotecommand.NewFallbackExecutor(newer, older, needsSPDY)
	if err != nil {
		return 0, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	err = executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: in, Stdout: out, Stderr: errOut})
	if status, is := errors.AsType[exec.CodeExitError](err); is {
		return status.Code, nil
	}
	if err != nil {
		return 0, fmt.Errorf("run %s in Pod %s: %w", command[0], pod.Name, err)
	}
	return 0, nil
}
