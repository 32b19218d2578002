package main

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
	"github.com/quorate/quorate/test/scope"
)

const (
	clusterName = "demo"
)

// result is one move.
type result struct {
	report source.Report
	// size and expected are what the trial copy reported.
	size     int64
	expected time.Duration
	// sinceFence has the time of each milestone.
	sinceFence map[string]time.Duration
}

// measure starts a source in a new namespace and moves it with the plugin. Anything that the clients lose is an error.
func measure(ctx context.Context, env *framework.Environment, o options) (r result, err error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	namespace := "bench-adopt-" + uuid.New().String()[:8]
	if err := env.CreateNamespace(ctx, namespace); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, removeNamespace(ctx, env, namespace)) }()
	s, err := source.Bitnami(ctx, env, namespace, member.DefaultImageRepository+":v"+scope.Etcd(), o.members)
	if err != nil {
		return r, err
	}
	if err := s.Fill(ctx, o.megabytes); err != nil {
		return r, err
	}
	if err := s.Resolves(ctx, o.members); err != nil {
		return r, err
	}
	clients, err := s.StartClients(ctx, time.Minute)
	if err != nil {
		return r, err
	}
	defer clients.Close()
	seen, err := move(ctx, env, s, o.plugin, &r)
	if err != nil {
		return r, err
	}
	if r.report, err = clients.Finish(ctx); err != nil {
		return r, err
	}
	r.sinceFence, err = seen.sinceFence()
	return r, errors.Join(r.report.Err(), err)
}

func move(
	ctx context.Context, env *framework.Environment, s *source.Source, plugin string, r *result,
) (*timeline, error) {
	if _, err := s.Import(ctx, plugin, clusterName); err != nil {
		return nil, err
	}
	key := client.ObjectKey{Namespace: s.Namespace, Name: clusterName}
	tried, err := env.AwaitCluster(ctx, key, func(c *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(c, v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonTakeOverReady)
	})
	if err != nil {
		return nil, err
	}
	r.size, r.expected = *tried.Status.TakeOver.Size, tried.Status.TakeOver.ExpectedPause.Duration
	seen, err := observe(ctx, env, s.Namespace)
	if err != nil {
		return nil, err
	}
	if _, err := s.Adopt(ctx, plugin, clusterName); err != nil {
		return nil, err
	}
	_, err = env.AwaitCluster(ctx, key, framework.Ready)
	return seen, err
}

// removeNamespace waits, so that the next move has the machine to itself.
func removeNamespace(ctx context.Context, env *framework.Environment, name string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Minute)
	defer cancel()
	ns := &corev1.Namespace{Name: name}
	if err := env.Client.Delete(ctx, ns); err != nil {
		return fmt.Errorf("delete namespace %s: %w", name, err)
	}
	return env.AwaitGone(ctx, ns)
}
