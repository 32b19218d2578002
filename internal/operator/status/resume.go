package status

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
)

// resumingTime is how long the members of a recreated EtcdCluster may take to start. After that its quorum counts as
// lost.
const resumingTime = 90 * time.Second

// isResumingFromRetainedPVCs reports whether a recreated EtcdCluster is starting on its retained volumes, and nothing
// is known to keep a majority of the members from starting.
func isResumingFromRetainedPVCs(c *state.Cluster) bool {
	return restores.DescribeResumedVolumes(c) != "" && c.Now.Sub(c.Object.CreationTimestamp.Time) < resumingTime &&
		!remedy.MajorityDown(c) && len(c.Inspections) == 0 && quorumloss.Current(c) == nil
}

// appendResumeToOrigin appends to origin, the text of status.origin, when the cluster resumed and from which retained
// volumes. origin may be empty.
func appendResumeToOrigin(c *state.Cluster, origin string) string {
	if origin != "" {
		origin += "; "
	}
	return origin + "resumed at " + c.Object.CreationTimestamp.UTC().Format(time.RFC3339) + " from " +
		restores.DescribeResumedVolumes(c)
}
