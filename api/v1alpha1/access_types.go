package v1alpha1

// Authentication says whether etcd checks the rights of its users.
// +kubebuilder:validation:Enum=Enabled;Disabled
type Authentication string

const (
	// AuthenticationEnabled gives each client the rights of its user.
	AuthenticationEnabled Authentication = "Enabled"
	// AuthenticationDisabled gives all rights to every client with a certificate.
	AuthenticationDisabled Authentication = "Disabled"
)

// ClientSecretRights are the rights of the certificate in the Secret NAME-client-tls.
// +kubebuilder:validation:Enum=AllRights;NoRights
type ClientSecretRights string

const (
	// ClientSecretAllRights is etcd's role root.
	ClientSecretAllRights ClientSecretRights = "AllRights"
	// ClientSecretNoRights opens no key.
	ClientSecretNoRights ClientSecretRights = "NoRights"
)

// KeyPrefix is how keys begin. It ends with a slash.
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=256
// +kubebuilder:validation:XValidation:rule="self.endsWith('/')",message="a prefix must end with '/': /shop would also open /shopping"
type KeyPrefix string

// AccessSpec says which namespaces get access with an EtcdUser. Nobody gets more by creating one.
//
// +kubebuilder:validation:XValidation:rule="!has(self.clientSecret) || self.clientSecret == 'AllRights' || (has(self.authentication) && self.authentication == 'Enabled')",fieldPath=".clientSecret",message="without authentication every certificate has all rights: set authentication: Enabled, or remove clientSecret"
type AccessSpec struct {
	// authentication is Enabled or Disabled (the default). Rights on prefixes and passwords need Enabled. The operator
	// switches it off again only when no certificate of a user with fewer rights is accepted any more. Disabled leaves an
	// authentication alone that you switched on with etcdctl.
	// +optional
	Authentication *Authentication `json:"authentication,omitempty"`

	// clientSecret is what the Secret NAME-client-tls may do with authentication: AllRights (the default) or NoRights.
	// +optional
	ClientSecret *ClientSecretRights `json:"clientSecret,omitempty"`

	// gatewayClientsHavePasswords confirms that every client of the JSON gateway has a password, and a certificate without
	// a common name. With authentication etcd refuses all others, so a running cluster with the gateway waits for this.
	// +optional
	GatewayClientsHavePasswords *bool `json:"gatewayClientsHavePasswords,omitempty"`

	// users lists the namespaces whose EtcdUsers get access. The cluster's own namespace is no exception.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Users []UserAccess `json:"users,omitempty"`
}

// UserAccess is what the EtcdUsers of some namespaces may have.
//
// +kubebuilder:validation:XValidation:rule="has(self.allRights) != has(self.prefixes)",message="set exactly one of prefixes and allRights"
type UserAccess struct {
	// namespaces by name.
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespaces []string `json:"namespaces,omitempty"`

	// prefixes on which these users may have rights, and on all prefixes below them.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Prefixes []KeyPrefix `json:"prefixes,omitempty"`

	// allRights lets these users read and write all keys, and call every API of etcd.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self",message="allRights must be true: to give a namespace no access, leave it out"
	AllRights *bool `json:"allRights,omitempty"`
}
