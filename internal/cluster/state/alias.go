package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// Alias is an additional Service name for clients, from spec.clientService.aliases, and what is known about that
// Service.
type Alias struct {
	Name string
	// Foreign reports whether someone else has created a Service with this name. The operator never changes it.
	Foreign bool
	// Headless reports whether the Service has no address of its own, or had none before it was deleted.
	Headless bool
	// Ports are the names of the Service's ports for clients. Without one, no EndpointSlice can route the Service to the
	// members.
	Ports []string
	// PodNames are the host names that spec.clientService.podNames lists below this Service.
	PodNames []string
	// Switch is the command that makes a Service that someone else has created select the members; empty if it already
	// does.
	Switch string
	// Others are the ready endpoints that are not members, such as Pods of the former etcd, in a Service that someone else
	// has created. They are only read after a takeover.
	Others []string
	// StopOthers is the command that stops the Pods behind the Others endpoints; empty if it is not known.
	StopOthers string
	// DNSProbe marks the name that is published only so that a takeover's trial Pod can test DNS. That name is not in the
	// spec.
	DNSProbe bool
	// Manager is a program that could reach the members through PodNames, and remove them. It is only looked up if there
	// are PodNames.
	Manager ExternalMemberManager
	// ReleaseErr says why the Service's Helm release was not searched for a Manager; empty if it was, or if there is none.
	ReleaseErr string
}

// ExternalMemberManager is a program that manages the members of an etcd that is being taken over, and would remove
// those that it does not know.
type ExternalMemberManager struct {
	// Kind is empty if there is no such program.
	Kind ManagerKind
	// Name is the program's name, and Owner the Helm release or the API resource that the program belongs to.
	Name, Owner string
}

// ManagerKind says how a ExternalMemberManager was found.
type ManagerKind string

// The kinds of ExternalMemberManager.
const (
	// ManagerHook is a hook in the latest revision of a Helm release.
	ManagerHook ManagerKind = "hook"
	// ManagerChart is a chart that has a hook which removes members by default, and was installed without a Helm release
	// to look at.
	ManagerChart ManagerKind = "chart"
	// ManagerOperator is the resource of another operator, which controls the Service.
	ManagerOperator ManagerKind = "operator"
)

// Routes are the addresses at which the cluster's own Services reach its members.
type Routes struct {
	// ClientIP is the address of the client Service; empty until it exists.
	ClientIP string
	// Members are the members that the client Service routes to, ordered by the number in their names.
	Members []Route
	// Terminating are the stopping members that the client Service still lists, for their open connections.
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

// TookOverExternalEtcd reports whether the cluster has replaced the running etcd that spec.adopt named, in an approved
// takeover. It stays true after later recoveries and restores, and without spec.adopt.
func (c *Cluster) TookOverExternalEtcd() bool {
	return c.Formed() && slices.ContainsFunc(c.Reseeds, func(r *Reseed) bool {
		return r.Kind() == KindTakeover && r.Takeover.Copy != nil && !c.TakeoverAwaitsFirstMember(r) &&
			(r.Finished || r.HasReplacedOldCluster(c.Latch))
	})
}
