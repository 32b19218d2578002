package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// minorVersionsDiffer reports whether a member runs a minor version other than the desired one. An upgrade or downgrade
// is then requested, in progress, or complete but not recorded yet.
func (a *etcdResponses) minorVersionsDiffer(c *state.Cluster) bool {
	if c.Latch != nil && releases.Minor(c.Latch.Version) != releases.Minor(c.Version()) {
		return true
	}
	for _, p := range a.probes {
		if p.Answered && releases.Minor(p.Version) != releases.Minor(c.Version()) {
			return true
		}
	}
	return false
}

// needsClusterVersionForSnapshot reports whether Cluster.SnapshotTask needs the cluster version, because the cluster's
// first raft snapshot is not recorded yet, and the member's release can forget voters.
func needsClusterVersionForSnapshot(c *state.Cluster, p state.Probe) bool {
	return c.Formed() && c.Latch.RaftSnapshot.Voters == "" && p.StorageVersion == "" &&
		releases.StaleVoters.Affects(p.Version)
}

// askVersions asks for what an upgrade depends on: the cluster version, and whether all members have the same member
// list.
func (a *etcdResponses) askVersions(
	ctx context.Context, pods []state.Pod, clients map[types.UID]etcd.Client, speaker types.UID,
) {
	if minor, err := clients[speaker].ClusterVersion(ctx); err == nil {
		a.etcd.ClusterVersion, a.etcd.VersionUndecided = minor, minor == "" || minor == "3.0"
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, p := range pods {
		client := clients[p.UID]
		learner := func(m etcd.Member) bool { return m.ID == a.probes[p.UID].MemberID && m.Learner }
		if client == nil || !a.probes[p.UID].Answered || slices.ContainsFunc(a.list, learner) {
			continue // a learner does not return its member list; this detects a member that only believes it is a learner
		}
		wg.Go(func() {
			own, err := client.OwnMembers(ctx)
			if err == nil && sameMembers(own.Members, a.list) {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			a.etcd.ListsDiffer = append(a.etcd.ListsDiffer, p.Name)
		})
	}
	wg.Wait()
	slices.Sort(a.etcd.ListsDiffer)
}

// trackUndecidedClusterVersion records since when etcd has failed to decide its cluster version, and under which
// leaders. The leaders are remembered until etcd has decided, or the upgrade is withdrawn.
func (o *Observer) trackUndecidedClusterVersion(c *state.Cluster) {
	stall, e := &o.memoryOf(c).versionStall, c.Etcd
	switch {
	case releases.UndecidedVersion.Affects(c.Version()), e.ClusterVersion != "" && !e.VersionUndecided:
		*stall = state.ClusterVersionStall{}
	case !e.VersionUndecided || !c.AllVotersHealthy() || c.Learner() != nil:
		stall.Since = time.Time{}
	case !slices.Contains(stall.Leaders, e.Leader):
		*stall = state.ClusterVersionStall{Since: c.Now, Leaders: append(stall.Leaders, e.Leader)}
	case stall.Since.IsZero():
		stall.Since = c.Now
	}
	c.Etcd.VersionStall = *stall
}

// sameMembers reports whether two lists name the same members in the same roles, in whatever order.
func sameMembers(a, b []etcd.Member) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(m etcd.Member) bool {
		return !slices.ContainsFunc(b, func(o etcd.Member) bool {
			return m.ID == o.ID && m.Learner == o.Learner && slices.Equal(m.PeerURLs, o.PeerURLs)
		})
	})
}
