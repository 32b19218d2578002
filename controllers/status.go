package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// firstStart describes a cluster before its first quorum.
const firstStart = "the members are starting for the first time: there is no quorum yet"

// maxMessage bounds the messages of conditions, in bytes.
const maxMessage = 2000

// lasting fits a message into a condition, and removes details that differ between attempts.
func lasting(message string) string {
	return state.Truncate(state.Lasting(message), maxMessage)
}

// status computes the whole status from the observation and the outcome of the decision. It holds only stable values,
// so an idle cluster gets the same status every time, and no write.
func status(c *state.Cluster, d plan.Decision, o outcome) v1alpha1.EtcdClusterStatus {
	s := *c.Object.Status.DeepCopy()
	s.ObservedGeneration = ptr.To(c.Object.Generation)
	s.Selector = ptr.To(resources.Selector(c.Object.Name).String())
	s.Version = ptr.To(version(c))
	if c.Latch != nil {
		s.ClusterID = ptr.To(resources.FormatID(c.Latch.ClusterID))
	}
	served := len(c.Object.Status.Endpoints) > 0
	if c.Latch == nil && len(c.Members) == 0 && !served || c.Latch != nil && (c.Etcd.Listed || !c.Formed()) {
		setMembership(&s, c)
	}
	s.Leader = nilWhenEmpty(c.LeaderName())
	s.Members = members(c)
	quorumStatus(&s, c)
	s.QuorumLoss = quorumLossStatus(c)
	blocked := whileUnreachable(c, whileWaking(c, slices.Concat(o.blocked, d.Blocked)))
	s.TakeOver = takeOverStatus(c, blocked)
	s.Waits = reasons.Waits(c.Now, problems(c, d, blocked), c.Object.Status.Waits)
	isReady, progress := ready(c, d, blocked), withPending(progressing(d, blocked), d.Pending)
	if o.resting && isReady.Reason == v1alpha1.ReasonPaused {
		isReady.Status = metav1.ConditionTrue
	}
	progress.Message = cmp.Or(progress.Message, isReady.Message) // the plugin shows it only if it says more than Ready
	for _, cond := range []metav1.Condition{
		reasons.ActionRequired(s.Waits), isReady, available(c), progress, degraded(c, d, blocked, s.Waits),
	} {
		cond.ObservedGeneration = c.Object.Generation
		cond.Message = lasting(cond.Message)
		meta.SetStatusCondition(&s.Conditions, cond)
	}
	setTLS(&s, c, d, blocked)
	setAccess(&s, c.Authentication)
	return s
}

// setMembership sets what depends on the membership. While the members cannot be listed, the last known values stay.
func setMembership(s *v1alpha1.EtcdClusterStatus, c *state.Cluster) {
	s.Endpoints = nil
	listed := int32(0)
	for _, m := range c.Voters() {
		if m.Listed {
			listed++
		}
		if c.Formed() {
			s.Endpoints = append(s.Endpoints, resources.ClientURLWith(c.Object, m.Slot, servesTLS(c)))
		}
	}
	s.Replicas = &listed
}

func quorumStatus(s *v1alpha1.EtcdClusterStatus, c *state.Cluster) {
	v := quorum.Project(plan.QuorumMembers(c), quorum.Change{})
	if known := knownVoters(c); v.Voters < known {
		v.Voters, v.Required = known, quorum.Majority(known)
	}
	s.ReadyReplicas = ptr.To(int32(v.Healthy))
	s.Quorum = &v1alpha1.QuorumStatus{
		Voters: ptr.To(int32(v.Voters)), Healthy: ptr.To(int32(v.Healthy)), Required: ptr.To(int32(v.Required)),
		FailureTolerance: ptr.To(int32(v.FailureTolerance())), Summary: fmt.Sprintf("%d/%d", v.Healthy, v.Voters),
		MajorityNode: nilWhenEmpty(c.Crowded()), MajorityZone: nilWhenEmpty(c.CrowdedZone()),
	}
}

// knownVoters is the last known number of voters while the members cannot be listed; else 0.
func knownVoters(c *state.Cluster) int {
	q := c.Object.Status.Quorum
	switch {
	case c.Latch != nil && (c.Etcd.Listed || !c.Latch.Formed):
		return 0
	case q != nil:
		return int(ptr.Deref(q.Voters, 0))
	case c.Latch != nil:
		return c.Latch.Size
	default:
		return 0
	}
}

// version is the lowest version that a member runs, or the chosen version before the first member has started.
func version(c *state.Cluster) string {
	lowest := ""
	for _, m := range c.Members {
		if m.Probe.Answered && (lowest == "" || state.Older(m.Probe.Version, lowest)) {
			lowest = m.Probe.Version
		}
	}
	if lowest != "" {
		return lowest
	}
	if v := ptr.Deref(c.Object.Status.Version, ""); v != "" && c.Formed() {
		return v
	}
	return c.Version()
}

func members(c *state.Cluster) []v1alpha1.MemberStatus {
	var list []v1alpha1.MemberStatus
	for _, m := range c.Members {
		st := v1alpha1.MemberStatus{
			Name: m.Name, ID: ptr.To(resources.FormatID(m.ID)), Role: role(c, m),
			Health: v1alpha1.MemberHealth(m.Health.String()), Message: nilWhenEmpty(state.Truncate(m.Reason, 1000)),
		}
		if m.Volume != nil {
			st.Volume, st.Version = &m.Volume.Name, nilWhenEmpty(m.Volume.Version)
		}
		if m.Pod != nil {
			st.Node, st.Version = nilWhenEmpty(m.Pod.Node), nilWhenEmpty(m.Pod.Version)
		}
		if m.Probe.Answered {
			st.Version = &m.Probe.Version
		}
		list = append(list, st)
	}
	return list
}

func role(c *state.Cluster, m state.Member) v1alpha1.MemberRole {
	switch {
	case !c.Formed():
		return v1alpha1.RoleStarting
	case m.Learner:
		return v1alpha1.RoleLearner
	default:
		return v1alpha1.RoleVoter
	}
}

func ready(c *state.Cluster, d plan.Decision, blocked []plan.Blocked) metav1.Condition {
	cond := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}
	switch {
	case len(blocked) > 0:
		cond.Reason, cond.Message = blocked[0].Reason, blocked[0].Message
	case d.Step != nil:
		cond.Reason, cond.Message = d.Activity, note(d)
	case d.Asleep != "":
		// These are the rules of kstatus: the cluster is as the spec asks. Available says that it does not serve.
		cond.Status, cond.Reason, cond.Message = metav1.ConditionTrue, v1alpha1.ReasonHibernated, d.Asleep
	case !c.Etcd.Serving || !c.AllVotersHealthy():
		cond.Reason, cond.Message = v1alpha1.ReasonMemberUnhealthy, unhealthy(c)
	default:
		cond.Status, cond.Reason = metav1.ConditionTrue, v1alpha1.ReasonAsSpecified
		cond.Message = fmt.Sprintf("all %d voters are healthy", len(c.Voters()))
		if len(c.Voters()) == 1 {
			cond.Message = "the only member is healthy"
		}
	}
	return cond
}

func available(c *state.Cluster) metav1.Condition {
	cond := metav1.Condition{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse}
	switch starting, first := plan.FirstStart(c); {
	case c.Etcd.Serving && len(c.Voters()) == 1:
		cond.Status, cond.Reason = metav1.ConditionTrue, v1alpha1.ReasonSingleMember
		cond.Message = "the only member is serving; no failure is tolerated, and a node drain causes downtime" +
			withoutClients(c)
	case c.Etcd.Serving:
		cond.Status, cond.Reason = metav1.ConditionTrue, v1alpha1.ReasonQuorate
		cond.Message = "the cluster has quorum" + withoutClients(c)
	case c.Latch == nil && ptr.Deref(c.Object.Status.ClusterID, "") != "":
		cond.Status, cond.Reason = metav1.ConditionUnknown, v1alpha1.ReasonObservationFailed
		cond.Message = "ConfigMap " + resources.LatchName(c.Object.Name) + ", which records the cluster's identity, is " +
			"missing or cannot be read, so the operator cannot tell whether the cluster has quorum"
	case !c.Formed():
		cond.Reason, cond.Message = beforeQuorum(c)
	case starting != "":
		cond.Reason, cond.Message = starting, first
	case hibernates(c):
		cond.Reason = v1alpha1.ReasonHibernated
		cond.Message = "spec.hibernated is set: the members are stopped, and their data is kept"
	case waking(c):
		cond.Reason, cond.Message = v1alpha1.ReasonWaking, "the members are starting with their data: "+unhealthy(c)
	case plan.RestoreStopsMembers(c):
		cond.Reason = v1alpha1.ReasonRestoring
		cond.Message = "the members are stopped so that the restored data can replace theirs, as spec.restore asks"
	case unreachable(c):
		cond.Status, cond.Reason = metav1.ConditionUnknown, v1alpha1.ReasonObservationFailed
		cond.Message = "the Pods are ready and may be serving clients, but the operator cannot reach them: " + unhealthy(c)
	case plan.QuorumLoss(c) != nil && plan.QuorumLoss(c).Rebound():
		cond.Reason, cond.Message = v1alpha1.ReasonQuorumLost, "the data came back on other PersistentVolumes, and the "+
			"cluster needs a recovery to use it: status.quorumLoss shows the plan"
	case plan.QuorumLoss(c) != nil:
		cond.Reason, cond.Message = v1alpha1.ReasonQuorumLost, "a majority of the members has permanently lost its "+
			"data: status.quorumLoss shows what is left and how to recover"
	default:
		cond.Reason, cond.Message = v1alpha1.ReasonQuorumLost, "quorum is lost, so clients cannot write: "+unhealthy(c)
	}
	return cond
}

// withoutClients warns about a NetworkPolicy without clients, which may be a mistake: charts render networkPolicy: {}
// for an unset value.
func withoutClients(c *state.Cluster) string {
	if p := c.Object.Spec.NetworkPolicy; p == nil || len(p.Clients) > 0 {
		return ""
	}
	return ". spec.networkPolicy lists no clients, so only clients that another NetworkPolicy allows can connect: " +
		"list them, or remove networkPolicy"
}

// unreachable reports whether the cluster may have a quorum although the operator cannot reach it, because the kubelets
// report enough voters as ready.
func unreachable(c *state.Cluster) bool {
	maybe := 0
	for _, m := range c.Voters() {
		if m.Health != state.Unhealthy {
			maybe++
		}
	}
	return maybe >= quorum.Majority(max(knownVoters(c), len(c.Voters())))
}

// quorumUnknown reports whether the members may be serving clients, although the operator cannot reach them.
func quorumUnknown(c *state.Cluster) bool {
	return c.Latch != nil && available(c).Reason == v1alpha1.ReasonObservationFailed
}

// whileUnreachable reports ObservationFailed instead of QuorumLost while the operator cannot tell.
func whileUnreachable(c *state.Cluster, blocked []plan.Blocked) []plan.Blocked {
	for i, b := range blocked {
		if b.Reason == v1alpha1.ReasonQuorumLost && b.Problem == nil && quorumUnknown(c) {
			blocked[i].Reason, blocked[i].Message = v1alpha1.ReasonObservationFailed, available(c).Message
		}
	}
	return blocked
}

// briefMessage is the length in bytes up to which a message is easy to read during an incident.
const briefMessage = 300

// also appends a less important message to another. It leaves out a mere detail that would make the result long. A
// message with advice, which is its second sentence, is appended as long as the condition can hold it.
func also(message, more string) string {
	both, advises := message+". "+more, strings.Contains(more, ". ")
	switch {
	case message == "":
		return more
	case strings.Contains(message, more), len(both) > maxMessage:
		return message
	case !advises && (len(both) > briefMessage || strings.Contains(message, ". ")):
		return message
	default:
		return both
	}
}

func progressing(d plan.Decision, blocked []plan.Blocked) metav1.Condition {
	cond := metav1.Condition{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue}
	switch {
	case d.Step != nil && len(blocked) == 0:
		cond.Reason, cond.Message = d.Activity, note(d)
	case len(blocked) > 0:
		cond.Reason = blocked[0].Reason
		for _, b := range blocked {
			cond.Message = also(cond.Message, b.Message)
		}
		if cond.Reason == v1alpha1.ReasonPaused || cond.Reason == v1alpha1.ReasonDeleting {
			cond.Status = metav1.ConditionFalse
		}
	default:
		cond.Status, cond.Reason, cond.Message = metav1.ConditionFalse, v1alpha1.ReasonAsSpecified, ""
		if d.Asleep != "" {
			cond.Reason, cond.Message = v1alpha1.ReasonHibernated, d.Asleep
		}
	}
	return cond
}

// degraded reports unplanned failures. A member that restarts or leaves as planned does not count, unless it takes too
// long or needs an administrator.
func degraded(c *state.Cluster, d plan.Decision, blocked []plan.Blocked, waits []v1alpha1.Wait) metav1.Condition {
	cond := metav1.Condition{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue}
	planned := allReturn(c, d) && !slices.ContainsFunc(waits, func(w v1alpha1.Wait) bool {
		return reasons.Due(w) && len(w.Members) > 0
	})
	for _, b := range blocked {
		if reasons.Of(b.Reason).Degrades && (b.Reason != v1alpha1.ReasonQuorumLost || !planned) {
			cond.Reason, cond.Message = b.Reason, b.Message
			return cond
		}
	}
	if hibernates(c) || waking(c) {
		cond.Status, cond.Reason, cond.Message = metav1.ConditionFalse, available(c).Reason, available(c).Message
		return cond
	}
	failed := func(m state.Member) bool { return m.Health == state.Unhealthy }
	if quorumUnknown(c) && !slices.ContainsFunc(c.Voters(), failed) {
		cond.Status, cond.Reason, cond.Message = metav1.ConditionUnknown, available(c).Reason, available(c).Message
		return cond
	}
	// A member that failed soon after its start looks like one that is still restarting.
	already := meta.IsStatusConditionTrue(c.Object.Status.Conditions, v1alpha1.ConditionDegraded)
	if c.Formed() && !c.AllVotersHealthy() && (!planned || already) {
		cond.Reason, cond.Message = v1alpha1.ReasonMemberUnhealthy, unhealthy(c)
		return cond
	}
	cond.Status, cond.Reason = metav1.ConditionFalse, v1alpha1.ReasonAllMembersHealthy
	cond.Message = "all voting members are healthy"
	switch {
	case !c.Formed():
		cond.Reason, cond.Message = beforeQuorum(c)
	case !c.AllVotersHealthy():
		cond.Message = "within the time allowed for a restart: " + unhealthy(c)
	}
	return cond
}

// allReturn reports whether some voters are unhealthy, and all of those are only restarting.
func allReturn(c *state.Cluster, d plan.Decision) bool {
	return len(c.Members) > 0 && !c.AllVotersHealthy() && !slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Health != state.Healthy && !plan.Returns(c, d, m)
	})
}

func unhealthy(c *state.Cluster) string {
	return cmp.Or(c.UnhealthyVoters(), "etcd does not respond: "+c.Etcd.Err)
}

func nilWhenEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
