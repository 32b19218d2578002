package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Deleting this definition would delete the Secrets of every application, so tools that prune what is no longer in Git
// must leave it.
//
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"

// EtcdUser gives an application access to an EtcdCluster. The operator issues a client certificate, writes it into
// Secrets of this namespace in the form that the application expects, and renews it. spec.access of the EtcdCluster has
// to permit it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=etcdusers,categories=all,singular=etcduser
// +kubebuilder:storageversion
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterName`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Expires",type=string,JSONPath=`.status.certificateExpires`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Action",type=string,JSONPath=`.status.conditions[?(@.type=="ActionRequired")].reason`
// +kubebuilder:printcolumn:name="Status",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 61 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must have lower-case letters, digits and '-' only, and at most 61 of them: with the namespace it becomes the common name of a certificate"
// +kubebuilder:validation:XValidation:rule="!(self.metadata.name in ['root', 'client', 'etcd-server'])",message="root, client and etcd-server are names of the operator's own certificates: choose another name"
type EtcdUser struct {
	metav1.TypeMeta `json:",inline"`

	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec says what to get access to, and in which form.
	// +required
	Spec EtcdUserSpec `json:"spec,omitzero"`

	// status is the user as it was last observed.
	// +optional
	Status EtcdUserStatus `json:"status,omitzero"` //nolint:kubeapilinter // a value, as in every Kubernetes kind
}

// EtcdUserList is a list of EtcdUsers.
//
// +kubebuilder:object:root=true
type EtcdUserList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []EtcdUser `json:"items"`
}

// EtcdUserSpec says what to get access to, and in which form.
//
// +kubebuilder:validation:XValidation:rule="has(self.allRights) != has(self.permissions)",message="set exactly one of permissions and allRights"
// +kubebuilder:validation:XValidation:rule="has(self.password) || !has(self.certificate) || !has(self.certificate.withCommonName) || self.certificate.withCommonName",fieldPath=".certificate.withCommonName",message="a certificate without a common name names no user: add password: {}"
// +kubebuilder:validation:XValidation:rule="has(self.password) || !has(self.secrets) || self.secrets.all(s, !has(s.data) || s.data.all(k, s.data[k] != 'Password'))",fieldPath=".secrets",message="this user has no password to write: add password: {}"
// +kubebuilder:validation:XValidation:rule="!has(self.secrets) || ['Certificate', 'PrivateKey'].all(v, self.secrets.exists(s, !has(s.data) || s.data.exists(k, s.data[k] == v)))",fieldPath=".secrets",message="every client needs a certificate and its key: write Certificate and PrivateKey into a Secret"
// +kubebuilder:validation:XValidation:rule="self.clusterName == oldSelf.clusterName && has(self.clusterNamespace) == has(oldSelf.clusterNamespace) && (!has(self.clusterNamespace) || self.clusterNamespace == oldSelf.clusterNamespace)",fieldPath=".clusterName",message="the cluster of a user cannot be changed, because it would lose its access at once: delete the EtcdUser and create it again"
type EtcdUserSpec struct {
	// clusterName is the EtcdCluster. It cannot be changed, and neither can clusterNamespace.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=45
	ClusterName string `json:"clusterName,omitempty"`

	// clusterNamespace is the namespace of the EtcdCluster. Default: the namespace of the EtcdUser.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	ClusterNamespace *string `json:"clusterNamespace,omitempty"`

	// permissions are the keys that the user can read or write. They need spec.access.authentication: Enabled in the
	// EtcdCluster.
	// +optional
	// +listType=map
	// +listMapKey=prefix
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	Permissions []Permission `json:"permissions,omitempty"`

	// allRights takes the place of permissions. It lets the user read and write all keys, and call every API of etcd.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self",message="allRights must be true: for fewer rights, set permissions in its place"
	AllRights *bool `json:"allRights,omitempty"`

	// certificate sets the lifetime of the certificate, and the kind of its key.
	// +optional
	Certificate *UserCertificate `json:"certificate,omitempty"`

	// password gives the user a generated password, in addition to the certificate. Write password: {}.
	// +optional
	Password *UserPassword `json:"password,omitempty"`

	// secrets are the Secrets to write, in the namespace of the EtcdUser. Default: one Secret NAME-etcd with ca.crt,
	// tls.crt and tls.key, and with username and password if the user has a password.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	Secrets []UserSecret `json:"secrets,omitempty"`
}

// KeyAccess is what a user can do with keys.
// +kubebuilder:validation:Enum=Read;Write;ReadWrite
type KeyAccess string

const (
	// AccessRead gets and watches keys.
	AccessRead KeyAccess = "Read"
	// AccessWrite puts and deletes keys.
	AccessWrite KeyAccess = "Write"
	// AccessReadWrite does both.
	AccessReadWrite KeyAccess = "ReadWrite"
)

// Permission is a right on all keys with a prefix.
type Permission struct {
	// prefix of the keys, for example /skydns/. It ends with a slash.
	// +required
	Prefix KeyPrefix `json:"prefix,omitempty"`

	// access is Read, Write or ReadWrite.
	// +required
	Access KeyAccess `json:"access,omitempty"`
}

// UserPassword is a password that the operator generates.
type UserPassword struct {
	// rotation is any text. Changing it gives the user a new password, and the old one stops working at once.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Rotation *string `json:"rotation,omitempty"`
}

// KeyAlgorithm is the algorithm of a private key.
// +kubebuilder:validation:Enum=ECDSA;RSA
type KeyAlgorithm string

const (
	// KeyECDSA is ECDSA with the curve P-256.
	KeyECDSA KeyAlgorithm = "ECDSA"
	// KeyRSA is RSA with 2048 bits.
	KeyRSA KeyAlgorithm = "RSA"
)

// KeyEncoding is how a private key is written in PEM.
// +kubebuilder:validation:Enum=PKCS8;Traditional
type KeyEncoding string

const (
	// KeyPKCS8 is a block PRIVATE KEY.
	KeyPKCS8 KeyEncoding = "PKCS8"
	// KeyTraditional is a block RSA PRIVATE KEY (PKCS #1) or EC PRIVATE KEY (SEC 1).
	KeyTraditional KeyEncoding = "Traditional"
)

// UserCertificate is what a client certificate is like.
type UserCertificate struct {
	// lifetime of the certificate, for example "720h". Default, and the longest possible: tls.certificateLifetime of the
	// EtcdCluster. The certificate is renewed after two thirds of it. Applications that read it only once need a longer
	// lifetime than their processes.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$') && self != '' && duration(self) >= duration('10m') && duration(self) <= duration('876000h')",message="lifetime must be a duration such as 720h or 1h30m, from 10m to 876000h"
	Lifetime *metav1.Duration `json:"lifetime,omitempty"`

	// algorithm of the key: ECDSA (the default) or RSA.
	// +optional
	Algorithm *KeyAlgorithm `json:"algorithm,omitempty"`

	// encoding of the key: PKCS8 (the default), or Traditional for programs that only read RSA PRIVATE KEY or EC PRIVATE
	// KEY.
	// +optional
	Encoding *KeyEncoding `json:"encoding,omitempty"`

	// withCommonName is true by default: the certificate names the user. Clients of the JSON gateway need false and a
	// password once authentication is on.
	// +optional
	WithCommonName *bool `json:"withCommonName,omitempty"`
}

// UserSecretType is the type of a Secret.
// +kubebuilder:validation:Enum=Opaque;"kubernetes.io/tls";"cluster.x-k8s.io/secret"
type UserSecretType string

const (
	// UserSecretOpaque has any keys.
	UserSecretOpaque UserSecretType = "Opaque"
	// UserSecretTLS has tls.crt and tls.key, and perhaps others.
	UserSecretTLS UserSecretType = "kubernetes.io/tls"
	// UserSecretClusterAPI is what Cluster API reads.
	UserSecretClusterAPI UserSecretType = "cluster.x-k8s.io/secret"
)

// UserValue is what the operator writes under a key of a Secret.
// +kubebuilder:validation:Enum=CA;Certificate;PrivateKey;UserName;Password;Endpoints;Hosts;ServiceURL
type UserValue string

const (
	// ValueCA are the CAs that have issued the members' certificates, the one that signs now first.
	ValueCA UserValue = "CA"
	// ValueCertificate is the client certificate.
	ValueCertificate UserValue = "Certificate"
	// ValuePrivateKey is the key of the client certificate.
	ValuePrivateKey UserValue = "PrivateKey"
	// ValueUserName is the name of the user in etcd.
	ValueUserName UserValue = "UserName"
	// ValuePassword is the password of the user.
	ValuePassword UserValue = "Password"
	// ValueEndpoints are the URLs of the members, separated by commas.
	ValueEndpoints UserValue = "Endpoints"
	// ValueHosts are the names of the members with the port, separated by commas.
	ValueHosts UserValue = "Hosts"
	// ValueServiceURL is the URL of the Service NAME-client, which leads to any member.
	ValueServiceURL UserValue = "ServiceURL"
)

// UserSecret is a Secret that the operator writes.
//
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type != 'kubernetes.io/tls' || !has(self.data) || ('tls.crt' in self.data && 'tls.key' in self.data)",fieldPath=".data",message="a Secret of type kubernetes.io/tls needs the keys tls.crt and tls.key"
type UserSecret struct {
	// name of the Secret. A Secret that somebody else made is never changed.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="the name must have lower-case letters, digits, '-' and '.' only"
	// +kubebuilder:validation:XValidation:rule="!self.matches('-((peer|client)-ca|(peer|server|client|operator)-(tls|issued)|root-user)$')",message="a Secret with this name could belong to an EtcdCluster: its names end in -client-tls, -client-ca and the like"
	Name string `json:"name,omitempty"`

	// type of the Secret. Default Opaque.
	// +optional
	Type *UserSecretType `json:"type,omitempty"`

	// labels of the Secret, for programs that look for some.
	// +optional
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/') && !(k in ['app.kubernetes.io/managed-by', 'app.kubernetes.io/component']))",message="labels of quorate.dev, app.kubernetes.io/managed-by and app.kubernetes.io/component belong to the operator: remove them"
	Labels map[string]string `json:"labels,omitempty"`

	// data has the keys of the Secret, and what to write under each: CA, Certificate, PrivateKey, UserName, Password,
	// Endpoints (URLs, separated by commas), Hosts (host:port, separated by commas) or ServiceURL. Default: the keys of
	// the default Secret.
	// +optional
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(k) <= 253 && k.matches('^[-._a-zA-Z0-9]+$'))",message="keys of a Secret have letters, digits, '-', '_' and '.' only, and at most 253 of them"
	Data map[string]UserValue `json:"data,omitempty"`
}

// Reasons of the condition Ready of an EtcdUser, in addition to those of other kinds.
const (
	// ReasonAccessGiven: the Secrets are written and up to date.
	ReasonAccessGiven = "AccessGiven"
	// ReasonNotPermitted: there is no such EtcdCluster, or its spec.access does not permit this user.
	ReasonNotPermitted = "NotPermitted"
	// ReasonNameTooLong: the namespace and the name do not fit into a certificate.
	ReasonNameTooLong = "NameTooLong"
	// ReasonNoCertificate: nobody can issue a certificate for this user now.
	ReasonNoCertificate = "NoCertificate"
	// ReasonAuthenticationDisabled: the user asks for rights on prefixes, and etcd would not check them.
	ReasonAuthenticationDisabled = "AuthenticationDisabled"
	// ReasonUserExists: etcd has a user of this name that the operator has not made.
	ReasonUserExists = "UserExists"
)

// EtcdUserStatus is the user as it was last observed.
type EtcdUserStatus struct {
	// conditions are Ready and ActionRequired.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +patchStrategy=merge
	// +patchMergeKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty" patchStrategy:"merge" patchMergeKey:"type" protobuf:"bytes,1,rep,name=conditions"` //nolint:lll // tags as the API linter wants them

	// observedGeneration is the generation of the spec that the status is about.
	// +optional
	ObservedGeneration *int64 `json:"observedGeneration,omitempty"`

	// waits are the things that are wrong, first those that a person has to end. ActionRequired sums them up.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Waits []Wait `json:"waits,omitempty"`

	// userName is the name of the user in etcd, and the common name of the certificate: NAMESPACE.NAME.
	// +optional
	UserName *string `json:"userName,omitempty"`

	// certificateExpires is when the certificate in the Secrets expires.
	// +optional
	CertificateExpires *metav1.Time `json:"certificateExpires,omitempty"`

	// issuer is what the Secrets hold, in the form of status.tls.clientsMustLoad of the EtcdCluster: by it a rotation of
	// the CA knows that they are up to date.
	// +optional
	Issuer *UserIssuer `json:"issuer,omitempty"`
}

// UserIssuer names the CAs that a user's Secrets hold.
type UserIssuer struct {
	// id of the CAs, and of the one that has issued the certificate.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id,omitempty"`

	// since is when all Secrets held them.
	// +required
	Since *metav1.Time `json:"since,omitempty"`
}
