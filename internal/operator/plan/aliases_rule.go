package plan

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// aliasPoll is how often an alias that belongs to someone else is checked. No event reports its deletion or its other
	// endpoints, and clients cannot resolve the name of a deleted one until the operator has created its own Service.
	aliasPoll = 5 * time.Second
	// switchPoll applies instead while a takeover's clients wait for the source's endpoints to disappear.
	switchPoll = 250 * time.Millisecond
)

// aliasEndpoints keeps the EndpointSlices that lead aliases to the members. Like the endpoints of any Service, they
// follow the members whatever else the cluster waits for. A paused cluster neither gains nor loses one.
func aliasEndpoints(w *planner) {
	c := w.c
	if c.NamespaceDeleting || !c.Object.DeletionTimestamp.IsZero() {
		return
	}
	paused := ptr.Deref(c.Object.Spec.Paused, false)
	wanted := canary(c)
	for _, a := range c.Aliases {
		if paused && hasSlice(c, a) || !paused && needsSlice(c, a) {
			wanted = append(wanted, carried(a))
		}
		if a.Foreign {
			w.wakeAfter(aliasPoll)
		}
		if len(a.Others) > 0 && !hasSlice(c, a) && c.Now.Sub(c.Latch.Since) < time.Minute {
			w.wakeAfter(switchPoll)
		}
	}
	if len(wanted)+len(c.AliasSlices) > 0 {
		w.ensure(steps.ApplyEndpointSlices{Aliases: wanted, Prune: !paused})
	}
}
