package disaster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// step is a part of a disaster.
type step func(context.Context, *site) error

func sequence(steps ...step) step {
	return func(ctx context.Context, s *site) (err error) {
		for i := 0; i < len(steps) && err == nil; i++ {
			err = steps[i](ctx, s)
		}
		return err
	}
}

// Kind is a way to lose the quorum for good.
type Kind struct {
	Name string
	// needsPeers means that it takes more than one member.
	needsPeers bool
	steps      []step
}

// Kinds returns all disasters. In each, only the right source has all the writes that must be kept.
func Kinds() []Kind {
	return []Kind{
		LaggingSurvivor(),
		{"majority lost", true, []step{unarchived(work, replicated, crash(majority)), destroy(majority)}},
		{"all volumes lost", false, []step{work, archived, crash(all), destroy(all)}},
		lostEarly(),
		{"old volumes back", false, []step{backUp, work, archived, crash(all), putBack, rebind}},
		{"one copy altered", true, []step{mark, unarchived(work, replicated, crash(all)), alter, rebind}},
		{"logs lost", false, []step{unarchived(work, replicated, stop(all)), removeLogs}},
	}
}

// LaggingSurvivor exposes an operator that overlooks the archive.
func LaggingSurvivor() Kind {
	return Kind{"lagging survivor", true, []step{
		stop(minority), work, archived, compact, crash(majority), destroy(majority),
	}}
}

// lostEarly leaves only the backup that the archive had when it was Ready, and a client that has seen later revisions.
func lostEarly() Kind {
	return Kind{"lost early", false, []step{unarchived(work, crash(all)), destroy(all)}}
}

// pause keeps the operator from repairing one member before the next is lost, and notes where the members are.
func pause(ctx context.Context, s *site) error {
	if err := s.edit(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Paused = new(true) }); err != nil {
		return err
	}
	pods, err := s.members.Pods(ctx)
	s.pods, s.paths = map[string]*corev1.Pod{}, map[string]string{}
	for _, pod := range pods {
		path, failed := s.VolumePath(ctx, &pod)
		s.pods[pod.Name], s.paths[pod.Name], err = &pod, filepath.Join(path, "data"), errors.Join(err, failed)
	}
	if err != nil || !slices.Equal(slices.Sorted(maps.Keys(s.pods)), s.names()) {
		return errors.Join(fmt.Errorf("find the volumes of %v", s.names()), err)
	}
	return s.await(ctx, func(c *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(c, v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonPaused)
	})
}

func resume(ctx context.Context, s *site) error {
	return s.edit(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Paused = nil })
}

// replicated makes sure that every volume has all writes so far.
func replicated(ctx context.Context, s *site) error {
	s.held = len(s.record)
	return each(s.names(), func(member string) error {
		_, _, err := s.read(ctx, member)
		return err
	})
}

func each(members []string, do func(member string) error) error {
	for _, member := range members {
		if err := do(member); err != nil {
			return fmt.Errorf("%s: %w", member, err)
		}
	}
	return nil
}

// stop shuts members down cleanly.
func stop(some group) step {
	return func(ctx context.Context, s *site) error {
		return s.kubectl(ctx, append([]string{"delete", "pod"}, some(s.names())...)...)
	}
}

// crash stops members instantly while the client writes. They are frozen first, so that no kubelet restarts them.
func crash(some group) step {
	return func(ctx context.Context, s *site) error {
		members := some(s.names())
		return errors.Join(s.underLoad(ctx, func() error {
			return each(members, func(member string) error {
				_, err := framework.Freeze(s.pods[member], "etcd")
				return err
			})
		}), s.kubectl(ctx, append([]string{"delete", "pod", "--grace-period=1"}, members...)...))
	}
}

// onClaims runs kubectl on the members' PVCs.
func (s *site) onClaims(ctx context.Context, members []string, verb string, args ...string) error {
	return each(members, func(member string) error {
		pvc, err := s.ClaimOf(ctx, s.pods[member])
		if err != nil {
			return err
		}
		return s.kubectl(ctx, append([]string{verb, "pvc", pvc.Name}, args...)...)
	})
}

func destroy(some group) step {
	return func(ctx context.Context, s *site) error { return s.onClaims(ctx, some(s.names()), "delete") }
}

// rebind makes the PVCs look as they do after a backup tool has restored them to other PersistentVolumes.
func rebind(ctx context.Context, s *site) error {
	return s.onClaims(ctx, s.names(), "annotate", "--overwrite", metadata.AnnotationVolumeName+"=the-original")
}

// backUp takes a snapshot of each volume, at different revisions.
func backUp(ctx context.Context, s *site) error {
	return each(s.names(), func(member string) error {
		etcd, err := framework.Freeze(s.pods[member], "etcd")
		if err != nil {
			return err
		}
		_, err = s.Run(ctx, "cp", "--archive", "--sparse=always", s.paths[member], s.paths[member]+".old")
		return errors.Join(err, etcd.Signal(syscall.SIGCONT), s.overwrite(ctx))
	})
}

func putBack(_ context.Context, s *site) error {
	return each(s.names(), func(member string) error {
		return errors.Join(os.RemoveAll(s.paths[member]), os.Rename(s.paths[member]+".old", s.paths[member]))
	})
}

const marked = "a value that one copy gets wrong"

func mark(ctx context.Context, s *site) error { return s.send(ctx, write{"/marked", marked}, 0) }

// alter changes a value in the first member's database, which stays well formed.
func alter(_ context.Context, s *site) error {
	file := filepath.Join(s.paths[first], "member", "snap", "db")
	db, err := os.ReadFile(file)
	if err != nil || !bytes.Contains(db, []byte(marked)) {
		return errors.Join(fmt.Errorf("find the marked value in %s", file), err)
	}
	return os.WriteFile(file, bytes.ReplaceAll(db, []byte(marked), make([]byte, len(marked))), 0o600)
}

func removeLogs(_ context.Context, s *site) error {
	return each(s.names(), func(member string) error {
		return os.RemoveAll(filepath.Join(s.paths[member], "member", "wal"))
	})
}
