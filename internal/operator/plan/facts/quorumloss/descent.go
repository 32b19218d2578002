package quorumloss

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// successorCluster is an etcd cluster that has replaced another through a restore or recovery.
type successorCluster struct {
	podresult.Descent
	id uint64
}

// successorClustersByID returns the known successors, by the ID of the cluster that each replaced. The data of a
// successor records that, and so outlasts a deleted namespace. The operator's records outlast that data.
func successorClustersByID(c *state.Cluster, found []sourceCandidate) map[uint64]successorCluster {
	all := map[uint64]successorCluster{}
	for _, f := range found {
		if d := f.report.Descent; d.Replaces != 0 {
			all[d.Replaces] = successorCluster{d, f.ClusterID}
		}
	}
	for _, r := range c.Reseeds {
		replaced := r.Loss.ClusterID
		if r.FetchesData() {
			replaced = r.Restore.ClusterID
		}
		if r.Finished || r.HasReplacedOldCluster(c.Latch) {
			source := r.Loss.ChosenSource()
			continued := !r.FetchesData() && source != nil && source.ClusterID == replaced
			d := podresult.Descent{At: all[replaced].At, Recovered: continued}
			all[replaced] = successorCluster{d, records.ReseededLatch(c.Object, *r).ClusterID}
		}
	}
	delete(all, c.Latch.ClusterID) // an attempt to replace it was canceled
	return all
}

// markReplacedClusters records when each source's etcd cluster began, and marks the sources whose cluster was later
// replaced by a restore or recovery.
func markReplacedClusters(c *state.Cluster, found []sourceCandidate) {
	all := successorClustersByID(c, found)
	for i := range found {
		f := &found[i]
		for _, other := range found {
			if at := other.report.Descent.At; other.ClusterID == f.ClusterID && at.After(f.began) {
				f.began = at
			}
		}
		first, ended := all[f.ClusterID]
		if !ended || f.Revision == 0 {
			continue
		}
		f.EndedBy = describeRollbackOrRecovery(first.Descent)
		last, recovered := f.ClusterID, true
		for next, known := first, true; known && f.successors < len(all); next, known = all[next.id] {
			last, recovered = next.id, recovered && next.Recovered
			f.successors++
		}
		f.Continued = recovered && last == c.Latch.ClusterID
	}
}

func describeRollbackOrRecovery(d podresult.Descent) string {
	kind := "rollback"
	if d.Recovered {
		kind = "recovery"
	}
	if d.At.IsZero() {
		return "an earlier " + kind
	}
	return "the " + kind + " of " + d.At.UTC().Format(time.RFC3339)
}
