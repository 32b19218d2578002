package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// hasSlice reports whether the cluster has an EndpointSlice for the alias.
func hasSlice(c *state.Cluster, a state.Alias) bool { return slices.Contains(c.AliasSlices, a.Name) }

// mayCarry reports whether an EndpointSlice may lead the alias to the members.
// Invariant: a slice can redirect anyone's traffic, so someone else's Service gets one only after the switch of an
// approved takeover.
func mayCarry(c *state.Cluster, a state.Alias) bool {
	return len(a.Ports) > 0 && (!a.Foreign && c.Formed() || c.TookOver() || hasSlice(c, a))
}

// needsSlice reports whether the alias should have an EndpointSlice now.
func needsSlice(c *state.Cluster, a state.Alias) bool {
	switch {
	case !mayCarry(c, a):
		return false
	case !a.Foreign:
		return a.Headless
	case c.Hibernated():
		return false
	case c.RollingBack() && a.Headless && len(a.Others) > 0: // the source's members need their names to find each other
		return false
	// Invariant: the operator never splits the clients of a Service that leads elsewhere between two clusters.
	case len(a.Others) > 0 && !hasSlice(c, a):
		return false
	default:
		return true
	}
}

// carried is the alias as its EndpointSlice has it.
func carried(a state.Alias) state.Alias {
	// Invariant: no Pod name leads to a member while something that removes unknown members uses these names.
	if a.Manager.Kind != "" {
		a.PodNames = nil
	}
	return a
}

// podNamesRefusal says why a takeover must not begin with the Pod names in the spec, and what to do. Both are empty if
// it may.
func podNamesRefusal(c *state.Cluster) (why string, do reasons.Action) {
	for _, a := range c.Aliases {
		if a.Manager.Kind != "" {
			return managerDanger(a), managerAdvice(c, a)
		}
	}
	return "", reasons.NoAction
}

// managerDanger says why the Pod names of an alias are not carried.
func managerDanger(a state.Alias) string {
	m := a.Manager
	who := map[state.ManagerKind]string{
		state.ManagerHook:     fmt.Sprintf("the hook %s of Helm release %s", m.Name, m.Owner),
		state.ManagerChart:    "the pre-upgrade hook of the chart " + m.Name,
		state.ManagerOperator: fmt.Sprintf("the operator of %s/%s", m.Owner, m.Name),
	}[m.Kind]
	return fmt.Sprintf("%s could remove this cluster's members through the Pod names below Service %s", who, a.Name)
}

func managerAdvice(c *state.Cluster, a state.Alias) reasons.Action {
	m, namespace := a.Manager, c.Object.Namespace
	allow := fmt.Sprintf("kubectl -n %s annotate service %s %s=%s", namespace, a.Name, v1alpha1.AnnotationPodNames,
		v1alpha1.PodNamesAllowed)
	switch m.Kind {
	case state.ManagerHook:
		return reasons.RemoveHelmHook
	case state.ManagerChart:
		return reasons.DisablePreUpgradeJob.With(allow)
	default:
		return reasons.OrphanSource.With(namespace, reasons.ShellQuote(strings.TrimLeft(m.Owner, "-")+"/"+m.Name), allow)
	}
}
