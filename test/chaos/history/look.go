package history

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Look is what etcd answered at one moment, and what the status said.
type Look struct {
	At      time.Duration
	Members []Member
	// Conditions are by type.
	Conditions map[string]Condition
	// Replicas is what the spec asks for.
	Replicas int
	// OperatorRuns says that the API server answers, and that an operator renews its Lease.
	OperatorRuns bool
}

// Condition is a condition of the status.
type Condition struct{ Status, Reason string }

// Member is a member that etcd lists.
type Member struct {
	Name    string
	ID      uint64
	Learner bool
	Leads   bool
	// Serves says that it answered a linearizable read.
	Serves  bool
	Version string
	// Pod changes when somebody stops the member through Kubernetes. It has the UID and the image of a Pod that stays.
	Pod string
}

// Member is the member of that name, or the zero value.
func (l Look) Member(name string) Member {
	if i := slices.IndexFunc(l.Members, func(m Member) bool { return m.Name == name }); i >= 0 {
		return l.Members[i]
	}
	return Member{}
}

// Voters are the members that vote.
func (l Look) Voters() []Member {
	return slices.DeleteFunc(slices.Clone(l.Members), func(m Member) bool { return m.Learner })
}

// Serving are the voters that serve.
func (l Look) Serving() []Member {
	return slices.DeleteFunc(l.Voters(), func(m Member) bool { return !m.Serves })
}

// Whole reports whether the cluster has the wanted number of members, and all of them serve.
func (l Look) Whole() bool {
	return l.Replicas > 0 && len(l.Members) == l.Replicas && len(l.Serving()) == l.Replicas
}

// Recovered reports whether the cluster is whole, and its status says that it is as specified.
func (l Look) Recovered() bool {
	return l.Whole() && l.Conditions[v1alpha1.ConditionReady].Status == "True" && !l.ActionRequired()
}

// ActionRequired reports whether the status asks for an administrator.
func (l Look) ActionRequired() bool {
	return l.Conditions[v1alpha1.ConditionActionRequired].Status == "True"
}

// While returns the spans in which something was true of every look.
func (h *History) While(holds func(Look) bool) []Span {
	var spans []Span
	held := false
	for _, look := range h.Looks {
		if held {
			spans[len(spans)-1].To = look.At
		}
		now := holds(look)
		if now && !held {
			spans = append(spans, Span{look.At, look.At})
		}
		held = now
	}
	return spans
}
