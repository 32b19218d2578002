package fault

import (
	"context"
	"errors"
	"os"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

func (s *scene) killEtcd(context.Context) error { return framework.KillEtcd(s.pod) }

func (s *scene) pauseEtcd(context.Context) error { return s.stopEtcd(s.pod, syscall.SIGCONT) }

// stopEtcd stops the process, which gets another signal when the fault ends.
func (s *scene) stopEtcd(pod *corev1.Pod, then syscall.Signal) error {
	process, err := framework.Freeze(pod, "etcd")
	if err != nil {
		return err
	}
	s.cure(func(context.Context) error {
		if err := process.Signal(then); !errors.Is(err, os.ErrProcessDone) {
			return err
		}
		return nil
	})
	return nil
}

func (s *scene) deletePod(ctx context.Context) error {
	return s.Client.Delete(ctx, s.pod, client.Preconditions{UID: &s.pod.UID})
}
