package remedy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
)

// ExplainVolumeQuota completes the problem of a PVC that a ResourceQuota refuses. The error counts only that PVC, so a
// quota that was raised by as much would refuse the next PVC.
func ExplainVolumeQuota(c *state.Cluster, p reasons.Problem) reasons.Problem {
	count := countVolumesToCreate(c)
	var lacking, limits []string
	for _, r := range p.Quota.Exceeded {
		need := r.Used + int64(count)*r.Requested
		lacking = append(lacking, r.Name+"="+formatQuotaQuantity(r, need-r.Limit))
		limits = append(limits, fmt.Sprintf("%q:%q", r.Name, formatQuotaQuantity(r, need)))
	}
	shortage, raise := "", reasons.QuotaExceeded.Action
	if len(lacking) > 0 {
		shortage = fmt.Sprintf("It lacks %s for %s", strings.Join(lacking, " and "), state.Count(count, "more PVC"))
		raise = reasons.RaiseQuota.With(c.Object.Namespace, p.Quota.Name, strings.Join(limits, ","))
	}
	hasVolume := func(m state.Member) bool { return m.Volume != nil }
	if slices.ContainsFunc(p.Quota.Exceeded, isStorageSizeQuota) && slices.ContainsFunc(c.Members, hasVolume) {
		shortage += ". Existing PVCs do not shrink: a lower spec.storage.size replaces them, which needs more quota first"
	}
	return p.Then(reasons.Join(shortage, describeOldPVCsUsingQuota(c))).Do(cmp.Or(freeQuotaAdvice(c), raise))
}

// countVolumesToCreate is how many PVCs the cluster needs until it matches its spec, including the refused one. The
// PVCs that they replace are deleted only at the end.
func countVolumesToCreate(c *state.Cluster) int {
	if c.ActiveReseed() != nil {
		return c.Replicas()
	}
	count := c.Replicas()
	for _, m := range c.Members {
		switch extra := m.Slot >= c.Replicas(); {
		case extra && m.Volume == nil:
			count++
		case !extra && m.Volume != nil && drift.NeedOf(c, m).Treatment != drift.Relocated:
			count--
		}
	}
	return max(count, 1)
}

// isStorageSizeQuota distinguishes storage, in total or for one StorageClass, from the number of PVCs.
func isStorageSizeQuota(r reasons.ResourceUse) bool {
	return strings.HasSuffix(r.Name, "requests.storage")
}

func formatQuotaQuantity(r reasons.ResourceUse, amount int64) string {
	if !isStorageSizeQuota(r) {
		return fmt.Sprint(amount)
	}
	const mib = 1 << 20
	return resource.NewQuantity((amount+mib-1)/mib*mib, resource.BinarySI).String()
}

// describeOldPVCsUsingQuota names the PVCs of replaced clusters. They may hold data that the cluster lacks, so no
// advice deletes them.
func describeOldPVCsUsingQuota(c *state.Cluster) string {
	var names []string
	for _, v := range c.Leftovers.Volumes {
		if !v.Terminating && c.Latch != nil && state.BaseToken(v.Token) != state.BaseToken(c.Latch.Token) {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "These PVCs hold the data from before a restore or recovery, and count against it: " + state.Abbreviate(names)
}

// freeQuotaAdvice is the advice for a ResourceQuota that rejects the PVC of a new member while PVCs of removed members
// use it up; empty if there are none. The operator deletes those only after the new member has joined. Healthy voters
// have all of their data, unless an alarm leaves it unclear whose data is correct.
func freeQuotaAdvice(c *state.Cluster) reasons.Action {
	if !c.Etcd.Listed || !c.Formed() || !c.AllVotersHealthy() || len(c.Etcd.Alarms) > 0 {
		return reasons.NoAction
	}
	var names []string
	for _, v := range c.Leftovers.Volumes {
		if v.Retired && !v.IsReboundToOtherPV() && !v.Terminating &&
			state.BaseToken(v.Token) == state.BaseToken(c.Latch.Token) {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return reasons.NoAction
	}
	return reasons.FreeQuota.With(c.Object.Namespace, strings.Join(names, " "))
}
