package objects

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/aliases"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// aliasPoll is how often to check an alias (an extra Service name for the cluster) whose Service belongs to someone
	// else. No event reports its deletion or its other endpoints, and clients cannot resolve the name of a deleted Service
	// until the operator has created its own Service.
	aliasPoll = 5 * time.Second
	// switchPoll replaces aliasPoll at the end of a takeover, while clients wait for the old etcd's endpoints to
	// disappear.
	switchPoll = 250 * time.Millisecond
)

// ApplyAliasEndpoints keeps the EndpointSlices that route aliases (extra Service names for the cluster) to the members.
// Like the endpoints of any Service, they follow the members whatever else the cluster waits for. A paused cluster
// neither gains nor loses an EndpointSlice.
func ApplyAliasEndpoints(w *planner.Planner) {
	c := w.Cluster
	if c.NamespaceDeleting || !c.Object.DeletionTimestamp.IsZero() {
		return
	}
	paused := ptr.Deref(c.Object.Spec.Paused, false)
	wanted := aliases.DNSProbeAliases(c)
	for _, a := range c.Aliases {
		if (paused && aliases.HasEndpointSlice(c, a)) || (!paused && needsEndpointSlice(c, a)) {
			wanted = append(wanted, aliasForEndpointSlice(a))
		}
		if a.Foreign {
			w.WakeAfter(aliasPoll)
		}
		if len(a.Others) > 0 && !aliases.HasEndpointSlice(c, a) && c.Now.Sub(c.Latch.Since) < time.Minute {
			w.WakeAfter(switchPoll)
		}
	}
	if len(wanted)+len(c.AliasSlices) > 0 {
		w.Ensure(steps.ApplyEndpointSlices{Aliases: wanted, Prune: !paused})
	}
}

// needsEndpointSlice reports whether the alias should have an EndpointSlice now.
func needsEndpointSlice(c *state.Cluster, a state.Alias) bool {
	switch {
	case !aliases.MayRouteToMembers(c, a):
		return false
	case !a.Foreign:
		return a.Headless
	case c.Hibernated():
		return false
	case c.RollingBack() && a.Headless && len(a.Others) > 0: // the source's members need their names to find each other
		return false
	// Invariant: the operator never splits the clients of a Service that leads elsewhere between two clusters.
	case len(a.Others) > 0 && !aliases.HasEndpointSlice(c, a):
		return false
	default:
		return true
	}
}

// aliasForEndpointSlice returns the alias as it is published in its EndpointSlice, which may be without its Pod names.
func aliasForEndpointSlice(a state.Alias) state.Alias {
	// Invariant: no Pod name leads to a member while something that removes unknown members uses these names.
	if a.Manager.Kind != "" {
		a.PodNames = nil
	}
	return a
}
