package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// disaster is the loss of some members' volumes, and the source that remains.
type disaster struct {
	source   string
	lost     int
	archived bool
}

func disasters() []disaster { return []disaster{{"volume", 2, false}, {"archive", 3, true}} }

type result struct {
	byHand, plan, recovery time.Duration
	// memory is in MiB.
	memory int
}

func (w *world) measure(ctx context.Context, d disaster) (r result, err error) {
	if _, err = w.AwaitCluster(ctx, w.cluster, framework.Ready); err == nil && d.archived {
		err = w.createArchive(ctx)
	}
	if err == nil {
		r.byHand, err = w.restoreByHand(ctx)
	}
	if err != nil {
		return r, err
	}
	peak := watchMemory(ctx)
	defer func() { r.memory = peak() }()
	began := time.Now()
	c, err := w.cause(ctx, d)
	if err != nil {
		return r, err
	}
	r.plan = time.Since(began)
	syscall.Sync()
	began = time.Now()
	pod, err := w.consent(ctx, c)
	if err != nil {
		return r, err
	}
	r.recovery = time.Since(began)
	return r, w.checkKeys(ctx, pod)
}

// cause deletes volumes, and waits for the plan. It stops their members first, so that the operator cannot replace one
// while the other still votes.
func (w *world) cause(ctx context.Context, d disaster) (*v1alpha1.EtcdCluster, error) {
	pods, err := w.Members(w.cluster).Pods(ctx)
	if err != nil {
		return nil, err
	}
	for _, pod := range pods[:d.lost] {
		if _, err := framework.Freeze(&pod, "etcd"); err != nil {
			return nil, err
		}
	}
	for _, pod := range pods[:d.lost] {
		pvc, err := w.ClaimOf(ctx, &pod)
		if err == nil {
			err = errors.Join(w.Client.Delete(ctx, pvc), w.Client.Delete(ctx, &pod, client.GracePeriodSeconds(1)))
		}
		if err != nil {
			return nil, fmt.Errorf("delete the volume of %s: %w", pod.Name, err)
		}
	}
	return w.AwaitCluster(ctx, w.cluster, func(c *v1alpha1.EtcdCluster) string {
		loss := ptr.Deref(c.Status.QuorumLoss, v1alpha1.QuorumLossStatus{})
		if loss.Source == nil || strings.HasPrefix(*loss.Source, "archive/") != d.archived {
			return "no plan proposes the " + d.source + ": " + framework.ShortStatus(c)
		}
		return ""
	})
}

// consent approves the plan, and returns the new member once it has accepted a write.
func (w *world) consent(ctx context.Context, c *v1alpha1.EtcdCluster) (*corev1.Pod, error) {
	spec := &v1alpha1.RecoverySpec{QuorumLossID: c.Status.QuorumLoss.ID}
	for _, m := range c.Status.QuorumLoss.Missing {
		spec.ConfirmMissing = append(spec.ConfirmMissing, m.Name)
	}
	began := time.Now().Truncate(time.Second)
	if err := w.Edit(ctx, c, func() { c.Spec.Recovery = spec }); err != nil {
		return nil, err
	}
	connect := func() *framework.Members { return w.Members(w.cluster) }
	return awaitWrite(ctx, connect, func() ([]corev1.Pod, error) {
		pods, err := connect().Pods(ctx)
		return slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.CreationTimestamp.Time.Before(began) }), err
	})
}
