package plan

import (
	"reflect"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Decision is what to do now, and what is waited for.
type Decision struct {
	// Ensures are harmless and done in order before Step.
	Ensures []Step
	// Step is the one thing that affects membership or availability; nil when there is none to do.
	Step Step
	// Activity is the reason (a constant of the API) under which Step or the first of Blocked is reported.
	Activity string
	// Reason is one sentence that says why Step is done; empty without a step.
	Reason string
	// Rule is the rule that proposed Step; empty without a step.
	Rule string
	// Rules are those that had something to say: an ensure, Step, or what is waited for; in their order.
	Rules []string
	// Blocked says what is waited for, the most important first.
	Blocked []Blocked
	// Troubles are for a person to end, in addition to those of Blocked whose reasons say so.
	Troubles []reasons.Trouble
	// Pending goes on in the background and asks for no attention: the cluster is as specified meanwhile.
	Pending []Blocked
	// ClientsMustLoad names what clients have to load before a rotation goes on; empty when none waits for them.
	ClientsMustLoad string
	// ClientsDeadline is when the rotation continues without them.
	ClientsDeadline time.Time
	// Asleep says that the cluster is hibernated as it shall be, no Pod of it being left; empty when it is not.
	Asleep string
	// Wake is when to look again although no event may come; zero leaves it to the events and the slow poll.
	Wake time.Duration
	// NeedsLinks means that the decision is provisional: it assumes that the followers are connected to each other, and
	// has to be made again with Member.Links.
	NeedsLinks bool
	// AwaitsEtcd means that etcd is about to do by itself what is waited for, and that no event says when it has.
	AwaitsEtcd bool
}

// Proposes reports whether this very step is to be done.
func (d Decision) Proposes(step Step) bool {
	same := func(s Step) bool { return reflect.DeepEqual(s, step) }
	return same(d.Step) || slices.ContainsFunc(d.Ensures, same)
}

// Blocked is one thing that is waited for.
type Blocked struct {
	// Reason is a constant of the API.
	Reason string
	// Message says what is waited for and, where a person must act, what to do.
	Message string
	// Trouble is what Kubernetes refuses or a person has to end; nil when the reason tells whether anybody has to act.
	Trouble *reasons.Trouble
	// Until is when the operator stops waiting for a member that may be lost; zero for any other wait.
	Until time.Time
}
