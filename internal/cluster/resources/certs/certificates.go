// Package certs builds and reads the Secrets and ConfigMaps that hold CAs, certificates and trust bundles.
package certs

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Default certificate lifetimes.
const (
	defaultCertificateLifetime = 365 * 24 * time.Hour
	defaultCALifetime          = 10 * 365 * 24 * time.Hour
	defaultClientGrace         = 24 * time.Hour
)

// serverSlots are the slots whose names every server certificate covers: seven members, and one more while a member is
// being relocated.
const serverSlots = 8

// Common names. With certificate authentication, etcd uses a client's common name as its user name.
const (
	operatorUser = permissions.Root
	clientUser   = permissions.Client
	serverName   = "etcd-server"
)

// CertificateLifetime returns the lifetime of member and client certificates.
func CertificateLifetime(c *v1alpha1.EtcdCluster) time.Duration {
	return lifetime(metadata.TLSSpec(c).CertificateLifetime, defaultCertificateLifetime)
}

// CALifetime returns the lifetime of the CAs.
func CALifetime(c *v1alpha1.EtcdCluster) time.Duration {
	return lifetime(metadata.TLSSpec(c).CALifetime, defaultCALifetime)
}

// ClientGrace returns how long clients have to load what a rotation has published.
func ClientGrace(c *v1alpha1.EtcdCluster) time.Duration {
	return lifetime(metadata.TLSSpec(c).ClientGrace, defaultClientGrace)
}

// CARotation returns the value that triggers a CA rotation when it changes, or "" if it is not set.
func CARotation(c *v1alpha1.EtcdCluster) string { return ptr.Deref(metadata.TLSSpec(c).CARotation, "") }

func lifetime(d *metav1.Duration, byDefault time.Duration) time.Duration {
	if d == nil {
		return byDefault
	}
	return d.Duration
}

// CertificateRequest describes the desired certificate or, in mode Secrets, what the provided one must cover. Addresses
// are those of the client Service's load balancer. The highest slot covers members numbered beyond the usual range.
func CertificateRequest(
	c *v1alpha1.EtcdCluster, name state.CertificateName, addresses []string, highestSlot int,
) pki.Request {
	r := pki.Request{Lifetime: CertificateLifetime(c)}
	switch name {
	case state.PeerCertificate:
		r.CommonName, r.Server, r.Client = DemandedCommonName(c), true, true
		r.DNSNames = []string{"*." + metadata.PeerServiceName(c.Name) + "." + c.Namespace + ".svc"}
	case state.ServerCertificate:
		// A client as well: etcdctl in the member's Pod uses it.
		r.CommonName, r.Server, r.Client = serverName, true, true
		r.DNSNames, r.IPs = serverHosts(c, highestSlot), []string{"127.0.0.1", "::1"}
		if metadata.TLSMode(c) == v1alpha1.TLSSecrets {
			r.DNSNames, r.IPs, addresses = neededHosts(c, highestSlot), []string{"127.0.0.1"}, nil
		}
		for _, san := range slices.Concat(metadata.TLSSpec(c).ExtraSANs, addresses) {
			if ip := net.ParseIP(san); ip != nil {
				r.IPs = append(r.IPs, ip.String())
			} else {
				r.DNSNames = append(r.DNSNames, san)
			}
		}
	case state.ClientCertificate:
		r.CommonName, r.Client = clientUser, true
	case state.OperatorCertificate:
		r.CommonName, r.Client = operatorUser, true
	}
	slices.Sort(r.DNSNames)
	slices.Sort(r.IPs)
	r.DNSNames, r.IPs = slices.Compact(r.DNSNames), slices.Compact(r.IPs)
	return r
}

// serverHosts are the names by which clients and the members themselves reach a member. Nearly every Kubernetes cluster
// uses the domain cluster.local; extraSANs cover the others.
func serverHosts(c *v1alpha1.EtcdCluster, highestSlot int) []string {
	hosts := []string{"localhost", "*." + metadata.PeerServiceName(c.Name) + "." + c.Namespace + ".svc"}
	services := slices.Concat(Aliases(c), PodNames(c), []string{metadata.ClientServiceName(c.Name)})
	for slot := range max(serverSlots, highestSlot+1) {
		services = append(services, metadata.MemberServiceName(c.Name, slot))
	}
	for _, service := range services {
		host := service + "." + c.Namespace
		hosts = append(hosts, service, host, host+".svc", host+".svc.cluster.local")
	}
	return hosts
}

// neededHosts are the names that the cluster or status.endpoints needs in order to work. Any others are up to the
// provider of the certificate.
func neededHosts(c *v1alpha1.EtcdCluster, highestSlot int) []string {
	hosts := []string{"localhost", "*." + metadata.PeerServiceName(c.Name) + "." + c.Namespace + ".svc"}
	for slot := range max(state.ReplicasOf(c), highestSlot+1) {
		hosts = append(hosts, metadata.MemberServiceName(c.Name, slot)+"."+c.Namespace+".svc")
	}
	return hosts
}

// PeerCommonName returns the common name that members require of each other (--peer-cert-allowed-cn). It depends only
// on the EtcdCluster's name and namespace, so that a recreated EtcdCluster can adopt the existing members.
func PeerCommonName(c *v1alpha1.EtcdCluster) string {
	return "etcd-peer-" + metadata.ShortHash(c.Namespace+"/"+c.Name)
}

// CAName is the name of the Secret with the CAs of a side.
func CAName(cluster string, side state.Side) string {
	return cluster + "-" + string(side) + "-ca"
}

// CertificateSecretName is the name of the Secret of a certificate.
func CertificateSecretName(cluster string, name state.CertificateName) string {
	return cluster + "-" + string(name) + "-tls"
}

// ClientSecretName is the name of the Secret for the users of the cluster.
func ClientSecretName(cluster string) string {
	return CertificateSecretName(cluster, state.ClientCertificate)
}

// SourceSecretName returns the name of the Secret that provides a certificate the operator does not issue.
func SourceSecretName(c *v1alpha1.EtcdCluster, name state.CertificateName) string {
	s := metadata.TLSSpec(c).Secrets
	switch {
	case metadata.TLSMode(c) == v1alpha1.TLSCertManager:
		return c.Name + "-" + string(name) + "-issued"
	case s == nil:
		return ""
	case name == state.PeerCertificate:
		return s.Peer
	case name == state.ServerCertificate:
		return s.Server
	default:
		return s.Client
	}
}

// TrustName is the name of the ConfigMap with this content; see Trust. It is empty while one of the CAs is missing.
func TrustName(cluster string, peer, client pki.Bundle, commonName string) string {
	if peer.Empty() || client.Empty() {
		return ""
	}
	return TrustNameOfHashes(cluster, peer.Hash(), client.Hash(), commonName)
}

// TrustNameOfHashes is TrustName for bundles of which only the hashes are known.
func TrustNameOfHashes(cluster, peer, client, commonName string) string {
	return cluster + "-trust-" + metadata.ShortHash(strings.Join([]string{peer, client, commonName}, "/"))
}

// LoadBalancerAddresses are the addresses at which a load balancer offers the client Service.
func LoadBalancerAddresses(svc *corev1.Service) []string {
	var addresses []string
	for _, in := range svc.Status.LoadBalancer.Ingress {
		for _, a := range []string{in.IP, strings.ToLower(in.Hostname)} {
			if a != "" {
				addresses = append(addresses, a)
			}
		}
	}
	return addresses
}

// ClientsLoad identifies the content of the client Secret, so that users can acknowledge that clients have loaded it.
func ClientsLoad(bundle, issuer string) string {
	return metadata.ShortHash(fmt.Sprintf("%s/%s", bundle, issuer))
}

// Aliases returns the names in spec.clientService.aliases, without those that ValidateBeside rejects.
func Aliases(c *v1alpha1.EtcdCluster) []string {
	if c.Spec.ClientService == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.Spec.ClientService.Aliases), func(name string) bool {
		return IsReservedService(c.Name, name)
	})
}

// IsReservedService reports whether the cluster needs the Service name for another purpose, now or after scaling.
func IsReservedService(cluster, name string) bool {
	_, member := metadata.ParseSlot(cluster, name)
	return member || name == metadata.ClientServiceName(cluster) || name == metadata.PeerServiceName(cluster)
}
