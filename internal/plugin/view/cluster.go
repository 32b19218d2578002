package view

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/rights"
)

// State is how a cluster stands, in one word.
type State string

// States, in the order of trouble.
const (
	// Down: no majority serves.
	Down State = "DOWN"
	// Unwatched: no operator looks after the cluster. What its members do is told by their Pods.
	Unwatched State = "UNWATCHED"
	// Unknown: it may well serve, but the operator cannot reach it.
	Unknown State = "UNKNOWN"
	// Restoring: another database is put in place, after a lost quorum or from an archive.
	Restoring State = "RESTORING"
	// Starting: it has not served yet, or not since it was woken.
	Starting State = "STARTING"
	// Degraded: it serves, but a member is unhealthy or an alarm is raised.
	Degraded State = "DEGRADED"
	// Waiting: it serves, and the operator waits for something before it goes on.
	Waiting State = "WAITING"
	// Paused: it serves, and nothing is repaired.
	Paused State = "PAUSED"
	// Working: it serves, and the operator is changing it.
	Working State = "WORKING"
	// Deleting: the EtcdCluster is being deleted.
	Deleting State = "DELETING"
	// Serving: it is as the spec asks.
	Serving State = "SERVING"
	// Hibernated: it is stopped, as the spec asks.
	Hibernated State = "HIBERNATED"
)

// order of trouble.
var order = []State{
	Down, Unwatched, Unknown, Restoring, Starting, Degraded, Waiting, Paused, Working, Deleting, Serving, Hibernated,
}

// Serves reports whether clients are served, as far as that is known.
func (s State) Serves() bool {
	return s == Serving || s == Working || s == Waiting || s == Degraded || s == Paused || s == Unwatched
}

// Cluster is what a person needs to see of one cluster.
type Cluster struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Version   string `json:"version,omitempty"`
	State     State  `json:"state"`
	// Act tells whether a person has to do something. Advice says what.
	Act    bool   `json:"act"`
	Advice string `json:"advice"`
	// ActBefore is the deadline for the action; nil if it is needed now, or not at all.
	ActBefore *time.Time `json:"actBefore,omitempty"`
	// Also is what else a person has to end.
	Also []string `json:"also,omitempty"`
	// Summary tells in half a sentence who serves.
	Summary string `json:"summary"`
	// Message is what happens or is waited for, in the operator's words; empty when nothing is.
	Message string `json:"message,omitempty"`
	// Reason is the word by which the runbook is found.
	Reason string `json:"reason,omitempty"`
	// Since is when the state began, and Until the next moment at which something happens by itself.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`

	// Notes are what people forget that they asked for.
	Notes    []string    `json:"notes,omitempty"`
	Quorum   Quorum      `json:"quorum"`
	Members  []Member    `json:"members"`
	Archives []Archive   `json:"archives,omitempty"`
	Recent   []Happening `json:"recent,omitempty"`
	// Authentication reports whether the operator has etcd check the rights of Users.
	Authentication bool   `json:"authentication,omitempty"`
	Users          []User `json:"users,omitempty"`
	// Missing is what could not be read and would be shown here.
	Missing []Gap `json:"missing,omitempty"`
}

// Archive is where the cluster's data can be restored from.
type Archive struct {
	Name string `json:"name"`
	// OK tells whether everything reaches the store and the last rehearsal, if there was one, brought the data back.
	OK bool `json:"ok"`
	// Act tells whether a person has to do something for it. The message says what.
	Act     bool   `json:"act,omitempty"`
	Message string `json:"message"`
	// From is the earliest moment that can be restored.
	From *time.Time `json:"from,omitempty"`
	Gaps int        `json:"gaps,omitempty"`
}

// Happening is something that happened.
type Happening struct {
	Time    time.Time `json:"time"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Warning bool      `json:"warning,omitempty"`
}

// ArchiveWaits reports whether a person has to do something for an archive of the cluster.
func (c Cluster) ArchiveWaits() bool {
	return slices.ContainsFunc(c.Archives, func(a Archive) bool { return a.Act })
}

// trouble is smaller for a cluster that more urgently needs to be seen.
func (c Cluster) trouble() int {
	place := len(order)
	for i, s := range order {
		if s == c.State {
			place = i
		}
	}
	if c.Act {
		return place - len(order) - 1
	}
	return place
}

// Health sums the cluster up for scripts: 0 is as people asked, 1 serves but is being worked on or waits, 2 does not
// serve.
func (c Cluster) Health() int {
	switch {
	case c.State == Hibernated, c.State == Deleting, c.State == Serving && !c.Act:
		return 0
	case c.State.Serves():
		return 1
	default:
		return 2
	}
}

// Health is that of the cluster in most trouble.
func (o Overview) Health() int {
	worst := 0
	for _, c := range o.Clusters {
		worst = max(worst, c.Health())
	}
	return worst
}

func lookAt(k Known, obj *v1alpha1.EtcdCluster) Cluster {
	c := Cluster{Namespace: obj.Namespace, Name: obj.Name, Missing: k.Unread}
	if v := obj.Status.Version; v != nil {
		c.Version = *v
	}
	c.Members = members(k, obj)
	c.Quorum = quorumOf(k, obj, c.Members)
	c.setHeadline(k, obj)
	c.Summary = c.whoServes()
	c.Notes = notes(obj)
	c.Archives = archives(k, obj)
	c.Authentication, c.Users = rights.HasAuthentication(obj), usersOf(k, obj)
	c.Recent = recent(k, obj)
	return c
}
