// Package disaster destroys the majority of a cluster again and again, follows the status as a user would, and checks
// that no acknowledged write is lost that an intact volume or the archive holds. Its witness is the client's record.
package disaster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

const (
	first, second, third = cluster.Name + "-0", cluster.Name + "-1", cluster.Name + "-2"
	stepLimit            = 6 * time.Minute
)

var all = []string{first, second, third}

// site is a namespace with a cluster of three, its archive and one client.
type site struct {
	*framework.Environment
	key     client.ObjectKey
	members *framework.Members
	random  *rand.Rand
	dir     string
	out     io.Writer

	record record
	// held is how many of the writes an intact source is known to have, and revision is that of the last one.
	held     int
	revision int64
	// pods and paths are the members' Pods and the directories of their volumes before the disaster.
	pods  map[string]*corev1.Pod
	paths map[string]string
}

// Run lets one cluster suffer these disasters in turn. The seed decides its etcd version and what the client writes.
func Run(ctx context.Context, env *framework.Environment, seed uint64, kinds []Kind, dir string, out io.Writer) error {
	key := client.ObjectKey{Namespace: fmt.Sprintf("disaster-%06x", rand.IntN(1<<24)), Name: cluster.Name}
	s := &site{Environment: env, key: key, members: env.Members(key), dir: dir, out: out}
	s.random = rand.New(rand.NewPCG(seed, 0))
	defer s.members.Close()
	version := []string{releases.Etcd35, releases.Etcd36, releases.Etcd37}[seed%3]
	fmt.Fprintf(out, "Seed %d: etcd %s in namespace %s\n", seed, version, key.Namespace)
	err := errors.Join(os.MkdirAll(dir, 0o755), s.create(ctx, version))
	for i := 0; i < len(kinds) && err == nil; i++ {
		if err = s.suffer(ctx, kinds[i]); err != nil {
			err = fmt.Errorf("%s: %w", kinds[i].Name, err)
		}
	}
	if ctx = context.WithoutCancel(ctx); err != nil {
		diagnosis := env.Diagnose(ctx, key.Namespace)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "diagnosis.txt"), []byte(diagnosis), 0o644))
	}
	return errors.Join(err, s.kubectl(ctx, "delete", "namespace", key.Namespace, "--wait=false"))
}

func (s *site) suffer(ctx context.Context, kind Kind) error {
	steps := slices.Concat([]step{work, archived, compact, pause}, kind.steps, []step{resume})
	for _, do := range steps {
		if err := do(ctx, s); err != nil {
			return err
		}
	}
	began := time.Now()
	source, err := s.followStatus(ctx)
	if err != nil {
		return err
	}
	kept, err := s.judge(ctx)
	if err != nil {
		return fmt.Errorf("after the recovery from %s: %w", source, err)
	}
	fmt.Fprintf(s.out, "  %-18s %4d writes sent, %4d held, %4d kept. Ready after %3.0f s, from %s\n", kind.Name,
		len(s.record), s.held, kept, time.Since(began).Seconds(), source)
	s.record = s.record[:kept]
	return s.deleteRetired(ctx)
}

// judge compares what each member serves with the client's record, and returns how many writes were kept.
func (s *site) judge(ctx context.Context) (kept int, err error) {
	for _, member := range all {
		keys, revision, err := s.read(ctx, member)
		if err != nil {
			return 0, err
		}
		if kept, err = s.record.match(keys, max(s.held, kept)); err != nil {
			return 0, err
		}
		if revision <= s.revision {
			return 0, fmt.Errorf("BACKWARDS: %s is at revision %d, but a client has seen %d", member, revision, s.revision)
		}
	}
	return kept, nil
}
