package objects

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/aliases"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckForeignAliases reports the aliases (extra Service names for the cluster) that do not lead to the members, or not
// only to them.
func CheckForeignAliases(c *state.Cluster, report planner.Reporter) {
	if !c.Formed() || c.Hibernated() || c.RollingBack() {
		return
	}
	for _, a := range c.Aliases {
		switch {
		case len(a.Others) > 0 && c.Etcd.Serving: // until then, the source's endpoints may still be disappearing
			report(reasons.SourceReachable.With(fmt.Sprintf("Service %s leads to %s", a.Name, state.Abbreviate(a.Others))).
				Do(reasons.StopSourceBehindAlias.With(cmp.Or(a.StopOthers, "delete its Pods or endpoints"))))
		case a.Switch != "" && !aliases.MayRouteToMembers(c, a):
			p := reasons.AliasNotSwitched.About(a.Name).Do(reasons.RemoveOrSwitchAlias.With(a.Switch))
			if c.TookOverExternalEtcd() { // the source has stopped, so the alias's clients fail
				p = p.Within(0)
			}
			report(p)
		}
		switch {
		case len(a.PodNames) == 0:
		case !aliases.MayRouteToMembers(c, a):
			report(reasons.PodNamesWithoutTakeover.About(a.Name))
		case a.Manager.Kind != "":
			report(reasons.PodNamesWithheld.With(aliases.WhyPodNamesUnsafe(a)).Do(aliases.UnsafePodNamesAdvice(c, a)))
		}
	}
}
