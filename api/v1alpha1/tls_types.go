package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TLSMode selects who issues the certificates.
// +kubebuilder:validation:Enum=Managed;CertManager;Secrets;Disabled
type TLSMode string

const (
	// TLSManaged means that the operator issues the certificates from two CAs dedicated to the cluster.
	TLSManaged TLSMode = "Managed"
	// TLSCertManager means that cert-manager issues the certificates.
	TLSCertManager TLSMode = "CertManager"
	// TLSSecrets means that you provide and renew the certificates in Secrets.
	TLSSecrets TLSMode = "Secrets"
	// TLSDisabled turns TLS off: anyone who can connect to a member can read and write all data.
	TLSDisabled TLSMode = "Disabled"
)

// TLSVersion is a version of the TLS protocol, as etcd spells it.
// +kubebuilder:validation:Enum=TLS1.2;TLS1.3
type TLSVersion string

const (
	// TLSVersion12 is TLS 1.2, the oldest version that etcd accepts.
	TLSVersion12 TLSVersion = "TLS1.2"
	// TLSVersion13 is TLS 1.3.
	TLSVersion13 TLSVersion = "TLS1.3"
)

// TLSSpec configures mutual TLS for peer and client traffic. Peers and clients use separate certificate authorities
// (CAs), so a client certificate cannot be used to join the cluster.
//
// +kubebuilder:validation:XValidation:rule="has(self.certManager) == (has(self.mode) && self.mode == 'CertManager')",message="certManager must be set if and only if mode is CertManager: set the mode, or remove certManager"
// +kubebuilder:validation:XValidation:rule="has(self.secrets) == (has(self.mode) && self.mode == 'Secrets')",message="secrets must be set if and only if mode is Secrets: set the mode, or remove secrets"
// +kubebuilder:validation:XValidation:rule="!has(self.mode) || self.mode != 'Disabled' || (!has(self.extraSANs) && !has(self.caLifetime) && !has(self.certificateLifetime) && !has(self.clientGrace) && !has(self.caRotation) && !has(self.minVersion) && !has(self.cipherSuites))",message="mode Disabled uses no certificates: remove the other fields of tls"
// +kubebuilder:validation:XValidation:rule="!has(self.mode) || self.mode != 'CertManager' || !has(self.certificateLifetime) || duration(self.certificateLifetime) >= duration('1h')",fieldPath=".certificateLifetime",message="certificateLifetime must be at least 1h in mode CertManager: cert-manager rejects shorter lifetimes"
// +kubebuilder:validation:XValidation:rule="!has(self.cipherSuites) || !has(self.minVersion) || self.minVersion != 'TLS1.3'",fieldPath=".cipherSuites",message="cipherSuites applies only to TLS 1.2, and etcd does not start with both settings: remove cipherSuites, or set minVersion to TLS1.2"
// +kubebuilder:validation:XValidation:rule="!has(self.cipherSuites) || has(self.secrets) || (has(self.certManager) && has(self.certManager.algorithm) && self.certManager.algorithm == 'RSA') || 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256' in self.cipherSuites",fieldPath=".cipherSuites",message="add TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 to cipherSuites: HTTP/2 requires it, because the members' certificates have ECDSA keys"
// +kubebuilder:validation:XValidation:rule="!has(self.cipherSuites) || !(has(self.certManager) && has(self.certManager.algorithm) && self.certManager.algorithm == 'RSA') || 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' in self.cipherSuites",fieldPath=".cipherSuites",message="add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 to cipherSuites: HTTP/2 requires it, because certManager.algorithm is RSA"
// +kubebuilder:validation:XValidation:rule="!has(self.cipherSuites) || !has(self.secrets) || ('TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256' in self.cipherSuites && 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' in self.cipherSuites)",fieldPath=".cipherSuites",message="in mode Secrets, list both TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 and TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 in cipherSuites: HTTP/2 requires the one that fits your certificate's key, and the other is never used"
type TLSSpec struct {
	// mode selects who issues the certificates. Defaults to Managed. A running cluster can be changed from Disabled to
	// any other mode, but not back. Set plainClients in the same edit to keep serving its existing clients.
	// +optional
	Mode *TLSMode `json:"mode,omitempty"`

	// plainClients makes the client port accept http in addition to https, for clients that have no certificate yet.
	// Their traffic is not encrypted, and unless etcd's authentication is on, they can read and write all data. Changing
	// it restarts the members one at a time. It has no effect in mode Disabled.
	// +optional
	PlainClients *bool `json:"plainClients,omitempty"`

	// minVersion is the oldest TLS version that members accept on their client and peer ports. Defaults to TLS1.2.
	// Changing it restarts the members one at a time.
	// +optional
	MinVersion *TLSVersion `json:"minVersion,omitempty"`

	// cipherSuites restricts the TLS 1.2 cipher suites on the client and peer ports. Defaults to those of etcd's Go
	// release. Use the IANA names of ECDHE suites with AES-GCM or ChaCha20-Poly1305, in any order. The list must include
	// TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, or TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 for RSA certificates, or both in
	// mode Secrets. TLS 1.3 stays enabled, and its suites are not configurable, so omit this field if minVersion is
	// TLS1.3. Changing it restarts the members one at a time.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +kubebuilder:validation:items:XValidation:rule="self.matches('^TLS_ECDHE_(ECDSA|RSA)_WITH_(AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)$')",message="must be TLS_ECDHE_ECDSA_WITH_ or TLS_ECDHE_RSA_WITH_ followed by AES_128_GCM_SHA256, AES_256_GCM_SHA384 or CHACHA20_POLY1305_SHA256, one name per list item: remove other suites, because gRPC cannot use them with TLS 1.2 and those of TLS 1.3 are always enabled"
	CipherSuites []string `json:"cipherSuites,omitempty"`

	// extraSANs adds DNS names and IP addresses to the server certificates, for example the address of a proxy.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.all(s, isIP(s) || s.matches('^([*][.])?[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$'))",message="extraSANs must be IP addresses or lower-case DNS names, such as 192.0.2.10 or etcd.example.com; the first label may be '*'"
	ExtraSANs []string `json:"extraSANs,omitempty"`

	// certificateLifetime is the lifetime of member and client certificates, from 2m to 876000h. Defaults to 8760h (one
	// year). They are renewed without a restart after about two thirds of it, or earlier if it is only a few hours.
	// Ignored in mode Secrets.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('2m') && duration(self) <= duration('876000h')",message="certificateLifetime must be a duration such as 8760h or 1h30m, from 2m to 876000h: Kubernetes can take 2m to deliver a renewed certificate to the members"
	CertificateLifetime *metav1.Duration `json:"certificateLifetime,omitempty"`

	// caLifetime is the lifetime of the CAs in mode Managed, from 5m to 876000h. Defaults to 87600h (ten years). They
	// are rotated after two thirds of it, as described for caRotation.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('5m') && duration(self) <= duration('876000h')",message="caLifetime must be a duration such as 87600h or 1h30m, from 5m to 876000h"
	CALifetime *metav1.Duration `json:"caLifetime,omitempty"`

	// caRotation rotates both CAs in mode Managed whenever its value changes. Use a date, for example. Members and
	// clients first trust both the old and new CAs, then get new certificates, and finally stop trusting the old CAs.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:example="2026-01-31"
	CARotation *string `json:"caRotation,omitempty"`

	// clientGrace is how long a CA rotation waits for clients to reload the client Secret. A rotation waits twice.
	// Defaults to 24h. To skip a wait, set the annotation quorate.dev/clients-loaded on the EtcdCluster to the value of
	// status.tls.clientsMustLoad.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="clientGrace must be a duration such as 24h, 1h30m or 0s"
	ClientGrace *metav1.Duration `json:"clientGrace,omitempty"`

	// certManager references the issuers for mode CertManager. Give each cluster its own issuers with self-signed CAs.
	// Members trust the issuer's ca.crt, which for an intermediate CA is the root, so every issuer under that root
	// could grant access.
	// +optional
	CertManager *CertManagerTLS `json:"certManager,omitempty"`

	// secrets references the Secrets for mode Secrets. Members accept any certificate that chains to their ca.crt. To
	// accept only certificates from an intermediate CA, put that CA in ca.crt without the root.
	// +optional
	Secrets *SecretsTLS `json:"secrets,omitempty"`
}

// CertManagerTLS references cert-manager issuers.
type CertManagerTLS struct {
	// peerIssuer issues the peer certificates and should issue nothing else. Any certificate with the cluster's common
	// name from this issuer, or from another under the same root, can be used to join the cluster.
	// +required
	PeerIssuer IssuerReference `json:"peerIssuer,omitzero"`

	// clientIssuer issues the server and client certificates. Any client certificate from this issuer, or from another
	// under the same root, grants access to the data.
	// +required
	ClientIssuer IssuerReference `json:"clientIssuer,omitzero"`

	// algorithm is the private key algorithm: ECDSA (P-256, the default) or RSA (2048 bits). Use RSA if an issuer accepts
	// nothing else, such as a Vault role with the default key_type. It is also the default for the cluster's EtcdUsers.
	// If you change it, the certificates are reissued and no member restarts.
	// +optional
	Algorithm *KeyAlgorithm `json:"algorithm,omitempty"`
}

// IssuerReference references a cert-manager issuer. It must write its CA or root CA to ca.crt, as CA and Vault issuers
// do.
type IssuerReference struct {
	// name is the name of the issuer.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of an issuer, without a namespace: lower-case letters, digits, '-' and '.'"
	Name string `json:"name,omitempty"`

	// kind is the kind of the issuer: Issuer (the default), ClusterIssuer, or a kind from another API group.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Kind *string `json:"kind,omitempty"`

	// group is the API group of the issuer. Defaults to cert-manager.io.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Group *string `json:"group,omitempty"`
}

// SecretsTLS references Secrets in the cluster's namespace, each with ca.crt, tls.crt and tls.key. Label them
// quorate.dev/cluster: NAME so that the operator detects changes immediately.
type SecretsTLS struct {
	// peer is the Secret with the peer certificate. It must allow server and client authentication and be valid for
	// *.NAME-peers.NAMESPACE.svc. Any certificate that chains to its ca.crt can be used to join the cluster.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a Secret in this namespace: lower-case letters, digits, '-' and '.'"
	Peer string `json:"peer,omitempty"`

	// server is the Secret with the server certificate. It must allow server and client authentication and be valid for
	// the names in status.endpoints, *.NAME-peers.NAMESPACE.svc, localhost and 127.0.0.1. Also include the name of one
	// more member, which joins during a replacement, such as NAME-3.NAMESPACE.svc for three replicas. We recommend adding
	// NAME-client and NAME-client.NAMESPACE.svc. Any client certificate that chains to the ca.crt grants access.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a Secret in this namespace: lower-case letters, digits, '-' and '.'"
	Server string `json:"server,omitempty"`

	// client is the Secret with the operator's client certificate, issued by the server Secret's ca.crt. While etcd
	// authentication is on, its common name must be a user with the root role.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a Secret in this namespace: lower-case letters, digits, '-' and '.'"
	Client string `json:"client,omitempty"`
}

// TLSStatus reports the state of the certificates.
type TLSStatus struct {
	// clientSecret is the Secret with ca.crt, tls.crt and tls.key for clients. If you copy it to another namespace,
	// remove its ownerReferences, or Kubernetes garbage-collects the copy.
	// +optional
	ClientSecret *string `json:"clientSecret,omitempty"`

	// certificatesExpire is the earliest expiry among the certificates in use.
	// +optional
	CertificatesExpire *metav1.Time `json:"certificatesExpire,omitempty"`

	// certificatesIssued is when the oldest certificate in use was issued. It is set only in mode Managed.
	// +optional
	CertificatesIssued *metav1.Time `json:"certificatesIssued,omitempty"`

	// clientCertificateExpires is when the certificate in the client Secret expires.
	// +optional
	ClientCertificateExpires *metav1.Time `json:"clientCertificateExpires,omitempty"`

	// previousClientCertificateExpires is when the client certificate that the last renewal replaced expires, or an
	// older one that was still valid then. A program that reads the client Secret only at startup must restart between
	// that renewal and this time.
	// +optional
	PreviousClientCertificateExpires *metav1.Time `json:"previousClientCertificateExpires,omitempty"`

	// clientsMustLoad is set while a CA rotation waits for clients to reload the client Secret. Once they all have, set
	// the annotation quorate.dev/clients-loaded on the EtcdCluster to this value to continue immediately.
	// +optional
	ClientsMustLoad *string `json:"clientsMustLoad,omitempty"`
}

// AnnotationRenewCertificates on an EtcdCluster renews the certificates issued before the time in its value, such as
// 2026-11-30T12:00:00Z, including those of its EtcdUsers. On an EtcdUser, it renews only that user's certificate. It
// does not rotate the CAs.
const AnnotationRenewCertificates = "quorate.dev/renew-certificates"

// AnnotationClientsLoaded on an EtcdCluster confirms that all clients have loaded status.tls.clientsMustLoad.
const AnnotationClientsLoaded = "quorate.dev/clients-loaded"
