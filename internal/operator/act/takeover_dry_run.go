package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/plan"
)

// dryRunTakeover creates, as a dry run, the objects that a takeover will need. It returns why Kubernetes rejects one of
// them; empty if it accepts all of them.
func (e *Executor) dryRunTakeover(ctx context.Context, c *state.Cluster, d plan.TakeoverObjects) string {
	for _, obj := range takeoverObjectsToDryRun(c, d) {
		err := e.Client.Create(ctx, obj, client.DryRunAll)
		_, isPod := obj.(*corev1.Pod)
		switch answer := dryrun.Classify(err); {
		case answer == dryrun.Accepted, answer == dryrun.Unsupported:
		case answer == dryrun.OverQuota && isPod:
			// The trial Pod had the same resources, and the source's Pods still count.
		default:
			return state.StripVaryingErrorParts(fmt.Sprintf("%s: %v", kindAndName(obj), err))
		}
	}
	return ""
}

func takeoverObjectsToDryRun(c *state.Cluster, d plan.TakeoverObjects) []client.Object {
	var all []client.Object
	for _, a := range d.Slices {
		all = append(all, network.AliasSlice(c, a, d.Routes))
	}
	for _, a := range d.Services {
		all = append(all, network.AliasService(c.Object, a.Name, a.Headless))
	}
	if d.First != nil {
		all = append(all, buildMemberPod(c.Object, *d.First), network.ClientService(c.Object),
			network.MemberService(c.Object, d.First.Incarnation.Slot))
	}
	if d.First != nil && c.Replicas() > 1 {
		all = append(all, network.PDB(c.Object, 1))
	}
	return all
}
