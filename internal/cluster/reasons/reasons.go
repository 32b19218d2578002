// Package reasons has Problem, the one type for whatever a status reports, and the table of all condition reasons: what
// each means, how long it may clear by itself, what to do about it, and which runbook covers it. The operator, the
// plugin and the manual's tests all read this one table.
//
// To add a reason, add one row to the table_*.go file of its topic. The page "Adding a feature" has the other steps.
package reasons

import (
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Cause is a row of the table.
type Cause struct {
	// Reason is the word that appears in conditions, events and metrics.
	Reason string
	// Level is the level of its problems, unless a rule makes one a blocker.
	Level Level
	// MayBeNotice means that a variant is a notice. The row must have no grace period, so that a wait that does not
	// require action can only be that variant.
	MayBeNotice bool

	// NeedsAction means that a wait with this reason blocks the operator until an administrator acts.
	NeedsAction bool
	// Degrades means that a member, its data or its volume is affected, so the cluster is Degraded.
	Degrades bool
	// Requested means that the user requested this state, so it causes no warning.
	Requested bool
	// InProgress means that the operator is changing the cluster.
	InProgress bool

	// GracePeriod is how long the problem may clear by itself before ActionRequired becomes True.
	GracePeriod time.Duration
	// MayClear means that Kubernetes keeps trying to run the Pod, and often succeeds. The plugin waits for such a Pod.
	MayClear bool
	// AwaitsCloud means that a node or a disk may be on its way. A member's problem then has as long as its node does.
	AwaitsCloud bool
	// Runbook is the page below docs/runbooks, without ".md". Its anchor is the reason in lower case. An advisory
	// cause needs none if its row in the status reference has the command that fixes it.
	Runbook string
	// Message is what is wrong. A %s stands for the detail; see With. If it is empty, the detail is the message.
	Message string
	// Action is what to do, unless the Problem says it more exactly. Leave it out if every Problem does.
	Action Action
}

// Grace times.
const (
	// applied allows for GitOps tools, which apply objects in any order.
	applied = 2 * time.Minute
	// cloud allows Kubernetes to add a node, to provision, detach and attach a disk, or to retry a resize. The Cluster
	// Autoscaler waits as long for a node (--max-node-provision-time).
	cloud = 15 * time.Minute
	// unknown is for problems that are often temporary, and whose cause the operator cannot determine.
	unknown = 10 * time.Minute
)

var table = map[string]*Cause{}

// row adds a row to the table.
func row(c Cause) *Cause {
	if table[c.Reason] != nil {
		panic("reason " + c.Reason + " has two rows; use variant for another text")
	}
	table[c.Reason] = &c
	return &c
}

// notice adds the row of a warning that never requires action, because the user may have meant it.
func notice(c Cause) *Cause {
	c.Level = LevelNotice
	return row(c)
}

// variant is the same reason with another text and advice.
func (c *Cause) variant(message string, do Action) *Cause {
	v := *c
	v.Message, v.Action = message, do
	return &v
}

// after is the same cause with another grace period. With a shorter one, it is no longer expected to clear by itself.
func (c *Cause) after(grace time.Duration) *Cause {
	v := *c
	v.GracePeriod = grace
	if grace < c.GracePeriod {
		v.MayClear, v.AwaitsCloud = false, false
	}
	return &v
}

// awaitingCloud is the same cause while a node or a disk may be on its way.
func (c *Cause) awaitingCloud() *Cause {
	v := *c
	v.GracePeriod, v.AwaitsCloud = cloud, true
	return &v
}

// transient is the same cause where the operator fixes it by itself.
func (c *Cause) transient() *Cause {
	v := *c
	v.Level = LevelTransient
	return &v
}

// asNotice is the same cause where the user may have meant it. The row needs MayBeNotice.
func (c *Cause) asNotice() *Cause {
	v := *c
	v.Level = LevelNotice
	return &v
}

// Of returns the row of a reason. An unknown reason, for example from a newer operator, gets an empty row.
func Of(reason string) *Cause {
	if c := table[reason]; c != nil {
		return c
	}
	return &Cause{Reason: reason}
}

// Words returns all reasons that the manual explains, in alphabetical order. ActionRequired can have no other.
func Words() []string {
	var words []string
	for reason := range table {
		if Page(reason, "") != "" {
			words = append(words, reason)
		}
	}
	slices.Sort(words)
	return words
}

// Corruption is the subject of the problems that an alarm about corrupt data causes.
const Corruption = "CORRUPT"

// AddedByHand is why a voter is missing from a recovery, if the operator did not add it. Do not reword it: it is a
// stored value, which the operator and the plugin compare.
const AddedByHand = "it was added by hand"

// Page returns the runbook for a condition, such as docs/runbooks/member-lost.md#memberlost, or "" if it has none.
// The subject of its problem, which may be empty, tells etcd's alarms apart.
func Page(reason, subject string) string {
	if reason == v1alpha1.ReasonAlarm && subject == Corruption {
		return "docs/runbooks/alarm-corrupt.md#corrupt"
	}
	switch cause := Of(reason); {
	case cause.Runbook != "":
		return "docs/runbooks/" + cause.Runbook + ".md#" + strings.ToLower(reason)
	case cause.Level == LevelNotice:
		return "docs/reference/status.md#notices"
	case cause.Level == LevelAdvisory:
		return "docs/reference/status.md#problems"
	default:
		return ""
	}
}
