package takeover

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// objectsCreatedAtCutover lists the objects that the operator will create once the old etcd has stopped, so that a dry
// run can check them beforehand. The trial Pod's address stands in for a member's, because admission may judge a slice
// by the network of its addresses, as OpenShift does.
func objectsCreatedAtCutover(c *state.Cluster, r *state.Reseed) *planner.TakeoverObjects {
	d := &planner.TakeoverObjects{}
	if s := r.SeedPod; s.IP != "" {
		d.Routes = state.Routes{ClientIP: s.IP, Members: []state.Route{
			{Pod: s.Pod, PodUID: s.UID, Node: s.Node, PodIP: s.IP, ServiceIP: s.IP},
		}}
	}
	for _, a := range c.Aliases {
		if !a.Foreign {
			d.Services = append(d.Services, a)
		}
		if len(a.Ports) > 0 && (a.Foreign || a.Headless) {
			d.Slices = append(d.Slices, a)
		}
	}
	if c.TLS == nil || c.TLS.Usable() {
		after, first := *c, records.SeededMember(c.Object, *r)
		m := state.Member{
			Name: metadata.MemberName(c.Object.Name, first.Slot), Slot: first.Slot, ID: first.MemberID,
			Volume: r.Volume, Launched: true, Started: true,
		}
		after.Latch, after.Members = new(records.ReseededLatch(c.Object, *r)), []state.Member{m}
		d.First = new(launch.Prepare(&after, m))
	}
	return d
}

// whyDNSNamesWouldNotResolve says which names would stop resolving when the new cluster takes over, and what to do.
// Both are empty if none would.
func whyDNSNamesWouldNotResolve(c *state.Cluster, r *state.Reseed) (why string, do reasons.Action) {
	var headless []string
	for _, a := range c.Aliases {
		if a.Headless {
			headless = append(headless, a.Name)
		}
	}
	if len(headless) == 0 || !r.Trial().Unresolved {
		return "", reasons.NoAction
	}
	return "the trial Pod could not resolve a name that was published in an EndpointSlice, which kube-dns ignores, so " +
			"these headless Services and their Pod names would lead nowhere: " + takeovers.JoinTruncated(headless),
		reasons.AvoidHeadlessAliases.With(takeovers.RepeatTrialCommand(c, r))
}
