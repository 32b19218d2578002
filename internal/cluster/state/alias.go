package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// Alias is a name in spec.clientService.aliases.
type Alias struct {
	Name string
	// Foreign reports whether someone else has created a Service with this name. The operator never changes it.
	Foreign bool
	// Headless reports whether the Service has no address of its own, or had none before it was deleted.
	Headless bool
	// Ports are the names of the Service's ports for clients. Without one, no EndpointSlice can lead it to the members.
	Ports []string
	// PodNames are the host names that spec.clientService.podNames lists below this Service.
	PodNames []string
	// Switch is the command that makes a foreign Service select the members; empty if it already does.
	Switch string
	// Others are the ready endpoints of a foreign Service that are not members. They are only read after a takeover.
	Others []string
	// StopOthers is the command that stops them; empty if it is not known.
	StopOthers string
	// DNSProbe marks the name that is published only for the trial Pod to resolve. It is not in the spec.
	DNSProbe bool
	// Manager may change the membership through the Pod names. It is only looked up if there are any.
	Manager MemberManager
	// ReleaseErr says why its Helm release was not searched for a Manager; empty if it was, or if there is none.
	ReleaseErr string
}

// MemberManager is a program that manages the members of a source, and would remove those that it does not know.
type MemberManager struct {
	// Kind is empty if there is no such program.
	Kind ManagerKind
	// Name is its name, and Owner the Helm release or the API resource that it belongs to.
	Name, Owner string
}

// ManagerKind says how a MemberManager was found.
type ManagerKind string

// The kinds of MemberManager.
const (
	// ManagerHook is a hook in the latest revision of a Helm release.
	ManagerHook ManagerKind = "hook"
	// ManagerChart is a chart that has such a hook by default, and was installed without a Helm release to look at.
	ManagerChart ManagerKind = "chart"
	// ManagerOperator is the resource of another operator, which controls the Service.
	ManagerOperator ManagerKind = "operator"
)

// Routes are the addresses at which the cluster's own Services reach its members.
type Routes struct {
	// ClientIP is the address of the client Service; empty until it exists.
	ClientIP string
	// Members are those that the client Service leads to, by slot.
	Members []Route
	// Terminating are those that it still lists, for their open connections.
	Terminating []Route
}

// Route leads to one member that serves clients.
type Route struct {
	Slot      int
	Pod, Node string
	PodUID    types.UID
	// PodIP is the Pod's address, and ServiceIP is the address of the member's Service, if it exists.
	PodIP, ServiceIP string
}

// TookOver reports whether the cluster has replaced the source of an approved takeover. It stays true after later
// recoveries and restores, and without spec.adopt.
func (c *Cluster) TookOver() bool {
	return c.Formed() && slices.ContainsFunc(c.Reseeds, func(r *Reseed) bool {
		return r.Kind() == KindTakeover && r.Takeover.Copy != nil && !c.AwaitsFirstMember(r) &&
			(r.Finished || r.Switched(c.Latch))
	})
}
