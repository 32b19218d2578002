package state

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Slowness says that reads through a member are late or fail. It is separate from Health, and takes no part in quorum
// arithmetic. The zero value means that the member is not known to be slow.
type Slowness struct {
	// Cause and Detail are for the status. Detail follows the member's name in a sentence, and keeps the figures that
	// were first measured.
	Cause  v1alpha1.SlowCause
	Detail string
	// Outlier means that a majority of the voters is much faster, so that clients benefit from avoiding this member.
	Outlier bool
	// Episodes counts how often the member has recently become an outlier.
	Episodes int32
	// Recovering means that the reads through a member that was an Outlier have been on time for a minute.
	Recovering bool
	// Failing is how long a member that is an Outlier has kept clients waiting; zero if that has ended, or if it has no
	// clients.
	Failing time.Duration
	// LateNow means that the member also kept clients waiting in this observation.
	LateNow bool
	// Suspected means that the member was the leader while reads through healthy followers were late. A change of leader
	// shows whether the member was the cause. Until then, the member does not count as slow.
	Suspected bool
}

// TimeUntilClientsReturn is how long a member that was far slower than the others must answer on time to get clients
// again. The time doubles whenever the member becomes slow again.
func (s Slowness) TimeUntilClientsReturn() time.Duration {
	return 5 * time.Minute << min(max(s.Episodes-1, 0), 3)
}

// Slow reports whether the member is known to be slow.
func (m Member) Slow() bool { return m.Slowness.Cause != "" }

// ClientTrafficLabel is the value of the Pod label by which Services select while the operator keeps clients away from
// a member.
type ClientTrafficLabel string

const (
	// ClientsAllowed keeps the Pod in the Services for clients while another member is avoided.
	ClientsAllowed ClientTrafficLabel = "allowed"
	// ClientsClosing marks the Pod of an avoided member that may still have client connections. The Pod that replaces it
	// has no label.
	ClientsClosing ClientTrafficLabel = "closing"
)
