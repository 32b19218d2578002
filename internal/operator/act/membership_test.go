package act

import (
	"context"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

// remembered returns clients that list the cluster's members and record which member got a request.
type remembered struct {
	etcd.Dialer
	cluster *state.Cluster
	asked   []string
	// foreign are additional learners that the operator did not add.
	foreign []uint64
}

func (d *remembered) Client(t etcd.Target) (etcd.Client, error) {
	return &rememberedClient{dialer: d, pod: t.PodUID}, nil
}

type rememberedClient struct {
	etcd.Client
	dialer *remembered
	pod    string
}

func (c *rememberedClient) Members(context.Context) (etcd.MemberList, error) {
	list := etcd.MemberList{ClusterID: c.dialer.cluster.Etcd.ClusterID}
	for _, m := range c.dialer.cluster.Members {
		list.Members = append(list.Members, etcd.Member{ID: m.ID, Learner: m.Learner})
	}
	for _, id := range c.dialer.foreign {
		list.Members = append(list.Members, etcd.Member{ID: id, Learner: true})
	}
	return list, nil
}

func (c *rememberedClient) AddEntries(context.Context, uint64) error { return nil }

func (c *rememberedClient) Remove(context.Context, uint64) error {
	for _, m := range c.dialer.cluster.Members {
		if m.Pod != nil && string(m.Pod.UID) == c.pod {
			c.dialer.asked = append(c.dialer.asked, m.Name)
		}
	}
	return nil
}

func TestRemoveMember_ChoosesEndpoint(t *testing.T) {
	for name, test := range map[string]struct {
		silent, removed int
		gone            []int
		want            string
	}{
		"the leader, whose view of who is connected counts":                        {silent: 1, removed: 2, want: "demo-0"},
		"a healthy follower, when the leader itself is removed: it may not answer": {silent: 1, removed: 0, want: "demo-2"},
		"a follower, when the leader still runs after its Pod was deleted":         {silent: 1, removed: 4, gone: []int{0}, want: "demo-2"},
		"a follower, when the operator cannot reach the leader":                    {silent: 0, removed: 2, want: "demo-1"},
	} {
		t.Run(name, func(t *testing.T) {
			b := statetest.Formed(5).Unreachable(test.silent).Leader(0).NoPod(test.gone...)
			c := b.Build()
			dialer := &remembered{cluster: c}
			e, _ := idle(t)
			e.Etcd = dialer
			err := e.execute(t.Context(), c, steps.RemoveMember{ID: b.ID(test.removed)})
			if err != nil || !slices.Equal(dialer.asked, []string{test.want}) {
				t.Errorf("the request went to %v (%v), want only %s", dialer.asked, err, test.want)
			}
		})
	}
}

func (c *rememberedClient) MoveLeader(_ context.Context, to uint64) error {
	c.dialer.asked = append(c.dialer.asked, c.dialer.cluster.MemberByID(to).Name)
	return nil
}

// An unmanaged learner blocks membership changes, but not a leadership transfer off a node that is being drained.
func TestTransferLeadership_WithUnmanagedMember(t *testing.T) {
	for name, row := range map[string]struct {
		planned, listed []uint64
		want            []string
	}{
		"allowed if the plan knew the member": {[]uint64{0xbeef}, []uint64{0xbeef}, []string{"demo-1"}},
		"postponed if the member is new":      {nil, []uint64{0xbeef}, nil},
		"postponed if the member is gone":     {[]uint64{0xbeef}, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			b := statetest.Formed(3).Leader(0)
			c := b.Build()
			for _, id := range row.planned {
				c.Etcd.Unmanaged = append(c.Etcd.Unmanaged, state.UnmanagedMember{ID: id, Learner: true})
			}
			dialer := &remembered{cluster: c, foreign: row.listed}
			err := (&Executor{Etcd: dialer}).execute(t.Context(), c, steps.MoveLeader{FromID: b.ID(0), ToID: b.ID(1)})
			if _, later := RetryDelayIfTransient(err); !slices.Equal(dialer.asked, row.want) || (row.want == nil) != later {
				t.Errorf("the leadership went to %v (%v), want %v", dialer.asked, err, row.want)
			}
		})
	}
}
