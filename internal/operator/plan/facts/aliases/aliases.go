// Package aliases says which of the names in spec.clientService.aliases may lead to the members.
package aliases

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// HasEndpointSlice reports whether the cluster has an EndpointSlice for the alias.
func HasEndpointSlice(c *state.Cluster, a state.Alias) bool {
	return slices.Contains(c.AliasSlices, a.Name)
}

// MayRouteToMembers reports whether an EndpointSlice may lead the alias to the members.
// Invariant: a slice can redirect anyone's traffic, so someone else's Service gets one only after the switch of an
// approved takeover.
func MayRouteToMembers(c *state.Cluster, a state.Alias) bool {
	return len(a.Ports) > 0 && ((!a.Foreign && c.Formed()) || c.TookOverExternalEtcd() || HasEndpointSlice(c, a))
}

// WhyPodNamesUnsafe says why the Pod DNS names below an alias Service are not published: whatever managed the old etcd,
// such as a Helm hook or another operator, could use the names to remove this cluster's members.
func WhyPodNamesUnsafe(a state.Alias) string {
	m := a.Manager
	who := map[state.ManagerKind]string{
		state.ManagerHook:     fmt.Sprintf("the hook %s of Helm release %s", m.Name, m.Owner),
		state.ManagerChart:    "the pre-upgrade hook of the chart " + m.Name,
		state.ManagerOperator: fmt.Sprintf("the operator of %s/%s", m.Owner, m.Name),
	}[m.Kind]
	return fmt.Sprintf("%s could remove this cluster's members through the Pod names below Service %s", who, a.Name)
}

// UnsafePodNamesAdvice is what to do about the danger that WhyPodNamesUnsafe describes.
func UnsafePodNamesAdvice(c *state.Cluster, a state.Alias) reasons.Action {
	allow := fmt.Sprintf("kubectl -n %s annotate service %s %s=%s", c.Object.Namespace, a.Name,
		v1alpha1.AnnotationPodNames, v1alpha1.PodNamesAllowed)
	switch a.Manager.Kind {
	case state.ManagerHook:
		return reasons.RemoveHelmHook
	case state.ManagerChart:
		return reasons.DisablePreUpgradeJob.With(allow)
	default:
		return reasons.DetachSource.With(allow)
	}
}

// DNSProbeAliases returns a test alias whose Pod DNS name is published in the same way as those of the real aliases.
// The Pod that makes a takeover's trial copy resolves the name, to check that such names work in this Kubernetes
// cluster. The list is empty if no trial needs the alias.
func DNSProbeAliases(c *state.Cluster) []state.Alias {
	r := c.ActiveReseed()
	if r.Kind() != state.KindTakeover || r.Takeover.Trial != nil || len(certs.Aliases(c.Object)) == 0 ||
		c.Source == nil || len(c.Source.Conflicts) > 0 || c.PeerService == nil {
		return nil
	}
	a := state.Alias{
		Name: metadata.DNSProbeServiceName(c.Object.Name), DNSProbe: true, Headless: true,
		Ports: []string{metadata.ClientPortName}, PodNames: []string{metadata.DNSProbeHost},
	}
	if c.Source.Rejected != "" && !HasEndpointSlice(c, a) {
		return nil
	}
	return []state.Alias{a}
}

// AwaitsDNSProbe reports whether the trial Pod must wait, because the test alias (see DNSProbeAliases) has no
// EndpointSlice yet.
func AwaitsDNSProbe(c *state.Cluster) bool {
	return len(certs.Aliases(c.Object)) > 0 && !slices.Contains(c.AliasSlices, metadata.DNSProbeServiceName(c.Object.Name))
}
