package act

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// WithOptionalSpread returns a client that creates a member's Pod without the default spread constraint if Kubernetes
// rejects the Pod's constraints. A policy may add a required constraint for the same key, and two are invalid. Dry runs
// fall back too, so that they predict the creation.
//
// Invariant: the default spread constraint keeps no member from starting.
func WithOptionalSpread(c client.Client) client.Client { return optionalSpreadClient{c} }

type optionalSpreadClient struct{ client.Client }

func (c optionalSpreadClient) Create(ctx context.Context, obj client.Object, opts ...client.CreateOption) error {
	pod, isPod := obj.(*corev1.Pod)
	if !isPod {
		return c.Client.Create(ctx, obj, opts...)
	}
	fallback := member.WithoutDefaultSpread(pod)
	err := c.Client.Create(ctx, pod, opts...)
	if fallback == nil || !isPodRejection(err) || !strings.Contains(err.Error(), "topologySpreadConstraints") {
		return err
	}
	*pod = *fallback
	return c.Client.Create(ctx, pod, opts...)
}

// setPodApartLabel makes a notice of a policy's rejection. No member is moved unless the label is on another Pod.
func (e *Executor) setPodApartLabel(ctx context.Context, c *state.Cluster, s steps.LabelApart) error {
	_, err := e.tryProtection(c, s.Member, s.PodUID, reasons.SpreadLabelRefused, func() error {
		return changePod(ctx, e.writer(c), s.Member, s.PodUID, func(p *corev1.Pod) { member.SetApart(p, s.Apart) })
	})
	if isLastingRejection(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
