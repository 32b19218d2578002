package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/history"
)

const probeTimeout = time.Second

// answer is what a member said. All is nil if it does not serve.
type answer struct {
	status *clientv3.StatusResponse
	list   *clientv3.MemberListResponse
}

// look asks all members at once, and records their answers next to the status.
func (c *Cluster) look(ctx context.Context, probes *Pool) {
	o := c.Objects()
	renewed := o.lease.Spec.RenewTime
	look := history.Look{
		At: c.Now(), Replicas: int(ptr.Deref(o.Cluster.Spec.Replicas, 0)), Conditions: map[string]history.Condition{},
		OperatorRuns: renewed != nil && time.Since(renewed.Time) < leaseAge,
	}
	for _, cond := range o.Cluster.Status.Conditions {
		look.Conditions[cond.Type] = history.Condition{Status: string(cond.Status), Reason: cond.Reason}
	}
	answers := make([]answer, len(o.Pods.Items))
	var asking sync.WaitGroup
	for i, pod := range o.Pods.Items {
		asking.Go(func() { answers[i] = probe(ctx, probes, pod.Name) })
	}
	asking.Wait()
	answers = slices.DeleteFunc(answers, func(a answer) bool { return a.status == nil })
	for _, m := range c.listed(o, answers) {
		look.Members = append(look.Members, describe(m, o, answers))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() == nil {
		c.looks = append(c.looks, look)
	}
}

func probe(ctx context.Context, probes *Pool, member string) answer {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	etcd, err := probes.Client(member)
	var a answer
	if err == nil {
		a.list, err = etcd.MemberList(ctx) // linearizable
	}
	if err == nil {
		a.status, err = Maintenance(etcd).Status(ctx, "")
	}
	if err != nil {
		probes.Drop(member) // TCP would take its time to notice that a link is back
		return answer{}
	}
	return a
}

// Maintenance uses the connection that the client has. The client's own methods dial again for each call.
func Maintenance(etcd *clientv3.Client) clientv3.Maintenance {
	return clientv3.NewMaintenanceFromMaintenanceClient(
		clientv3.RetryMaintenanceClient(etcd, etcd.ActiveConnection()), etcd)
}

// listed are the members as etcd lists them now, or as it last did.
func (c *Cluster) listed(o *Objects, answers []answer) []history.Member {
	if len(answers) == 0 {
		return c.Look().Members
	}
	var members []history.Member
	for _, m := range answers[0].list.Members {
		slot, _ := metadata.ParsePeerURL(&o.Cluster, m.PeerURLs[0]) // a member has no name before its first start
		members = append(members, history.Member{Name: metadata.MemberName(Name, slot), ID: m.ID, Learner: m.IsLearner})
	}
	slices.SortFunc(members, func(a, b history.Member) int { return cmp.Compare(a.Name, b.Name) })
	return members
}

func describe(listed history.Member, o *Objects, answers []answer) history.Member {
	m := history.Member{Name: listed.Name, ID: listed.ID, Learner: listed.Learner}
	if pod := o.Pod(m.Name); pod != nil && pod.DeletionTimestamp == nil {
		m.Pod = string(pod.UID) + " " + pod.Spec.Containers[0].Image
	}
	for _, a := range answers {
		if a.status.Header.MemberId == m.ID {
			m.Serves, m.Leads, m.Version = true, a.status.Leader == m.ID, a.status.Version
		}
	}
	return m
}
