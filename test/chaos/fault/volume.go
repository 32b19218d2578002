package fault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

// holdVolume keeps a member's volume mounted until the fault ends. Otherwise the fault could hit the host's file
// system, when the provisioner has just deleted the volume.
func (s *scene) holdVolume(ctx context.Context, pod *corev1.Pod) (string, error) {
	path, err := s.VolumePath(ctx, pod)
	if err != nil {
		return "", err
	}
	dir, err := os.Open(path)
	if err != nil {
		return "", err
	}
	s.cure(func(context.Context) error { return dir.Close() })
	var volume, parent syscall.Stat_t
	if err := errors.Join(syscall.Fstat(int(dir.Fd()), &volume), syscall.Stat(filepath.Dir(path), &parent)); err != nil {
		return "", err
	}
	if volume.Dev == parent.Dev {
		return "", fmt.Errorf("no volume is mounted at %s", path)
	}
	return path, nil
}

// The ioctl requests FIFREEZE and FITHAW of linux/fs.h.
const freezeRequest, thawRequest = 0xC0045877, 0xC0045878

// freezeVolume thaws through an open directory, because the volume may be unmounted while it is frozen.
func (s *scene) freezeVolume(ctx context.Context) error {
	path, err := s.holdVolume(ctx, s.pod)
	if err != nil {
		return err
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	s.cure(func(context.Context) error { return dir.Close() })
	if err := ioctl(dir, freezeRequest); err != nil {
		return fmt.Errorf("freeze %s: %w", path, err)
	}
	s.cure(func(context.Context) error {
		if err := ioctl(dir, thawRequest); !errors.Is(err, syscall.EINVAL) { // EINVAL: it is not frozen
			return err
		}
		return nil
	})
	return nil
}

func ioctl(file *os.File, request uintptr) error {
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, file.Fd(), request, 0); errno != 0 {
		return errno
	}
	return nil
}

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
