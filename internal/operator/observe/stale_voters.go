package observe

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// promptTime is the time within which a working member responds. After unansweredTime, a read counts as unanswered by
	// the leader. etcd repeats a read's request to the leader every 500 ms.
	promptTime     = 500 * time.Millisecond
	unansweredTime = 3 * time.Second
	// A sign that a member's raft state has an outdated list of voters (see showsOutdatedVoterList) counts once it was
	// seen in symptomChecks observations in a row, and for symptomTime.
	symptomChecks = 3
	symptomTime   = 10 * time.Second
)

// memberProcessInTerm is one process of a member in one raft term. A member's raft state can lose track of the voters
// only when its process starts.
type memberProcessInTerm struct {
	member    uint64
	container string
	term      uint64
}

// raftVotersCheck is the result of checking a member's voters, and when and how often that was tried.
type raftVotersCheck struct {
	result      state.RaftVoters
	first, last time.Time
	count       int
}

type raftVotersChecks map[memberProcessInTerm]raftVotersCheck

func (v raftVotersCheck) addResult(now time.Time, result state.RaftVoters) raftVotersCheck {
	if v.count == 0 {
		v.first = now
	}
	return raftVotersCheck{result: result, first: v.first, last: now, count: v.count + 1}
}

// checkLeadersRaftVoters checks, once per term, whether each member that claims to lead has the current voters in its
// raft state. It retries a failed check less and less often.
func (o *Observer) checkLeadersRaftVoters(
	ctx context.Context, c *state.Cluster, a *etcdResponses, pods []state.Pod, clients podClients,
) {
	if !c.Formed() {
		return
	}
	for _, id := range c.Latch.StaleVoters {
		a.raftVoters[id] = state.VotersStale
	}
	mem, kept := o.memoryOf(c), raftVotersChecks{}
	for _, p := range pods {
		said := a.probes[p.UID]
		if !said.ClaimsLeadership() || said.MemberID != p.MemberID || a.etcd.ReadLate {
			continue
		}
		key := memberProcessInTerm{p.MemberID, p.ContainerID, said.Term}
		check := mem.leaderChecks[key]
		if check.result == state.VotersUnknown && c.Now.Sub(check.last) >= min(check.last.Sub(check.first), time.Hour) {
			check = check.addResult(c.Now, compareRaftVotersWithMemberList(ctx, clients[p.UID]))
		}
		kept[key] = check
		if check.result != state.VotersUnknown {
			a.raftVoters[p.MemberID] = check.result
		}
	}
	mem.leaderChecks = kept
}

// compareRaftVotersWithMemberList compares the peers in a leader's raft state with its member list. Invariant: a
// membership change in flight is not taken for a forgotten one, because the linearizable lists before and after it
// differ.
func compareRaftVotersWithMemberList(ctx context.Context, leader etcd.Client) state.RaftVoters {
	ctx, cancel := context.WithTimeout(ctx, 2*promptTime)
	defer cancel()
	before, beforeErr := leader.Members(ctx)
	peers, peersErr := leader.RaftPeers(ctx)
	after, afterErr := leader.Members(ctx)
	unknown := func(m etcd.Member) bool { return !slices.Contains(peers, m.ID) }
	switch {
	case errors.Join(beforeErr, peersErr, afterErr) != nil, !sameMembers(before.Members, after.Members):
		return state.VotersUnknown
	case len(peers) != len(after.Members), slices.ContainsFunc(after.Members, unknown):
		return state.VotersStale
	default:
		return state.VotersCurrent
	}
}

// isMinorityLeader reports whether the listed majority does not follow the leader, and may never have. Its linearizable
// reads then prove no quorum, and its member list may be outdated.
func (a *etcdResponses) isMinorityLeader(leader uint64) bool {
	followers, voters, most := map[uint64]int{}, 0, 0
	for _, m := range a.list {
		if !m.Learner {
			voters++
		}
	}
	for _, p := range a.probes {
		if p.Leader != 0 && !p.Learner && p.ClusterID == a.etcd.ClusterID {
			followers[p.Leader]++
			most = max(most, followers[p.Leader])
		}
	}
	majority := quorum.Majority(voters)
	return followers[leader] < majority && (a.raftVoters[leader] == state.VotersStale || most >= majority)
}

// detectOutdatedRaftVoterLists finds members whose raft state has an outdated list of voters. It judges by their
// behavior, for the cases that a leader's raft status cannot show.
func (o *Observer) detectOutdatedRaftVoterLists(ctx context.Context, c *state.Cluster) {
	mem, kept := o.memoryOf(c), raftVotersChecks{}
	for i := range c.Members {
		m := &c.Members[i]
		if m.HasStaleVoters() || !o.showsOutdatedVoterList(ctx, c, m) {
			continue
		}
		key := memberProcessInTerm{m.ID, m.Pod.ContainerID, m.Probe.Term}
		check := mem.symptoms[key].addResult(c.Now, state.VotersSuspect)
		if check.count >= symptomChecks && c.Now.Sub(check.first) >= symptomTime {
			check.result = state.VotersStale
		}
		kept[key], m.RaftVoters = check, check.result
		m.Probe.Reads, m.Probe.ReadTime, m.Probe.Stalled = 0, 0, false // its reads say nothing about its speed
	}
	mem.symptoms = kept
	if len(kept) > 0 {
		c.AssessMemberHealth()
	}
}

// showsOutdatedVoterList reports whether the member serves as a second leader, or follows a leader that its raft does
// not know. Raft takes entries from such a leader, but drops its answers to reads (raft/node.go, run). Invariant: a
// member whose disk or network hangs has neither symptom, because it cannot apply an entry of its own in time.
func (o *Observer) showsOutdatedVoterList(ctx context.Context, c *state.Cluster, m *state.Member) bool {
	if c.Etcd.Leader == 0 || c.Etcd.Leader == m.ID || !c.RespondsAsItself(*m) ||
		(!m.Probe.Stalled && !m.Probe.ClaimsLeadership()) {
		return false
	}
	client, err := o.Etcd.Client(Target(c.Object, *m.Pod))
	if err != nil {
		return false
	}
	_, err = timeCall(ctx, promptTime, func(ctx context.Context) error { _, err := client.Alarms(ctx); return err })
	if err != nil {
		return false
	}
	if m.Probe.ClaimsLeadership() { // unless it has just handed over
		status, err := client.Status(ctx)
		return err == nil && status.Leader == m.ID && status.Term == m.Probe.Term && m.Probe.Term <= leaderTerm(c)
	}
	_, err = timeCall(ctx, unansweredTime, client.Read)
	return errors.Is(err, context.DeadlineExceeded)
}

// leaderTerm is the term in which the agreed leader is followed. A leader of a later term may just have been elected.
func leaderTerm(c *state.Cluster) (term uint64) {
	for _, m := range c.Members {
		if m.Probe.Leader == c.Etcd.Leader {
			term = max(term, m.Probe.Term)
		}
	}
	return term
}
