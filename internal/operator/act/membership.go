package act

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/steps"
)

// changeMembership changes etcd's membership by calling send with the member to ask. Nothing is sent twice: when the
// outcome is unknown, the next observation lists the members and sees it.
func (e *Executor) changeMembership(
	ctx context.Context, c *state.Cluster, step steps.Step, send func(asked etcd.Client) error,
) error {
	asked, err := e.clientForMembershipChange(c, step)
	if err != nil {
		return err
	}
	if err := e.checkMemberListUnchanged(ctx, c, asked); err != nil {
		return err
	}
	if err := send(asked); err != nil {
		return e.explainLastingRefusal(c, step, fmt.Errorf("%s: %w", step, err))
	}
	return nil
}

func (e *Executor) updatePeerURL(ctx context.Context, c *state.Cluster, s steps.UpdatePeerURL) error {
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error {
		return asked.UpdatePeerURL(ctx, s.ID, s.PeerURL)
	})
}

func (e *Executor) moveLeader(ctx context.Context, c *state.Cluster, s steps.MoveLeader) error {
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error { return asked.MoveLeader(ctx, s.ToID) })
}

func (e *Executor) cancelDowngrade(ctx context.Context, c *state.Cluster, s steps.CancelDowngrade) error {
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error { return asked.CancelDowngrade(ctx) })
}

// enableDowngrade enables etcd's downgrade. First it records in the latch ConfigMap that members of the lower minor
// version are going to write to the raft logs.
func (e *Executor) enableDowngrade(ctx context.Context, c *state.Cluster, s steps.EnableDowngrade) error {
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error {
		if releases.Older(s.Target, c.Latch.LogSince) || len(c.Latch.Snapshots) > 0 || c.Latch.Saving != s.Save {
			err := updateBootstrapRecord(ctx, e.writer(c), c, func(l *state.Latch) state.Latch {
				recordOldestRaftLogVersion(l, s.Target)
				l.Snapshots, l.Saving = nil, s.Save
				return *l
			})
			if err != nil {
				return err
			}
		}
		return asked.EnableDowngrade(ctx, s.Target)
	})
}

// clientForMembershipChange connects to the member that should get the step's request. That is normally the leader,
// whose view of the connected peers counts. When the leader itself is to be removed, or does not answer the operator,
// it is another voter, which forwards the change (server/etcdserver/server.go, configure and PromoteMember). Only the
// leader can hand over the leadership.
func (e *Executor) clientForMembershipChange(c *state.Cluster, step steps.Step) (etcd.Client, error) {
	leader := c.MemberByID(c.Etcd.Leader)
	runs := leader != nil && leader.Pod != nil && leader.Pod.IP != ""
	_, transfers := step.(steps.MoveLeader)
	s, removes := step.(steps.RemoveMember)
	switch {
	case transfers && !runs:
		return nil, leaderUnreachableError(metadata.FormatID(c.Etcd.Leader))
	case !transfers && (!runs || !leader.Probe.Answered), removes && s.ID == c.Etcd.Leader:
		followers := healthyFollowers(c)
		if len(followers) == 0 {
			return nil, leaderUnreachableError(metadata.FormatID(c.Etcd.Leader))
		}
		return e.connect(c, followers[0])
	default:
		return e.connect(c, *leader)
	}
}

func (e *Executor) promote(ctx context.Context, c *state.Cluster, s steps.Promote) error {
	if err := changePod(ctx, e.writer(c), s.Name, s.PodUID, member.SetVoter); err != nil {
		return err
	}
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error { return e.sendPromotion(ctx, c, asked, s) })
}

// sendPromotion promotes a learner. If that has to go through a follower while authentication is enabled, the operator
// signs in with root's password, because the leader does not learn whose certificate the follower saw.
func (e *Executor) sendPromotion(ctx context.Context, c *state.Cluster, asked etcd.Client, s steps.Promote) error {
	leader := c.MemberByID(c.Etcd.Leader)
	if (leader != nil && leader.Probe.Answered) || !permissions.HasAuthentication(c.Object) {
		return asked.Promote(ctx, s.ID)
	}
	var secret corev1.Secret
	name := jobs.RootUserName(c.Object.Name)
	if err := e.Client.Get(ctx, clientKey(c.Object.Namespace, name), &secret); err != nil {
		return fmt.Errorf("read Secret %s: %w", name, err)
	}
	follower := observe.Target(c.Object, *healthyFollowers(c)[0].Pod) // the one that asked has chosen
	return e.PromoteAs(ctx, follower, permissions.Root, jobs.ReadRootUser(&secret).Password, s.ID)
}

// addLearner adds a learner to etcd. If the leader rejects the request for now, it is sent to the followers.
//
// Invariant: a learner does not vote, so it costs no majority regardless of which member admits it.
func (e *Executor) addLearner(ctx context.Context, c *state.Cluster, s steps.AddLearner) error {
	add := func(asked etcd.Client) error {
		_, err := asked.AddLearner(ctx, s.PeerURL)
		return err
	}
	return e.changeMembership(ctx, c, s, func(asked etcd.Client) error {
		return e.retryOnOtherMembers(c, add(asked), healthyFollowers(c), add)
	})
}

// retryOnOtherMembers sends a change to one member after another, for as long as the answer is etcd.ErrLater. Each
// member judges by its own connections, and can count a working peer as disconnected: a request that fails after the
// peer has connected counts against it until it connects again (server/etcdserver/api/rafthttp, peerStatus).
func (e *Executor) retryOnOtherMembers(
	c *state.Cluster, answer error, others []state.Member, send func(etcd.Client) error,
) error {
	for _, m := range others {
		if !errors.Is(answer, etcd.ErrLater) {
			break
		}
		asked, err := e.connect(c, m)
		if err != nil {
			return err
		}
		answer = send(asked)
	}
	return answer
}

func healthyFollowers(c *state.Cluster) []state.Member {
	return slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.ID == c.Etcd.Leader || m.Health != state.Healthy || m.Pod == nil
	})
}

func (e *Executor) connect(c *state.Cluster, m state.Member) (etcd.Client, error) {
	client, err := e.Etcd.Client(observe.Target(c.Object, *m.Pod))
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", m.Name, err)
	}
	return client, nil
}

// checkMemberListUnchanged returns an error unless the membership is still the one that the plan observed. It lists
// linearizably, right before the change. If another change slips in after that, raft refuses ours (it allows one at a
// time), and so does max-learners.
func (e *Executor) checkMemberListUnchanged(ctx context.Context, c *state.Cluster, leader etcd.Client) error {
	list, err := leader.Members(ctx)
	if err != nil {
		return fmt.Errorf("list the members: %w", err)
	}
	planned := map[uint64]bool{}
	for _, m := range c.Members {
		planned[m.ID] = m.Learner
	}
	for _, f := range c.Etcd.Unmanaged {
		planned[f.ID] = f.Learner
	}
	listed := map[uint64]bool{}
	for _, m := range list.Members {
		listed[m.ID] = m.Learner
	}
	if list.ClusterID != c.Etcd.ClusterID || !maps.Equal(planned, listed) {
		return fmt.Errorf("the member list: %w", errChanged)
	}
	return nil
}
