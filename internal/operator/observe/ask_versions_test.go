package observe

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// remembering has its own member list, which may differ from the cluster's.
type remembering struct {
	speaker
	own []etcd.Member
	err error
}

func (r remembering) ClusterVersion(context.Context) (string, error) { return "3.5", nil }
func (r remembering) OwnMembers(context.Context) (etcd.MemberList, error) {
	return etcd.MemberList{Members: r.own}, r.err
}

// etcd 3.5 did not always persist a learner's promotion. On 3.6, a member with such data sees the voter as a learner
// (etcd issue 19557), and the upgrade must not continue to the next member.
func TestAsk_DetectsDifferingMemberLists(t *testing.T) {
	urls := []string{"https://demo-1:2380"}
	demo1 := []string{"demo-1"}
	first, second := etcd.Member{ID: 1}, etcd.Member{ID: 2, PeerURLs: urls}
	tests := map[string]struct {
		own     []etcd.Member
		learner bool
		err     error
		want    []string
	}{
		"the same list":                {own: []etcd.Member{first, second}},
		"the same in another order":    {own: []etcd.Member{second, first}},
		"a voter is still a learner":   {own: []etcd.Member{{ID: 1, Learner: true}, second}, want: demo1},
		"a member has another address": {own: []etcd.Member{first, {ID: 2}}, want: demo1},
		"a member has another ID":      {own: []etcd.Member{first, {ID: 3, PeerURLs: urls}}, want: demo1},
		"a member is missing":          {own: []etcd.Member{second}, want: demo1},
		"it sees itself as a learner": {
			own: []etcd.Member{first, {ID: 2, PeerURLs: urls, Learner: true}}, learner: true, want: demo1,
		},
		"it does not return its list": {own: []etcd.Member{first, second}, err: errors.New("lost"), want: demo1},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			agreed := []etcd.Member{first, second}
			follower := remembering{own: test.own, err: test.err}
			follower.status.Learner = test.learner
			got := listsDiffer(t, agreed, remembering{own: agreed}, follower)
			if !slices.Equal(got, test.want) {
				t.Errorf("the lists of %q differ, want %q", got, test.want)
			}
		})
	}
}

// listsDiffer observes demo-0, which leads, and demo-1 before their upgrade to the next minor.
func listsDiffer(t *testing.T, agreed []etcd.Member, leader, follower remembering) []string {
	t.Helper()
	leader.list = etcd.MemberList{ClusterID: 1, Members: agreed}
	leader.status = etcd.Status{ClusterID: 1, MemberID: 1, Leader: 1, Version: "3.5.35"}
	follower.status = etcd.Status{
		ClusterID: 1, MemberID: 2, Leader: 1, Version: "3.5.35", Learner: follower.status.Learner,
	}
	c := clusterOf(1)
	c.Latch.Version, c.Object.Spec.Version = "3.5.35", new("3.6.16")
	return observerOf(map[string]etcd.Client{"a": leader, "b": follower}).askEtcd(t.Context(), c, []state.Pod{
		{Name: "demo-0", UID: "a", MemberID: 1, IP: "192.0.2.1", Running: true},
		{Name: "demo-1", UID: "b", MemberID: 2, IP: "192.0.2.2", Running: true},
	}).etcd.ListsDiffer
}
