package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// HelperPods configures every Pod of a cluster that is not a member. Changing it restarts no member.
type HelperPods struct {
	// resources sets the requests and limits of every container. By default, a Pod that restores or recovers data gets
	// the members' resources, and the others get the members' limits with small requests.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// serviceAccountName is the ServiceAccount of the Pods. Its token is not mounted. Defaults to the members'. The
	// serviceAccountName of an EtcdArchive or of spec.restore takes precedence.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a ServiceAccount in this namespace: lower-case letters, digits, '-' and '.'"
	ServiceAccountName *string `json:"serviceAccountName,omitempty"`

	// env adds environment variables to every container. Set HTTPS_PROXY to reach object storage through a proxy.
	// Connections to etcd never use it.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.all(e, !e.name.startsWith('ETCD_'))",message="etcd reads ETCD_* variables as flags: set the flag in spec.etcd.extraArgs instead"
	Env []corev1.EnvVar `json:"env,omitempty"`
}
