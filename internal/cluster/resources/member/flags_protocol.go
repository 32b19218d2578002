package member

import (
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// protocolFlags restrict TLS on both ports, and in etcd's own clients: those for peers and for the JSON gateway.
//
// Never set --tls-max-version. Without it, peers and Quorate's programs always agree on TLS 1.3, whose cipher suites Go
// does not let anyone restrict. That is why members with different settings can form a quorum during a rolling restart.
//
// The API rejects what makes etcd exit: an unknown suite, suites together with TLS 1.3 (server/embed/config.go,
// Validate), and a list without AES_128_GCM_SHA256 (golang.org/x/net/http2, ConfigureServer).
func protocolFlags() []memberFlag {
	return []memberFlag{
		{always("tls-min-version"), func(r rendering) string { return string(minTLSVersion(r.cluster)) }},
		{always("cipher-suites"), func(r rendering) string { return strings.Join(cipherSuites(r.cluster), ",") }},
	}
}

// minTLSVersion is empty for etcd's own default, so that spelling it out changes no Pod.
func minTLSVersion(c *v1alpha1.EtcdCluster) v1alpha1.TLSVersion {
	if version := ptr.Deref(metadata.TLSSpec(c).MinVersion, ""); version != v1alpha1.TLSVersion12 {
		return version
	}
	return ""
}

// cipherSuites are sorted, because Go ignores their order and reordering them must not restart members.
func cipherSuites(c *v1alpha1.EtcdCluster) []string {
	return slices.Sorted(slices.Values(metadata.TLSSpec(c).CipherSuites))
}
