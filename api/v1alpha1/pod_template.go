package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// PodTemplate holds the configurable fields of the member Pods. The operator manages all others.
type PodTemplate struct {
	// metadata adds labels and annotations to the member Pods.
	// +optional
	Metadata *PodMetadata `json:"metadata,omitempty"`

	// spec holds the supported Pod fields.
	// +optional
	Spec *PodSpec `json:"spec,omitempty"`
}

// PodMetadata is added to the member Pods. Keys under quorate.dev and app.kubernetes.io are reserved.
type PodMetadata struct {
	// labels are labels to add.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/') && !k.startsWith('app.kubernetes.io/'))",message="labels of quorate.dev and app.kubernetes.io are reserved for the operator: remove them"
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are annotations to add.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))",message="annotations of quorate.dev are reserved for the operator: remove them"
	Annotations map[string]string `json:"annotations,omitempty"`
}

// PodSpec holds the supported fields of the member Pods. Each has the same meaning as in a Pod.
type PodSpec struct {
	// resources sets the requests and limits of the etcd container. Unless you set them, it requests 100m CPU and has
	// no limits. Its memory request starts at 100Mi, and the operator raises it with the data.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// serviceAccountName is the ServiceAccount of the Pods. Its token is not mounted. Defaults to the namespace's
	// default ServiceAccount.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a ServiceAccount in this namespace: lower-case letters, digits, '-' and '.'"
	ServiceAccountName *string `json:"serviceAccountName,omitempty"`

	// env adds environment variables to the etcd container, such as GOMEMLIMIT. For etcd's own settings, use
	// spec.etcd. Members never use a proxy.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.all(e, !e.name.startsWith('ETCD_'))",message="etcd reads ETCD_* variables as flags: set the flag in spec.etcd.extraArgs instead"
	// +kubebuilder:validation:XValidation:rule="self.all(e, !e.name.startsWith('ETCDCTL_') && !e.name.startsWith('INITIAL_CLUSTER'))",message="the operator sets the ETCDCTL_* and INITIAL_CLUSTER* variables: remove them"
	Env []corev1.EnvVar `json:"env,omitempty"`

	// affinity sets the scheduling affinity. By default members prefer different nodes and zones.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// nodeSelector restricts the Pods to matching nodes. Defaults to kubernetes.io/os: linux.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// tolerations lists the taints that the Pods tolerate.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// topologySpreadConstraints spreads the Pods across failure domains. A constraint without a labelSelector selects
	// the cluster's members.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`

	// priorityClassName is the PriorityClass of the Pods.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a PriorityClass: lower-case letters, digits, '-' and '.'"
	PriorityClassName *string `json:"priorityClassName,omitempty"`

	// schedulerName is the scheduler of the Pods.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	SchedulerName *string `json:"schedulerName,omitempty"`

	// runtimeClassName is the RuntimeClass of the Pods.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a RuntimeClass: lower-case letters, digits, '-' and '.'"
	RuntimeClassName *string `json:"runtimeClassName,omitempty"`

	// securityContext is the Pod security context. Defaults to non-root, the RuntimeDefault seccomp profile, and 65532
	// as user, group and fsGroup (on OpenShift the namespace assigns these IDs). An empty value keeps the defaults.
	// +optional
	SecurityContext *corev1.PodSecurityContext `json:"securityContext,omitempty"`

	// terminationGracePeriodSeconds is the time that etcd gets to transfer leadership and shut down, from 30 to 600.
	// Defaults to 30.
	// +optional
	// +kubebuilder:validation:Minimum=30
	// +kubebuilder:validation:Maximum=600
	TerminationGracePeriodSeconds *int64 `json:"terminationGracePeriodSeconds,omitempty"`
}

// ClientServiceSpec describes the Service NAME-client.
//
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerClass) || (has(self.type) && self.type == 'LoadBalancer')",fieldPath=".loadBalancerClass",message="loadBalancerClass is only for a Service of type LoadBalancer: set type to LoadBalancer or remove loadBalancerClass"
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerSourceRanges) || (has(self.type) && self.type == 'LoadBalancer')",fieldPath=".loadBalancerSourceRanges",message="loadBalancerSourceRanges is only for a Service of type LoadBalancer: set type to LoadBalancer or remove loadBalancerSourceRanges"
// +kubebuilder:validation:XValidation:rule="!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')",fieldPath=".nodePort",message="nodePort is only for a Service of type NodePort or LoadBalancer: set type to one of them or remove nodePort"
// +kubebuilder:validation:XValidation:rule="!has(self.externalTrafficPolicy) || (has(self.type) && self.type != 'ClusterIP')",fieldPath=".externalTrafficPolicy",message="externalTrafficPolicy is only for a Service of type NodePort or LoadBalancer: set type to one of them or remove externalTrafficPolicy"
// +kubebuilder:validation:XValidation:rule="!has(self.ipFamilies) || size(self.ipFamilies) < 2 || (has(self.ipFamilyPolicy) && self.ipFamilyPolicy != 'SingleStack')",fieldPath=".ipFamilies",message="two ipFamilies need a dual-stack Service: set ipFamilyPolicy to PreferDualStack or RequireDualStack"
// +kubebuilder:validation:XValidation:rule="!has(self.podNames) || (has(self.aliases) && self.podNames.all(p, self.aliases.exists(a, p.endsWith('.' + a))))",fieldPath=".podNames",message="the Service of each name in podNames must be listed in aliases"
type ClientServiceSpec struct {
	// type is the Service type. Defaults to ClusterIP.
	// +optional
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	Type *corev1.ServiceType `json:"type,omitempty"`

	// labels are labels to add to the Service.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/') && !k.startsWith('app.kubernetes.io/'))",message="labels of quorate.dev and app.kubernetes.io are reserved for the operator: remove them"
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are annotations to add to the Service, for example for a cloud load balancer.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))",message="annotations of quorate.dev are reserved for the operator: remove them"
	Annotations map[string]string `json:"annotations,omitempty"`

	// loadBalancerClass selects the load balancer implementation. It requires type LoadBalancer.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	LoadBalancerClass *string `json:"loadBalancerClass,omitempty"`

	// loadBalancerSourceRanges lists the CIDRs, such as 192.0.2.0/24, that may connect through the load balancer. It
	// requires type LoadBalancer. By default everyone may.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.all(s, isCIDR(s))",message="loadBalancerSourceRanges must be CIDRs such as 192.0.2.0/24, or 192.0.2.10/32 for one address"
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`

	// nodePort is the port on every node, usually from 30000 to 32767. It requires type NodePort or LoadBalancer. By
	// default Kubernetes picks one, and picks another if the cluster is recreated.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort *int32 `json:"nodePort,omitempty"`

	// externalTrafficPolicy selects whether connections from outside are forwarded between nodes (Cluster, the default).
	// With Local, members see the client's address, and only nodes that run a member accept connections. It requires type
	// NodePort or LoadBalancer.
	// +optional
	// +kubebuilder:validation:Enum=Cluster;Local
	ExternalTrafficPolicy *corev1.ServiceExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// trafficDistribution makes new connections prefer a member in the client's zone (PreferSameZone) or on its node
	// (PreferSameNode). Kubernetes 1.31 to 1.33 accept only PreferClose, the former name of PreferSameZone. If Kubernetes
	// refuses the value, the Service is applied without it. It does not apply to aliases or to the members' own Services.
	// +optional
	// +kubebuilder:validation:Enum=PreferSameZone;PreferSameNode;PreferClose
	TrafficDistribution *string `json:"trafficDistribution,omitempty"`

	// ipFamilyPolicy selects whether the Service has an address of one IP family or of both. Defaults to SingleStack.
	// +optional
	// +kubebuilder:validation:Enum=SingleStack;PreferDualStack;RequireDualStack
	IPFamilyPolicy *corev1.IPFamilyPolicy `json:"ipFamilyPolicy,omitempty"`

	// ipFamilies lists the IP families of the Service, IPv4 or IPv6, the primary one first. Kubernetes cannot change the
	// primary family of a Service: after you change it, delete the Service, and the operator recreates it.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=2
	// +kubebuilder:validation:items:Enum=IPv4;IPv6
	// +kubebuilder:validation:XValidation:rule="size(self) < 2 || self[0] != self[1]",message="ipFamilies must be [IPv4], [IPv6], [IPv4, IPv6] or [IPv6, IPv4]"
	IPFamilies []corev1.IPFamily `json:"ipFamilies,omitempty"`

	// aliases are additional Service names for the cluster in its namespace, such as the name that clients used for a
	// previous etcd. They are added to the server certificates. The operator creates a Service for each name that is
	// free, and never changes a Service that it did not create. After a takeover with spec.adopt, it leads such a Service
	// to the members with an EndpointSlice.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.all(s, s.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$'))",message="aliases must be Service names without a namespace: lower-case letters, digits and '-', starting with a letter"
	Aliases []string `json:"aliases,omitempty"`

	// podNames are the DNS names of the source's Pods, such as etcd-0.etcd-headless, which lead to the members. Their
	// Service must be in aliases, and is headless. Unless the operator created it, they need a takeover with spec.adopt.
	// They are added to the server certificates.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=3
	// +kubebuilder:validation:items:MaxLength=127
	// +kubebuilder:validation:XValidation:rule="self.all(s, s.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.][a-z][-a-z0-9]*$'))",message="podNames must be a Pod's and a Service's name without a namespace, such as etcd-0.etcd-headless"
	PodNames []string `json:"podNames,omitempty"`
}
