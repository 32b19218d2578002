// Package scenario plans what happens to a cluster, from creation through faults, and runs it on the local Kubernetes.
package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/traffic"
	"github.com/quorate/quorate/test/framework"
)

// scenario is a plan that is being carried out.
type scenario struct {
	*cluster.Cluster
	plan    Plan
	out     io.Writer
	pool    *cluster.Pool
	traffic *traffic.Traffic
	// before is the cluster at the beginning of the step.
	before history.Look
	// restored and replaces are set by the disaster.
	restored *history.Restore
	replaces string
	// restricted says that the clients are the EtcdUser.
	restricted bool
	// unattended says that the operator was switched off.
	unattended bool

	mu      sync.Mutex // faults record themselves at the same time
	history history.History
}

// Run runs a plan in a new namespace, and keeps the logs in dir. A scenario that gets stuck still has a history.
func Run(ctx context.Context, env *framework.Environment, plan Plan, dir string, out io.Writer) *history.History {
	c := cluster.New(env, "chaos-"+rand.String(6))
	s := &scenario{Cluster: c, plan: plan, out: out, pool: c.NewPool()}
	defer s.pool.Close()
	lasting := context.WithoutCancel(ctx)
	following, stop := context.WithCancel(lasting)
	followed := make(chan error)
	go func() { followed <- c.Follow(following, dir) }()

	err := s.allSteps(ctx)
	asked := history.Look.Voters
	if err != nil || s.unattended {
		asked = history.Look.Serving
	}
	if err = errors.Join(err, s.endChapter(lasting, asked)); err != nil {
		diagnosis := env.Diagnose(lasting, c.Namespace)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "diagnosis.txt"), []byte(diagnosis), 0o644))
	}
	stop()
	h := &s.history
	h.Name, h.Length, h.Looks, h.Acts = plan.Name, c.Now(), c.Looks(), c.Acts()
	h.Crashes = c.Crashes()
	if err = errors.Join(err, <-followed, cluster.Retry(lasting, time.Minute, s.cleanUp)); err != nil {
		h.Unfinished = err.Error()
	}
	return h
}

func (s *scenario) allSteps(ctx context.Context) error {
	if s.plan.attachable {
		if err := s.InstallDisks(ctx); err != nil {
			return err
		}
	}
	if err := s.CreateNamespace(ctx, s.Namespace); err != nil {
		return err
	}
	s.say("namespace %s, at %s", s.Namespace, s.Epoch.UTC().Format("15:04:05.0 MST"))
	for steps := s.plan.Steps; len(steps) > 0; steps = s.plan.after(s.Now()) {
		for _, step := range steps {
			if err := s.take(ctx, step); err != nil {
				return fmt.Errorf("step %q: %w", step.Name, err)
			}
		}
	}
	if len(s.Acts()) == 0 {
		return errors.New("no step was found in the operator's log: has its format changed?")
	}
	return nil
}

func (s *scenario) beginChapter(ctx context.Context) (err error) {
	s.traffic, err = traffic.Begin(ctx, s.Cluster, s.pool, s.plan.Seed, cmp.Or(s.plan.pace, traffic.Pace))
	return err
}

// endChapter stops the clients, and asks members what they remember.
func (s *scenario) endChapter(ctx context.Context, asked func(history.Look) []history.Member) error {
	if s.traffic == nil {
		return nil
	}
	chapter := s.traffic.End()
	if len(s.history.Chapters) > 0 {
		chapter.Restore = s.restored
	} else if s.plan.preloaded {
		chapter.Preloaded = s.traffic.Start.Revision - 1
	}
	err := cluster.Retry(ctx, 2*traffic.RecallTimeout, func(ctx context.Context) (err error) {
		chapter.Memories, err = s.traffic.Recall(ctx, asked(s.Look()))
		return err
	})
	s.history.Chapters, s.traffic = append(s.history.Chapters, chapter), nil
	return err
}

func (s *scenario) cleanUp(ctx context.Context) error {
	if s.unattended {
		if err := s.StartOperator(ctx); err != nil {
			return err
		}
	}
	return s.Client.Delete(ctx, &corev1.Namespace{Name: s.Namespace})
}

func (s *scenario) say(format string, args ...any) {
	fmt.Fprintf(s.out, "%6.1f s  %s\n", s.Now().Seconds(), fmt.Sprintf(format, args...))
}
