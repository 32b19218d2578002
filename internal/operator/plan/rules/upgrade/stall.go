package upgrade

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// versionPatience is how long a leader gets to decide the cluster version. It tries every 4 s.
	versionPatience = 30 * time.Second
	// versionTransfers is how many other leaders are tried. After that, deadline.ReportNoProgress asks for an
	// administrator.
	versionTransfers = 2
)

// ResolveVersionStall lets another member lead if an upgrade waits for the cluster version. The leader of etcd 3.5
// asks its peers for their versions without a timeout, so one lost answer stops its monitor for good (etcd
// server/etcdserver/cluster_util.go, getVersion). A new leader asks again at once, and no member has to restart.
// Invariant: no member is tried twice, so leadership never moves back and forth.
func ResolveVersionStall(w *planner.Planner) {
	c := w.Cluster
	stall, leader := c.Etcd.VersionStall, c.MemberByID(c.Etcd.Leader)
	if stall.Since.IsZero() || leader == nil || len(stall.Leaders) > versionTransfers {
		return
	}
	if left := versionPatience - c.Now.Sub(stall.Since); left > 0 {
		w.WakeAfter(left)
		return
	}
	to := leadership.Successor(c, *leader, true)
	if to == nil || leadership.StalledClusterVersion(c, *to) || nodes.IsCordoned(c, *to) ||
		traffic.TooSlowToLead(c, *to) ||
		procedures.AwaitFollowerConnections(w, leader.ID, v1alpha1.ReasonUpgrading) != "" {
		return
	}
	w.Propose(planner.Leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
		v1alpha1.ReasonUpgrading, leader.Name+" does not raise etcd's cluster version")
}
