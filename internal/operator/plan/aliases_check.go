package plan

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// foreignAliases reports the names that do not lead to the members, or not only to them.
func foreignAliases(c *state.Cluster, report reporter) {
	if !c.Formed() || c.Hibernated() || c.RollingBack() {
		return
	}
	for _, a := range c.Aliases {
		switch {
		case len(a.Others) > 0 && c.Etcd.Serving: // until then, the source's endpoints may still be disappearing
			report(reasons.SourceReachable.With(fmt.Sprintf("Service %s leads to %s", a.Name, abbreviate(a.Others))).
				Do(reasons.StopSourceBehindAlias.With(cmp.Or(a.StopOthers, "delete its Pods or endpoints"))))
		case a.Switch != "" && !mayCarry(c, a):
			p := reasons.AliasNotSwitched.About(a.Name).Do(reasons.RemoveOrSwitchAlias.With(a.Switch))
			if c.TookOver() { // the source has stopped, so they fail
				p = p.Within(0)
			}
			report(p)
		}
		switch {
		case len(a.PodNames) == 0:
		case !mayCarry(c, a):
			report(reasons.PodNamesWithoutTakeover.About(a.Name))
		case a.Manager.Kind != "":
			report(reasons.PodNamesWithheld.With(managerDanger(a)).Do(managerAdvice(c, a)))
		}
	}
}
