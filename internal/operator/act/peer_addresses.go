package act

import (
	"cmp"
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Stable peer addresses are tried again after these times, or after an edit of the spec.
const (
	afterFailure = time.Minute
	afterRefusal = time.Hour
)

// failedAddresses is why the stable peer addresses could not be kept. After a refusal, they are removed.
type failedAddresses struct {
	cause      string
	refused    bool
	generation int64
	retry      time.Time
}

// WhyNoPeerAddresses returns the error that keeps the cluster from having stable peer addresses; empty if none does.
func (e *Executor) WhyNoPeerAddresses(c *state.Cluster) string { return e.memoryOf(c).addresses.cause }

// applyPeerAddresses never fails the reconcile, because members work without these objects.
func (e *Executor) applyPeerAddresses(ctx context.Context, c *state.Cluster, s steps.ApplyPeerAddresses) error {
	failed := &e.memoryOf(c).addresses
	waits := c.Now.Before(failed.retry) && failed.generation == c.Object.Generation
	if waits && !failed.refused {
		return nil
	}
	if waits {
		s.Slots = nil
	}
	err := keepPeerAddresses(ctx, e.writer(c), c, s)
	if _, later := Later(err); later {
		return err
	}
	switch refused := persists(err) || errors.Is(err, ErrConflict); {
	case err != nil && refused && len(s.Slots) > 0:
		*failed = failedAddresses{state.Lasting(err.Error()), true, c.Object.Generation, c.Now.Add(afterRefusal)}
	case err != nil:
		*failed = failedAddresses{state.Lasting(err.Error()), false, c.Object.Generation, c.Now.Add(afterFailure)}
	case !waits:
		*failed = failedAddresses{}
	}
	return nil
}

// keepPeerAddresses publishes an address only while its Service exists: it creates Services before it changes the
// slice, and deletes them afterward.
func keepPeerAddresses(ctx context.Context, w *writer, c *state.Cluster, s steps.ApplyPeerAddresses) error {
	var desired []*corev1.Service
	addresses := map[int]string{}
	for _, slot := range s.Slots {
		svc := network.PeerAddressService(w.cluster, slot, s.HTTPPorts)
		if err := w.apply(ctx, svc); err != nil {
			return err
		}
		if address := cmp.Or(svc.Spec.ClusterIP, c.PeerAddresses[slot]); address != "" {
			addresses[slot] = address
		}
		desired = append(desired, svc)
	}
	var err error
	if len(addresses) > 0 {
		err = w.apply(ctx, network.PeerAddressSlice(w.cluster, addresses))
	} else {
		err = w.removeOwn(ctx, network.PeerAddressSliceName(w.cluster.Name), &discoveryv1.EndpointSlice{})
	}
	if err != nil {
		return err
	}
	return w.eachOtherService(ctx, desired, func(svc *corev1.Service) error {
		if svc.Labels[metadata.ComponentLabel] != metadata.ComponentPeerAddress {
			return nil
		}
		return w.remove(ctx, svc)
	})
}
