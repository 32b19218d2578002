package space

import (
	"cmp"
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckEphemeralStorageLimit warns about ephemeral members that their kubelets would evict before etcd's quota stops
// writes. It reads the live Pods, because a LimitRange or the platform may have set the limit.
func CheckEphemeralStorageLimit(c *state.Cluster, report planner.Reporter) {
	for _, m := range c.Members {
		if m.Pod == nil || m.Pod.Evicted != "" || m.Pod.StorageLimit == 0 ||
			m.Pod.StorageLimit >= ephemeralStorageNeeded(c, *m.Pod) {
			continue
		}
		report(reasons.StorageLimitTooLow.With(fmt.Sprintf("%s is too low for the database quota of %s",
			state.FormatBytes(m.Pod.StorageLimit), state.FormatBytes(databaseQuotaOf(c, *m.Pod)))).
			Do(reasons.SetStorageLimit.With(inWholeGiB(ephemeralStorageNeeded(c, *m.Pod)))))
		return
	}
}

// CheckEvictions reports the members that a kubelet has evicted. Their Pods are usually replaced at once. If they took
// the quorum's data with them, the cause must be fixed before the recovery, so the problem requires action at once.
func CheckEvictions(c *state.Cluster, report planner.Reporter) {
	for _, m := range c.Members {
		if m.Pod == nil || m.Pod.Evicted == "" {
			continue
		}
		p := reasons.OfEviction(m.Pod.Evicted).Of(m.Name)
		if p.Cause == reasons.StorageLimitExceeded {
			p = p.Do(reasons.SetStorageLimit.With(inWholeGiB(max(2*m.Pod.StorageLimit, ephemeralStorageNeeded(c, *m.Pod)))))
		}
		switch {
		case c.Ephemeral() && quorumloss.Current(c) != nil:
			p = p.Within(0)
		case c.Ephemeral(): // the member is lost, and must be replaced whatever the cause
			p = p.Transient()
		}
		report(p)
	}
}

// ephemeralStorageNeeded is how much ephemeral storage a member's data can take: a full database, a defragmentation's
// copy and the log, up to sizeLimit. Data on a volume or in memory does not count against that limit.
func ephemeralStorageNeeded(c *state.Cluster, p state.Pod) int64 {
	e := c.Object.Spec.Storage.Ephemeral
	if e == nil || ptr.Deref(e.Medium, v1alpha1.EphemeralDisk) != v1alpha1.EphemeralDisk {
		return 0
	}
	need := 2*databaseQuotaOf(c, p) + member.LogRoom(sizing.StorageBytes(c))
	if e.SizeLimit != nil {
		return min(need, e.SizeLimit.Value())
	}
	return need
}

func databaseQuotaOf(c *state.Cluster, p state.Pod) int64 {
	return cmp.Or(p.Quota, sizing.WantedQuota(c))
}

func inWholeGiB(bytes int64) string {
	const gib = 1 << 30
	return state.FormatBytes(max(1, (bytes+gib-1)/gib) * gib)
}
