package disaster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"filippo.io/age"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// past is an event in the life of a cluster.
type past struct {
	name string
	do   step
}

var sizes = []int{1, 3, 5}

// drawPast chooses what happens before a disaster.
func (s *site) drawPast(kind Kind) past {
	scaling := past{"scaling", scale}
	if kind.needsPeers && s.replicas == 1 {
		return scaling
	}
	possible := []past{{"a new key", addKey}, {"a rollback", rollBack}, {"a recovery", recoverOnce}}
	if !kind.needsPeers {
		possible = append(possible, scaling)
	}
	if !s.grown {
		possible = append(possible, past{"growth", sequence(grow, archived)})
	}
	if s.minor < len(versions)-1 {
		possible = append(possible, past{"an upgrade", upgrade})
	}
	return possible[s.random.IntN(len(possible))]
}

func (s *site) change(ctx context.Context, edit func(*v1alpha1.EtcdClusterSpec)) error {
	if err := s.edit(ctx, edit); err != nil {
		return err
	}
	return s.await(ctx, framework.Ready)
}

func scale(ctx context.Context, s *site) error {
	others := slices.DeleteFunc(slices.Clone(sizes), func(n int) bool { return n == s.replicas })
	s.replicas = others[s.random.IntN(len(others))]
	return s.change(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Replicas = new(int32(s.replicas)) })
}

func upgrade(ctx context.Context, s *site) error {
	s.minor++
	return s.change(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Version = &versions[s.minor] })
}

// addKey has new backups encrypted with another key, and keeps the earlier ones.
func addKey(ctx context.Context, s *site) error {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return err
	}
	s.keys = slices.Insert(s.keys, 0, key.String())
	secret := &corev1.Secret{
		Namespace: s.key.Namespace, Name: "keys",
		StringData: map[string]string{"identity": strings.Join(s.keys, "\n")},
	}
	if len(s.keys) == 1 {
		return s.Client.Create(ctx, secret)
	}
	return s.Client.Update(ctx, secret)
}

// rollBack undoes writes that have been backed up, too. From then on, they must never come back.
func rollBack(ctx context.Context, s *site) error {
	writes, revision := len(s.record), s.revision
	var c v1alpha1.EtcdCluster
	if err := errors.Join(sequence(work, archived)(ctx, s), s.Client.Get(ctx, s.key, &c)); err != nil {
		return err
	}
	err := s.change(ctx, func(spec *v1alpha1.EtcdClusterSpec) {
		spec.Restore = &v1alpha1.RestoreSpec{
			From: v1alpha1.RestoreSource{ArchiveName: new(vault)}, To: &v1alpha1.RestoreTarget{Revision: &revision},
			Replaces: c.Status.ClusterID, LeasedKeys: new(v1alpha1.LeasedKeysRestore),
		}
	})
	if err != nil {
		return err
	}
	s.record, s.held = s.record[:writes], writes
	return errors.Join(s.judge(ctx), s.change(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Restore = nil }))
}

func recoverOnce(ctx context.Context, s *site) error {
	if err := sequence(pause, sequence(lostEarly().steps...), resume)(ctx, s); err != nil {
		return err
	}
	if _, err := s.followStatus(ctx); err != nil {
		return err
	}
	return s.judge(ctx)
}

// The ballast exceeds the quota of the first volumes, which is 60 MiB. It is not part of the client's record.
const ballast, ballastKeys, ballastValue = "ballast/", 66, 1_000_000

func grow(ctx context.Context, s *site) error {
	s.grown = true
	for n := range ballastKeys {
		if err := s.call(ctx, first, func(ctx context.Context, etcd *clientv3.Client) error {
			_, err := etcd.Put(ctx, fmt.Sprint(ballast, n), strings.Repeat("x", ballastValue))
			return err
		}); err != nil {
			return err
		}
	}
	return s.await(ctx, framework.Ready)
}

func (s *site) checkBallast(ctx context.Context, member string) error {
	var count int64
	err := s.call(ctx, member, func(ctx context.Context, etcd *clientv3.Client) error {
		got, err := etcd.Get(ctx, ballast, clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err == nil {
			count = got.Count
		}
		return err
	})
	if err == nil && s.grown && count != ballastKeys {
		return fmt.Errorf("%w: the cluster has %d of %d large keys", ErrLost, count, ballastKeys)
	}
	return err
}
