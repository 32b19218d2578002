package controllers

import (
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// otherHistories repeats what the cluster's EtcdArchives report, because a cluster that started empty after a disaster
// otherwise looks healthy. It is silent during a restore, and about the cluster that a restore replaced.
func otherHistories(c *state.Cluster) []reasons.Problem {
	if c.Latch == nil || c.Underway() != nil {
		return nil
	}
	var all []reasons.Problem
	for _, w := range c.OtherHistories {
		if strings.Contains(w.Message, "cluster "+resources.FormatID(c.Latch.ClusterID)) {
			all = append(all, reasons.OfWait(w, ""))
		}
	}
	return all
}
