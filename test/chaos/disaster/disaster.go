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
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

const (
	first     = cluster.Name + "-0"
	stepLimit = 6 * time.Minute
)

// group selects some of a cluster's members.
type group func(members []string) []string

func all(members []string) []string      { return members }
func majority(members []string) []string { return members[:len(members)/2+1] }
func minority(members []string) []string { return members[len(members)/2+1:] }

// site is a namespace with a cluster, its archive and one client.
type site struct {
	*framework.Environment
	key     client.ObjectKey
	members *framework.Members
	random  *rand.Rand
	dir     string
	out     io.Writer

	replicas int
	// minor is the index of the cluster's version in versions.
	minor int
	// snapshots means that the archive has scheduled snapshots, and keys are its encryption keys, the newest first.
	snapshots bool
	keys      []string
	// grown means that the cluster has the ballast.
	grown bool

	record record
	// held is how many of the writes an intact source is known to have. revision is the highest that the client has seen.
	held     int
	revision int64
	// pods and paths are the members' Pods and the directories of their volumes before the disaster.
	pods  map[string]*corev1.Pod
	paths map[string]string
}

var versions = releases.Tested()

func (s *site) names() []string {
	var names []string
	for slot := range s.replicas {
		names = append(names, fmt.Sprint(cluster.Name, "-", slot))
	}
	return names
}

// Run lets one cluster suffer these disasters in turn, each after another event. The seed decides those events, the
// first size and etcd version, the kind of backup, and what the client writes.
func Run(ctx context.Context, env *framework.Environment, seed uint64, kinds []Kind, dir string, out io.Writer) error {
	key := client.ObjectKey{Namespace: fmt.Sprintf("disaster-%06x", rand.IntN(1<<24)), Name: cluster.Name}
	s := &site{Environment: env, key: key, members: env.Members(key), dir: dir, out: out}
	s.random = rand.New(rand.NewPCG(seed, 0))
	defer s.members.Close()
	s.minor, s.snapshots, s.replicas = int(seed%3), seed%2 == 0, sizes[s.random.IntN(len(sizes))]
	fmt.Fprintf(out, "Seed %d: etcd %s with %s in namespace %s\n", seed, versions[s.minor],
		map[bool]string{true: "scheduled snapshots", false: "a continuous archive"}[s.snapshots], key.Namespace)
	err := errors.Join(os.MkdirAll(dir, 0o755), s.create(ctx))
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
	past := s.drawPast(kind)
	if err := sequence(work, archived, compact, past.do)(ctx, s); err != nil {
		return fmt.Errorf("%s: %w", past.name, err)
	}
	if err := sequence(protected, pause, sequence(kind.steps...), resume)(ctx, s); err != nil {
		return fmt.Errorf("after %s: %w", past.name, err)
	}
	sent, held, began := len(s.record), s.held, time.Now()
	source, err := s.followStatus(ctx)
	if err == nil {
		err = s.judge(ctx)
	}
	if err != nil {
		return fmt.Errorf("after %s, from %q: %w", past.name, source, err)
	}
	fmt.Fprintf(s.out, "  %d members, %-10s %-18s %4d writes sent, %4d held, %4d kept. Ready after %3.0f s, from %s\n",
		s.replicas, past.name+",", kind.Name+":", sent, held, len(s.record), time.Since(began).Seconds(), source)
	return s.deleteRetired(ctx)
}

// judge compares what each member of a new cluster serves with the client's record, and shortens the record to the
// writes that were kept.
func (s *site) judge(ctx context.Context) error {
	kept, seen := s.held, s.revision
	err := each(s.names(), func(member string) error {
		keys, revision, err := s.read(ctx, member)
		if err != nil {
			return err
		}
		if revision <= seen {
			return fmt.Errorf("BACKWARDS: it is at revision %d, but a client has seen %d", revision, seen)
		}
		kept, err = s.record.match(keys, kept)
		return errors.Join(err, s.checkBallast(ctx, member))
	})
	s.record = s.record[:kept]
	return err
}
