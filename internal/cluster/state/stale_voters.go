package state

// RaftVoters says whether a member's raft has the members that etcd lists; see releases.StaleVoters.
type RaftVoters int

const (
	// VotersUnknown is the usual state of a follower, because only a leader shows its raft's members.
	VotersUnknown RaftVoters = iota
	// VotersCurrent means that the member leads, and its raft has exactly the listed members.
	VotersCurrent
	// VotersSuspect means that the member has a symptom of stale voters, but not for long yet.
	VotersSuspect
	// VotersStale means that the member's raft has other members than etcd lists, or that a symptom of that has lasted.
	// The latch ConfigMap remembers that.
	VotersStale
)

// HasStaleVoters reports whether the member has forgotten a membership change. A restart does not fix that.
func (m Member) HasStaleVoters() bool { return m.RaftVoters == VotersStale }

// ClaimsLeadership reports whether the member says that it is the leader.
func (p Probe) ClaimsLeadership() bool { return p.Answered && p.Leader == p.MemberID }
