package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// canary is a Pod name that is published like those of the aliases until the consent, for the trial Pod to resolve.
// The list is empty if there is none.
func canary(c *state.Cluster) []state.Alias {
	r := c.Underway()
	if r.Kind() != state.KindTakeover || r.Takeover.Trial != nil || len(certs.Aliases(c.Object)) == 0 ||
		c.Source == nil || len(c.Source.Conflicts) > 0 || c.PeerService == nil {
		return nil
	}
	a := state.Alias{
		Name: metadata.CanaryServiceName(c.Object.Name), Canary: true, Headless: true,
		Ports: []string{metadata.ClientPortName}, PodNames: []string{metadata.CanaryHost},
	}
	if c.Source.Rejected != "" && !hasSlice(c, a) {
		return nil
	}
	return []state.Alias{a}
}

// awaitsCanary reports whether the trial Pod would not find the canary yet.
func awaitsCanary(c *state.Cluster) bool {
	return len(certs.Aliases(c.Object)) > 0 && !slices.Contains(c.AliasSlices, metadata.CanaryServiceName(c.Object.Name))
}

// switchWrites lists what the operator creates once the source has stopped. The trial Pod's address stands in for a
// member's, because admission may judge a slice by the network of its addresses, as OpenShift does.
func switchWrites(c *state.Cluster, r *state.Recovery) *DryRun {
	d := &DryRun{}
	if s := r.Salvage; s.IP != "" {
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
		after, first := *c, records.RecoveredMember(c.Object, *r)
		m := state.Member{
			Name: metadata.MemberName(c.Object.Name, first.Slot), Slot: first.Slot, ID: first.MemberID,
			Volume: r.Volume, Launched: true, Started: true,
		}
		after.Latch, after.Members = new(records.RecoveredLatch(c.Object, *r)), []state.Member{m}
		d.First = new(launch(&after, m))
	}
	return d
}

// unresolvable says which names would stop resolving at the switch, and what to do. Both are empty if none would.
func unresolvable(c *state.Cluster, r *state.Recovery) (why string, do reasons.Action) {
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
			"these headless Services and their Pod names would lead nowhere: " + listed(headless),
		reasons.AvoidHeadlessAliases.With(repeatTrial(c, r))
}
