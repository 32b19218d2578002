package state

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// NewCluster stands in Canaries.Members for the Pods that create a cluster: those that inspect, recover and restore
// data, and the members of a bootstrap.
const NewCluster = "new cluster"

// Canaries records which members get the spec's Pod template while no member has been healthy with it yet. The others
// get Latch.Template.
type Canaries struct {
	// Spec is a hash of the template that is being tried.
	Spec string `json:"spec"`
	// Members are the names of the canaries. There is at most one, unless they are Rescued.
	Members []string `json:"members,omitempty"`
	// Rescued means that the canaries were chosen because they cannot run with the last template that worked.
	Rescued bool `json:"rescued,omitempty"`
	// InOutage means that the spec was edited while the cluster did not serve, and that it has not served since.
	InOutage bool `json:"inOutage,omitempty"`
	// AwaitsNode means that the spec requires anti-affinity or spread constraints, and that the rollout may ask for new
	// nodes. Up to format 9, such a rollout was held back without this record, so upgrading the operator stops no
	// member.
	AwaitsNode bool `json:"awaitsNode,omitempty"`
	// Attempt means that the member that tries the new template asks for a node with its own pending Pod, because
	// Kubernetes has refused a placeholder Pod.
	Attempt bool `json:"attempt,omitempty"`
	// NoNodeFor is a hash of the required anti-affinity and spread constraints with which a member got no node. It
	// outlasts edits of the spec.
	NoNodeFor string `json:"noNodeFor,omitempty"`
	// Since is when the spec or the canaries last changed.
	Since time.Time `json:"since"`
	// Failure is why a canary last returned to the template that had worked before; nil if none has.
	Failure *v1alpha1.Wait `json:"failure,omitempty"`
	// Failures counts the rollouts of this template in which a canary had to return to the template that had worked
	// before.
	Failures int `json:"failures,omitempty"`
}

// Has reports whether the member with this name is a canary.
func (c Canaries) Has(name string) bool { return slices.Contains(c.Members, name) }
