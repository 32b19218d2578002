// Package life plans a cluster's life, from creation through faults, and runs it on the local Kubernetes.
package life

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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/traffic"
	"github.com/quorate/quorate/test/framework"
)

// life is a plan that is being carried out.
type life struct {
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

// Live carries out a plan in a new namespace, and keeps the logs in dir. A life that gets stuck still has a history.
func Live(ctx context.Context, env *framework.Environment, plan Plan, dir string, out io.Writer) *history.History {
	c := cluster.New(env, "chaos-"+rand.String(6))
	l := &life{Cluster: c, plan: plan, out: out, pool: c.NewPool()}
	defer l.pool.Close()
	lasting := context.WithoutCancel(ctx)
	following, stop := context.WithCancel(lasting)
	followed := make(chan error)
	go func() { followed <- c.Follow(following, dir) }()

	err := l.allSteps(ctx)
	asked := history.Look.Voters
	if err != nil || l.unattended {
		asked = history.Look.Serving
	}
	if err = errors.Join(err, l.endChapter(lasting, asked)); err != nil {
		diagnosis := env.Diagnose(lasting, c.Namespace)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "diagnosis.txt"), []byte(diagnosis), 0o644))
	}
	stop()
	h := &l.history
	h.Name, h.Length, h.Looks, h.Acts = plan.Name, c.Now(), c.Looks(), c.Acts()
	h.Crashes = c.Crashes()
	if err = errors.Join(err, <-followed, cluster.Retry(lasting, time.Minute, l.cleanUp)); err != nil {
		h.Unfinished = err.Error()
	}
	return h
}

func (l *life) allSteps(ctx context.Context) error {
	if err := l.CreateNamespace(ctx, l.Namespace); err != nil {
		return err
	}
	l.say("namespace %s, at %s", l.Namespace, l.Epoch.UTC().Format("15:04:05.0 MST"))
	for _, step := range l.plan.Steps {
		if err := l.take(ctx, step); err != nil {
			return fmt.Errorf("step %q: %w", step.Name, err)
		}
	}
	if len(l.Acts()) == 0 {
		return errors.New("no step was found in the operator's log: has its format changed?")
	}
	return nil
}

func (l *life) beginChapter(ctx context.Context) (err error) {
	l.traffic, err = traffic.Begin(ctx, l.Cluster, l.pool, l.plan.Seed, cmp.Or(l.plan.pace, traffic.Pace))
	return err
}

// endChapter stops the clients, and asks members what they remember.
func (l *life) endChapter(ctx context.Context, asked func(history.Look) []history.Member) error {
	if l.traffic == nil {
		return nil
	}
	chapter := l.traffic.End()
	if len(l.history.Chapters) > 0 {
		chapter.Restore = l.restored
	}
	err := cluster.Retry(ctx, time.Minute, func(ctx context.Context) (err error) {
		chapter.Memories, err = l.traffic.Recall(ctx, asked(l.Look()))
		return err
	})
	l.history.Chapters, l.traffic = append(l.history.Chapters, chapter), nil
	return err
}

func (l *life) cleanUp(ctx context.Context) error {
	if l.unattended {
		if err := l.ScaleOperator(ctx, 1); err != nil {
			return err
		}
	}
	return l.Client.Delete(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: l.Namespace}})
}

func (l *life) say(format string, args ...any) {
	fmt.Fprintf(l.out, "%6.1f s  %s\n", l.Now().Seconds(), fmt.Sprintf(format, args...))
}
