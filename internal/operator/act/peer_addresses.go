package act

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// How long the operator waits before it tries again to create the Services for stable peer addresses, after a temporary
// failure and after a lasting rejection. An edit of the spec ends the wait.
const (
	afterFailure = time.Minute
	afterRefusal = time.Hour
)

// noRoomForService matches the refusals that deleting another Service resolves (pkg/registry/core/service/storage, and
// the ResourceQuota admission plugin).
var noRoomForService = regexp.MustCompile(`allocate a serviceIP|exceeded quota: .* limited: \S*services=`)

// peerAddressFailure records why the Services and the EndpointSlice for stable peer addresses could not be written, and
// when to try again. After a lasting rejection (refused), those objects are removed.
type peerAddressFailure struct {
	cause      string
	refused    bool
	generation int64
	retry      time.Time
	// existing is how many members had a Service for their stable peer address before the failed attempt. A higher number
	// later means that the attempt made progress.
	existing int
}

// mustDelayRetry reports whether the next attempt to create the Services for stable peer addresses must wait. An
// attempt that created some addresses before it failed, as with a slow API server, continues at once.
func (f peerAddressFailure) mustDelayRetry(c *state.Cluster) bool {
	return c.Now.Before(f.retry) && f.generation == c.Object.Generation &&
		(f.refused || len(c.PeerAddresses) <= f.existing)
}

// WhyNoPeerAddresses returns the error that keeps the cluster from having stable peer addresses; empty if none does.
func (e *Executor) WhyNoPeerAddresses(c *state.Cluster) string { return e.memoryOf(c).addresses.cause }

// applyPeerAddresses maintains the Services and the EndpointSlice that give the members stable peer addresses. It never
// fails the reconcile, because members work without these objects.
func (e *Executor) applyPeerAddresses(ctx context.Context, c *state.Cluster, s steps.ApplyPeerAddresses) error {
	mem := e.memoryOf(c)
	fail := func(err error, refused bool, wait time.Duration) {
		mem.addresses = peerAddressFailure{
			state.StripVaryingErrorParts(err.Error()), refused, c.Object.Generation, c.Now.Add(wait), len(c.PeerAddresses),
		}
	}
	if len(s.Slots) > 0 && mem.services != nil && noRoomForService.MatchString(mem.services.Error()) {
		fail(errors.New("the Service range or a ResourceQuota has no room for a required Service"), true, afterRefusal)
	}
	waits := mem.addresses.mustDelayRetry(c)
	switch {
	case waits && mem.addresses.refused:
		s.Slots = nil
	case waits && len(s.Slots) > 0:
		return nil
	}
	ofServices, ofSlice := writePeerAddressObjects(ctx, e.writer(c), c, s, mem.services == nil)
	err := errors.Join(ofSlice, ofServices)
	switch _, later := RetryDelayIfTransient(err); {
	case later:
		return err
	case waits:
	case isLastingRejection(ofSlice) && !isWebhookUnreachable(ofSlice):
		fail(ofSlice, true, afterRefusal)
	case err != nil:
		fail(err, false, afterFailure)
	default:
		mem.addresses = peerAddressFailure{}
	}
	return nil
}

// writePeerAddressObjects publishes an address only while its Service exists: it creates Services before it changes the
// slice, and deletes them afterward. After one failure it writes no other Service, because each may wait for a webhook.
func writePeerAddressObjects(
	ctx context.Context, w *writer, c *state.Cluster, s steps.ApplyPeerAddresses, writes bool,
) (ofServices, ofSlice error) {
	var desired []*corev1.Service
	addresses := map[int]string{}
	for _, slot := range s.Slots {
		svc := network.PeerAddressService(w.cluster, slot, s.HTTPPorts)
		if writes && ofServices == nil {
			ofServices = w.apply(ctx, svc)
		}
		if address := cmp.Or(svc.Spec.ClusterIP, c.PeerAddresses[slot]); address != "" {
			addresses[slot] = address
		}
		desired = append(desired, svc)
	}
	if len(addresses) > 0 {
		ofSlice = w.apply(ctx, network.PeerAddressSlice(w.cluster, addresses))
	} else {
		ofSlice = w.deleteIfOwned(ctx, network.PeerAddressSliceName(w.cluster.Name), &discoveryv1.EndpointSlice{})
	}
	if ofSlice != nil || ofServices != nil {
		return ofServices, ofSlice
	}
	return w.forEachUndesiredService(ctx, desired, func(svc *corev1.Service) error {
		if svc.Labels[metadata.ComponentLabel] != metadata.ComponentPeerAddress {
			return nil
		}
		return w.remove(ctx, svc)
	}), nil
}
