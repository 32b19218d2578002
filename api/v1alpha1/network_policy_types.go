package v1alpha1

import (
	networkingv1 "k8s.io/api/networking/v1"
)

// NetworkPolicySpec restricts who can connect to the members. It requires a network plugin (CNI) that enforces
// NetworkPolicies.
//
// Members can always reach each other on port 2380, and the operator can reach them on 2379, 2380 and 2381.
type NetworkPolicySpec struct {
	// clients lists the sources allowed to connect to port 2379 and etcd.httpPort. If empty, only the operator can.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Clients []networkingv1.NetworkPolicyPeer `json:"clients,omitempty"`

	// monitoring lists the sources allowed to read metrics and health on port 2381, which requires no certificate. If
	// empty, only the operator and the node's kubelet can.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Monitoring []networkingv1.NetworkPolicyPeer `json:"monitoring,omitempty"`
}
