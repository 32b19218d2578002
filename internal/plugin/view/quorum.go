package view

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Quorum counts the voters: total, healthy, needed for quorum, and how many more can fail.
type Quorum struct {
	Voters    int32 `json:"voters"`
	Healthy   int32 `json:"healthy"`
	Required  int32 `json:"required"`
	Tolerance int32 `json:"tolerance"`
	// Majority is the node or zone that holds a majority of the voters, such as "node a"; empty if none does.
	Majority string `json:"majority,omitempty"`

	// unknown reports whether neither the operator nor the Pods say how many are healthy.
	unknown bool
}

// Count is the healthy voters out of all, as in "2/3".
func (q Quorum) Count() string {
	if q.unknown {
		return fmt.Sprintf("%s/%d", unknown, q.Voters)
	}
	return fmt.Sprintf("%d/%d", q.Healthy, q.Voters)
}

// quorumOf returns the operator's counts or, if the operator is down, counts based on Pod readiness.
func quorumOf(k Known, obj *v1alpha1.EtcdCluster, members []Member) Quorum {
	var q Quorum
	if reported := obj.Status.Quorum; reported != nil {
		q = Quorum{
			Voters: ptr.Deref(reported.Voters, 0), Healthy: ptr.Deref(reported.Healthy, 0),
			Required: ptr.Deref(reported.Required, 0), Tolerance: ptr.Deref(reported.FailureTolerance, 0),
			Majority: majorityPlace(reported),
		}
	}
	if _, silent := silentSince(k, obj); !silent {
		return q
	}
	q.Healthy, q.unknown = 0, q.Voters > 0 && k.lacks(UnreadPods)
	for _, m := range members {
		if m.Role != RoleLearner && m.Health == v1alpha1.HealthHealthy {
			q.Healthy++
		}
	}
	q.Required = int32(quorum.Majority(int(q.Voters)))
	q.Tolerance = max(0, q.Healthy-q.Required)
	return q
}

func majorityPlace(q *v1alpha1.QuorumStatus) string {
	switch {
	case q.MajorityNode != nil:
		return "node " + *q.MajorityNode
	case q.MajorityZone != nil:
		return "zone " + *q.MajorityZone
	default:
		return ""
	}
}

// whoServes describes quorum health in a short phrase.
func (c *Cluster) whoServes(obj *v1alpha1.EtcdCluster) string {
	q, count := c.Quorum, c.headcount()
	if missing := ptr.Deref(obj.Spec.Replicas, 0) - q.Voters; missing > 0 && c.State == Degraded {
		count += fmt.Sprintf(" and %d missing", missing)
	}
	switch {
	case c.LostVolumes:
		return "members stopped, but a volume is lost"
	case c.State == Hibernated:
		return "members stopped, data kept"
	case c.State == TakingOver:
		return "no member runs until the source is taken over"
	case q.Voters == 0:
		return "no member has started yet"
	case conditionsOf(obj)[v1alpha1.ConditionAvailable].Reason == v1alpha1.ReasonWrongClusterID:
		return "the members have another cluster's data, and may be serving it"
	case q.unknown:
		return "the members' health is unknown"
	case c.State == Unknown:
		return fmt.Sprintf("the operator can reach %d of %d members", q.Healthy, q.Voters)
	case c.MayFail():
		return fmt.Sprintf("%s, quorum needs %d: clients' requests may fail", count, q.Required)
	case q.Healthy < q.Required:
		return fmt.Sprintf("%s, quorum needs %d: clients cannot write", count, q.Required)
	case rejectsWrites(obj):
		return count + ", but etcd rejects all writes"
	case q.Voters == 1:
		return count + ", cannot tolerate a failure"
	case q.Tolerance == 0:
		return count + ", cannot tolerate another failure"
	case q.Majority != "":
		return count + ", cannot tolerate the loss of " + q.Majority
	case q.Healthy < q.Voters:
		return fmt.Sprintf("%s, can tolerate %d more down", count, q.Tolerance)
	case c.slowVoters() > 0:
		return fmt.Sprintf("%s, can tolerate %d down", count, q.Tolerance)
	case c.State == Degraded:
		return fmt.Sprintf("all %d voting, can tolerate %d down", q.Voters, q.Tolerance)
	case len(c.Members) > int(q.Voters): // a learner, or a member that is leaving
		return fmt.Sprintf("all %d voters healthy, can tolerate %d down", q.Voters, q.Tolerance)
	default:
		return fmt.Sprintf("all %d healthy, can tolerate %d down", q.Voters, q.Tolerance)
	}
}

// scalingTarget continues the summary of a cluster that is being scaled; empty for any other.
func (c *Cluster) scalingTarget(obj *v1alpha1.EtcdCluster) string {
	reason := conditionsOf(obj)[v1alpha1.ConditionProgressing].Reason
	scales := reason == v1alpha1.ReasonScalingUp || reason == v1alpha1.ReasonScalingDown
	if !scales || obj.Spec.Replicas == nil || c.Act {
		return ""
	}
	return fmt.Sprintf("; scaling to %d", *obj.Spec.Replicas)
}

// MayFail reports whether too few voters are healthy, although etcd has just answered the operator's read. Without the
// operator, there is no such read, and the state is Down.
func (c Cluster) MayFail() bool { return c.State.Serves() && c.Quorum.Healthy < c.Quorum.Required }

// headcount says how many voters count for the quorum, and how many of those are slow.
func (c *Cluster) headcount() string {
	if slow := c.slowVoters(); slow > 0 {
		return fmt.Sprintf("%d of %d voting, %d slow", c.Quorum.Healthy, c.Quorum.Voters, slow)
	}
	return fmt.Sprintf("%d of %d healthy", c.Quorum.Healthy, c.Quorum.Voters)
}

func (c *Cluster) slowVoters() int {
	slow := 0
	for _, m := range c.Members {
		if m.onlySlow() && m.Role != RoleLearner {
			slow++
		}
	}
	return slow
}

// rejectsWrites reports whether one of the alarms that stop all writes is raised. Only an unknown alarm is a wait with
// the reason Alarm and its name as the subject.
func rejectsWrites(obj *v1alpha1.EtcdCluster) bool {
	unknown := func(w v1alpha1.Wait) bool {
		return w.Reason == v1alpha1.ReasonAlarm && ptr.Deref(w.Subject, reasons.Corruption) != reasons.Corruption
	}
	return conditionsOf(obj)[v1alpha1.ConditionDegraded].Reason == v1alpha1.ReasonAlarm &&
		!slices.ContainsFunc(obj.Status.Waits, unknown)
}
