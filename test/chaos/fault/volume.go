package fault

import (
	"context"
	"os"
	"path/filepath"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

// holdVolume keeps a member's volume mounted until the fault ends.
func (s *scene) holdVolume(ctx context.Context, pod *corev1.Pod) (string, error) {
	dir, err := s.HoldVolume(ctx, pod)
	if err != nil {
		return "", err
	}
	return dir.Name(), s.undoLater(dir.Close, nil)
}

func (s *scene) freezeVolume(ctx context.Context) error { return s.undoLater(s.HangDisk(ctx, s.pod)) }

func (s *scene) fillVolume(ctx context.Context) error {
	path, err := s.holdVolume(ctx, s.pod)
	if err != nil {
		return err
	}
	s.cure(func(context.Context) error { return os.RemoveAll(filepath.Join(path, framework.Ballast)) })
	return framework.FillVolume(path)
}

func (s *scene) wipeVolume(ctx context.Context) error {
	return s.destroy(ctx, s.pod, framework.WipeVolume)
}

func (s *scene) damageVolume(ctx context.Context) error {
	return s.destroy(ctx, s.pod, framework.DamageDatabase)
}

func (s *scene) wipeAllVolumes(ctx context.Context) error {
	s.record.Members = nil
	for _, pod := range s.Objects().Pods.Items {
		s.record.Members = append(s.record.Members, pod.Name)
		if err := s.destroy(ctx, &pod, framework.WipeVolume); err != nil {
			return err
		}
	}
	return nil
}

// destroy harms a volume while its etcd stands still, and then kills the etcd.
func (s *scene) destroy(ctx context.Context, pod *corev1.Pod, harm func(path string) error) error {
	path, err := s.holdVolume(ctx, pod)
	if err != nil {
		return err
	}
	if err := s.stopEtcd(pod, syscall.SIGKILL); err != nil {
		return err
	}
	return harm(path)
}

func (s *scene) loseVolume(ctx context.Context) error {
	pvc, err := s.ClaimOf(ctx, s.pod)
	if err != nil {
		return err
	}
	if err := s.Client.Delete(ctx, pvc); err != nil {
		return err
	}
	// The claim goes with its Pod. A cure is tried again on the same member, where a new attempt could hit a second one.
	s.cure(func(ctx context.Context) error {
		return client.IgnoreNotFound(s.Client.Delete(ctx, s.pod, client.GracePeriodSeconds(0)))
	})
	return nil
}
