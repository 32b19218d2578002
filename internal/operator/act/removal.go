package act

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

// markMemberBeforeRemoval records on a member's PVC or Pod that a RemoveMember step is about to remove the member. It
// returns the step with its Record field cleared, because planning again on the live state then gives that step. Any
// other step is returned unchanged.
func (e *Executor) markMemberBeforeRemoval(ctx context.Context, c *state.Cluster, step steps.Step) (steps.Step, error) {
	s, removes := step.(steps.RemoveMember)
	if !removes || s.Record == (steps.Retire{}) {
		return step, nil
	}
	err := setRemovalMark(ctx, e.writer(c), s.Record, true)
	s.Record = steps.Retire{}
	return s, err
}

func (e *Executor) removeMember(ctx context.Context, c *state.Cluster, s steps.RemoveMember) error {
	send := func(asked etcd.Client) error { return e.sendRemoval(ctx, c, asked, s) }
	if err := e.changeMembership(ctx, c, s, send); err != nil {
		return err
	}
	cleanUpRemovedMember(ctx, e.writer(c), c, s.ID)
	return nil
}

// sendRemoval asks etcd to remove a member. If the request keeps being rejected as "not now", it is sent to the
// followers instead.
//
// Invariant: the live observation has proven a healthy majority without the member. The follower also makes the
// leader's check, that it has been connected to such a majority for 5 s. etcd skips that if it counts the leaving
// member as disconnected (server/etcdserver/server.go, mayRemoveMember), so a follower that is not connected to the
// leaving member is not asked.
func (e *Executor) sendRemoval(ctx context.Context, c *state.Cluster, asked etcd.Client, s steps.RemoveMember) error {
	answer := asked.Remove(ctx, s.ID)
	if !isTemporaryEtcdRefusal(answer) || !e.memoryOf(c).refusedMembershipChange.recordAndCheckOverdue(s.String(), c.Now) {
		return answer
	}
	e.Observer.AddPeerConnections(ctx, c)
	connected := slices.DeleteFunc(healthyFollowers(c), func(m state.Member) bool { return !m.Links[s.ID] })
	return e.retryOnOtherMembers(c, answer, connected, func(follower etcd.Client) error {
		if err := e.checkMemberListUnchanged(ctx, c, follower); err != nil {
			return err
		}
		return follower.Remove(ctx, s.ID)
	})
}

// cleanUpRemovedMember marks the PVC of a member that was just removed as retired, so that it is never started again,
// and then deletes the member's Pod. Invariant: etcd has confirmed the removal, so raft never lets the member vote
// again. A failure here does not fail the removal: the next plan sees what is left, and cleans it up (finishRemoval).
func cleanUpRemovedMember(ctx context.Context, w *writer, c *state.Cluster, removed uint64) {
	m := c.MemberByID(removed)
	var err error
	if m.Volume != nil {
		err = markVolumesOfRemovedMembers(ctx, w, c, steps.RecordRetired{Volumes: []string{m.Volume.Name}})
	}
	if err == nil && m.Pod != nil && !m.Pod.Terminating {
		drained := m.Avoided || m.Pod.Withdrawn || !m.Pod.Voter
		err = deletePod(ctx, w, c, steps.DeletePod{Name: m.Pod.Name, UID: m.Pod.UID, ShortGrace: drained})
	}
	if err != nil {
		log.FromContext(ctx).V(1).Info("Postponed the cleanup of a removed member", "member", m.Name, "cause", err.Error())
	}
}
