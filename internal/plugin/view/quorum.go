package view

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
)

// Quorum is how many voters there are, serve, are needed, and may still fail.
type Quorum struct {
	Voters    int32 `json:"voters"`
	Healthy   int32 `json:"healthy"`
	Required  int32 `json:"required"`
	Tolerance int32 `json:"tolerance"`
}

// quorumOf is what the operator counted or, when none looks after the cluster, what its Pods tell.
func quorumOf(k Known, obj *v1alpha1.EtcdCluster, members []Member) Quorum {
	var q Quorum
	if told := obj.Status.Quorum; told != nil {
		q = Quorum{
			Voters: ptr.Deref(told.Voters, 0), Healthy: ptr.Deref(told.Healthy, 0),
			Required: ptr.Deref(told.Required, 0), Tolerance: ptr.Deref(told.FailureTolerance, 0),
		}
	}
	if _, silent := silentSince(k, obj); !silent {
		return q
	}
	q.Healthy = 0
	for _, m := range members {
		if m.Role != RoleLearner && m.Health == v1alpha1.HealthHealthy {
			q.Healthy++
		}
	}
	q.Required = int32(quorum.Majority(int(q.Voters))) //nolint:gosec // at most 16
	q.Tolerance = max(0, q.Healthy-q.Required)
	return q
}

// whoServes tells in half a sentence who serves.
func (c *Cluster) whoServes() string {
	q := c.Quorum
	switch {
	case c.State == Hibernated:
		return "stopped as asked, the data is kept"
	case q.Voters == 0:
		return "no member has served yet"
	case c.State == Unknown:
		return fmt.Sprintf("the operator reaches %d of %d members", q.Healthy, q.Voters)
	case q.Healthy < q.Required:
		return fmt.Sprintf("%d of %d healthy, %d are needed: clients cannot write", q.Healthy, q.Voters, q.Required)
	case q.Voters == 1:
		return "the only member serves, no failure is tolerated"
	case q.Tolerance == 0:
		return fmt.Sprintf("%d of %d healthy, a majority serves, no further failure is tolerated", q.Healthy, q.Voters)
	case q.Healthy == q.Voters:
		return fmt.Sprintf("all %d are healthy, %d may fail", q.Voters, q.Tolerance)
	default:
		return fmt.Sprintf("%d of %d healthy, a majority serves, %d more may fail", q.Healthy, q.Voters, q.Tolerance)
	}
}
