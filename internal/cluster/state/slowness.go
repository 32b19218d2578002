package state

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// SlowRecovery is how long a slow member's readings must be normal before it counts as recovered.
const SlowRecovery = 5 * time.Minute

// Slowness says that a member has been slow for several readings in a row. It is separate from Health, and takes no
// part in quorum arithmetic. The zero value means that the member is not known to be slow.
type Slowness struct {
	Cause v1alpha1.SlowCause
	// Detail has the figures, and follows the member's name in a sentence. It stays the same while the cause does.
	Detail string
	// Outlier means that a majority of the voters is far better off, so that clients gain by avoiding this member.
	Outlier bool
	// Recovering means that an outlier's latest readings were normal.
	Recovering bool
}

// Slow reports whether the member is known to be slow.
func (m Member) Slow() bool { return m.Slowness.Cause != "" }

// TooSlow reports whether a running member's slowness is why it is not healthy.
func (m Member) TooSlow() bool {
	return m.Slow() && m.Health != Healthy && m.Pod != nil && m.Pod.Running && !m.Pod.Terminating &&
		!m.Process.Hung() && (m.Probe.Late || m.Probe.Stalled)
}

// Clients is the value of the Pod label by which Services select while a member is avoided.
type Clients string

const (
	// ClientsAllowed keeps the Pod in those Services.
	ClientsAllowed Clients = "allowed"
	// ClientsClosing marks the Pod of an avoided member that may still have client connections. The Pod that replaces it
	// has no label.
	ClientsClosing Clients = "closing"
)
