// Package metadata defines the names, URLs, labels, annotations and owners that all objects of a cluster share.
package metadata

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Ports of a member. The first two are etcd's standard ports. The third serves /metrics, /livez and /readyz over plain
// HTTP and, unlike the client port, is up before the member has quorum (etcd server/embed/etcd.go, serveMetrics).
const (
	ClientPort  = 2379
	PeerPort    = 2380
	MetricsPort = 2381
)

// Names of the ports, in the container and in the Services.
const (
	ClientPortName  = "client"
	PeerPortName    = "peer"
	MetricsPortName = "metrics"
)

// OperatorLease is the Lease that the active operator holds. It shows that the operator is running.
const OperatorLease = "quorate.quorate.dev"

// MemberName returns the name of a slot's member, which is also its Pod name, hostname and Service name.
func MemberName(cluster string, slot int) string {
	return cluster + "-" + strconv.Itoa(slot)
}

// ParseSlot is the inverse of MemberName. It returns false for any name that is not a member name of this cluster.
func ParseSlot(cluster, memberName string) (int, bool) {
	digits, found := strings.CutPrefix(memberName, cluster+"-")
	if !found {
		return 0, false
	}
	slot, err := strconv.Atoi(digits)
	if err != nil || slot < 0 || strconv.Itoa(slot) != digits {
		return 0, false
	}
	return slot, true
}

// VolumeName returns the name of an incarnation's PVC. It includes the member ID, so that a new member can never reuse
// its predecessor's volume.
func VolumeName(cluster string, slot int, memberID uint64) string {
	return fmt.Sprintf("%s-%016x", MemberName(cluster, slot), memberID)
}

// IsVolumeOf reports whether the PVC name belongs to the member, in any slot.
func IsVolumeOf(cluster string, memberID uint64, name string) bool {
	member, found := strings.CutSuffix(name, fmt.Sprintf("-%016x", memberID))
	_, isSlot := ParseSlot(cluster, member)
	return found && isSlot
}

// ParseVolumeName returns the member ID in the name of a PVC, and whether the cluster could have given that name.
func ParseVolumeName(cluster, name string) (uint64, bool) {
	id, err := ParseID(name[strings.LastIndex(name, "-")+1:])
	return id, err == nil && IsVolumeOf(cluster, id, name)
}

// LatchName is the name of the ConfigMap that records the bootstrap.
func LatchName(cluster string) string { return cluster + "-latch" }

// PeerServiceName is the name of the headless Service, and so the subdomain of the member Pods.
func PeerServiceName(cluster string) string { return cluster + "-peers" }

// ClientServiceName is the name of the Service through which clients reach all ready voters.
func ClientServiceName(cluster string) string { return cluster + "-client" }

// MemberServiceName is the name of the Service of one member. It cannot be a name in a second headless Service:
// Kubernetes publishes a Pod's host name only in the Service that its spec.subdomain names
// (k8s.io/endpointslice/util, ShouldSetHostname).
func MemberServiceName(cluster string, slot int) string { return MemberName(cluster, slot) }

// PeerAddressName is the name of the Service whose address is published under a slot's PeerHost.
func PeerAddressName(cluster string, slot int) string { return MemberName(cluster, slot) + "-peer" }

// PDBName is the name of the PodDisruptionBudget.
func PDBName(cluster string) string { return cluster }

// PeerHost is the DNS name by which peers reach a member. It omits the cluster domain, which the resolver's search path
// adds, so the name is valid in every Kubernetes cluster.
func PeerHost(namespace, cluster string, slot int) string {
	return MemberName(cluster, slot) + "." + PeerServiceName(cluster) + "." + namespace + ".svc"
}

// WantsTLS reports whether the spec asks for TLS, which it does in every mode except Disabled.
func WantsTLS(c *v1alpha1.EtcdCluster) bool { return TLSMode(c) != v1alpha1.TLSDisabled }

// AcceptsPlainClients reports whether the members of a cluster with TLS also accept http on their client port.
func AcceptsPlainClients(c *v1alpha1.EtcdCluster) bool {
	return WantsTLS(c) && ptr.Deref(TLSSpec(c).PlainClients, false)
}

// TLSMode is the mode that the spec asks for, or its default.
func TLSMode(c *v1alpha1.EtcdCluster) v1alpha1.TLSMode {
	if c.Spec.TLS == nil {
		return v1alpha1.TLSManaged
	}
	return ptr.Deref(c.Spec.TLS.Mode, v1alpha1.TLSManaged)
}

// PublishesTLS reports whether clients should use https now. While a cluster changes from plain text to TLS, its
// endpoints stay http until every member accepts https.
func PublishesTLS(c *v1alpha1.EtcdCluster) bool {
	return WantsTLS(c) && !slices.ContainsFunc(c.Status.Endpoints, PlainURL)
}

// PeerURL is the URL at which the peers reach a member once the cluster matches its spec. It is part of the member's
// identity: etcd derives the ID of a bootstrapped member from it.
func PeerURL(c *v1alpha1.EtcdCluster, slot int) string { return PeerURLWith(c, slot, WantsTLS(c)) }

// PeerURLWith is PeerURL with or without TLS, regardless of the spec.
func PeerURLWith(c *v1alpha1.EtcdCluster, slot int, tls bool) string {
	return FormatPeerURL(SchemeWith(tls), c.Namespace, c.Name, slot)
}

// ParsePeerURL is the inverse of PeerURL. It also accepts http in a cluster with TLS, which may have begun without it.
// It returns false for any URL that is not a peer URL of this cluster.
func ParsePeerURL(c *v1alpha1.EtcdCluster, url string) (int, bool) {
	_, address, _ := strings.Cut(url, "://")
	host, _, _ := strings.Cut(address, ".")
	slot, ok := ParseSlot(c.Name, host)
	if !ok || (url != PeerURL(c, slot) && url != PeerURLWith(c, slot, false)) {
		return 0, false
	}
	return slot, true
}

// ClientURL is the URL at which clients reach one member; it stays the same when the member is replaced.
func ClientURL(c *v1alpha1.EtcdCluster, slot int) string { return ClientURLWith(c, slot, WantsTLS(c)) }

// ClientURLWith is ClientURL with or without TLS, regardless of the spec.
func ClientURLWith(c *v1alpha1.EtcdCluster, slot int, tls bool) string {
	return fmt.Sprintf("%s%s.%s.svc:%d", SchemeWith(tls), MemberServiceName(c.Name, slot), c.Namespace, ClientPort)
}

// ClientServiceURL returns the URL of the client Service, which routes to any voter.
func ClientServiceURL(c *v1alpha1.EtcdCluster) string { return ClientServiceURLWith(c, WantsTLS(c)) }

// ClientServiceURLWith is ClientServiceURL with or without TLS, regardless of the spec.
func ClientServiceURLWith(c *v1alpha1.EtcdCluster, tls bool) string {
	return fmt.Sprintf("%s%s.%s.svc:%d", SchemeWith(tls), ClientServiceName(c.Name), c.Namespace, ClientPort)
}

// AnyMember stands for a member's name in a URL.
const AnyMember = "{member}"

// Schemes of URLs.
const (
	PlainScheme = "http://"
	TLSScheme   = "https://"
)

// Scheme is the URL scheme that the spec asks for.
func Scheme(c *v1alpha1.EtcdCluster) string { return SchemeWith(WantsTLS(c)) }

// SchemeWith is the URL scheme with or without TLS.
func SchemeWith(tls bool) string {
	if tls {
		return TLSScheme
	}
	return PlainScheme
}

// PlainURL reports whether the URL uses http.
func PlainURL(url string) bool { return strings.HasPrefix(url, PlainScheme) }

// SecureURL reports whether the URL uses https. An unknown URL is neither plain nor secure.
func SecureURL(url string) bool { return strings.HasPrefix(url, TLSScheme) }

// HasTLSScheme reports whether a recorded peer URL, or a list that begins with a member's name, uses TLS.
func HasTLSScheme(recorded string) bool {
	_, url, listed := strings.Cut(recorded, "=")
	if !listed {
		url = recorded
	}
	return strings.HasPrefix(url, TLSScheme)
}

// FormatPeerURL is PeerURL for callers that have no EtcdCluster.
func FormatPeerURL(scheme, namespace, cluster string, slot int) string {
	return fmt.Sprintf("%s%s:%d", scheme, PeerHost(namespace, cluster, slot), PeerPort)
}

// IsPeerURL reports whether a recorded URL is the slot's, in either scheme: the records outlive the spec.
func IsPeerURL(url, namespace, cluster string, slot int) bool {
	return url == FormatPeerURL(PlainScheme, namespace, cluster, slot) ||
		url == FormatPeerURL(TLSScheme, namespace, cluster, slot)
}

// CopiedFrom returns the namespace in which a recorded URL is the slot's, unless that is the given one. It is empty for
// a URL that is the slot's in no namespace.
func CopiedFrom(url, namespace, cluster string, slot int) string {
	if labels := strings.Split(url, "."); len(labels) == 4 && labels[2] != namespace &&
		IsPeerURL(url, labels[2], cluster, slot) {
		return labels[2]
	}
	return ""
}

// FormatID renders a member or cluster ID as etcd prints it (client/pkg/types/id.go).
func FormatID(id uint64) string { return strconv.FormatUint(id, 16) }

// ParseID is the inverse of FormatID.
func ParseID(s string) (uint64, error) {
	id, err := strconv.ParseUint(s, 16, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not an etcd ID of up to 16 hexadecimal digits", s)
	}
	return id, nil
}

// TLSSpec returns spec.tls, or its zero value.
func TLSSpec(c *v1alpha1.EtcdCluster) v1alpha1.TLSSpec {
	return ptr.Deref(c.Spec.TLS, v1alpha1.TLSSpec{})
}
