package certs

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestCertManagerObjects(t *testing.T) {
	c := spectest.Cluster(spectest.TLSMode(v1alpha1.TLSCertManager))
	for _, name := range []state.CertificateName{state.PeerCertificate, state.OperatorCertificate} {
		spectest.Golden(t, "cert-manager-"+string(name), CertManagerCertificate(c, name, CertificateRequest(c, name, nil, 0)).Object)
	}
}

func TestCertManagerCertificate_Fields(t *testing.T) {
	c := spectest.Cluster(spectest.TLSMode(v1alpha1.TLSCertManager), spectest.TLS(func(s *v1alpha1.TLSSpec) {
		s.CertManager.ClientIssuer = v1alpha1.IssuerReference{
			Name: "vault", Kind: new("ClusterIssuer"), Group: new("issuers.example.com"),
		}
		s.CertificateLifetime = &metav1.Duration{Duration: 90 * time.Minute}
		s.ExtraSANs = []string{"etcd.example.com", "192.0.2.1"}
	}))
	ask := func(name state.CertificateName) *unstructured.Unstructured {
		return CertManagerCertificate(c, name, CertificateRequest(c, name, []string{"198.51.100.1"}, 0))
	}
	field := func(u *unstructured.Unstructured, path ...string) any {
		value, found, err := unstructured.NestedFieldCopy(u.Object, append([]string{"spec"}, path...)...)
		if err != nil || !found {
			return nil
		}
		return value
	}
	for name, tc := range map[string]struct{ got, want any }{
		"peers come from their own issuer, by default an Issuer of cert-manager": {
			field(ask(state.PeerCertificate), "issuerRef"),
			map[string]any{"name": "peers", "kind": "Issuer", "group": "cert-manager.io"},
		},
		"the members' certificate for clients comes from the clients' issuer": {
			field(ask(state.ServerCertificate), "issuerRef"),
			map[string]any{"name": "vault", "kind": "ClusterIssuer", "group": "issuers.example.com"},
		},
		"the operator's comes from the clients' issuer": {
			field(ask(state.OperatorCertificate), "issuerRef", "name"), "vault",
		},
		"it lives as long as the spec says":          {field(ask(state.PeerCertificate), "duration"), "1h30m0s"},
		"it is renewed after two thirds of its life": {field(ask(state.PeerCertificate), "renewBefore"), "30m0s"},
		"members accept peers of one common name":    {field(ask(state.PeerCertificate), "commonName"), PeerCommonName(c)},
		"a peer is server and client": {
			field(ask(state.PeerCertificate), "usages"), []any{"digital signature", "server auth", "client auth"},
		},
		"a client is no server": {
			field(ask(state.ClientCertificate), "usages"), []any{"digital signature", "client auth"},
		},
		"a client has no names":     {field(ask(state.ClientCertificate), "dnsNames"), nil},
		"a client has no addresses": {field(ask(state.ClientCertificate), "ipAddresses"), nil},
		"addresses are asked for as addresses": {
			field(ask(state.ServerCertificate), "ipAddresses"), []any{"127.0.0.1", "192.0.2.1", "198.51.100.1", "::1"},
		},
		"the Secret is found by its label, so that changes of it are noticed": {
			field(ask(state.ServerCertificate), "secretTemplate", "labels", metadata.LabelCluster), "demo",
		},
		"the Secret is a source, not what members use": {
			field(ask(state.ServerCertificate), "secretName"), "demo-server-issued",
		},
		"each renewal has a new key": {field(ask(state.ServerCertificate), "privateKey", "rotationPolicy"), "Always"},
	} {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestIssuedLifetime(t *testing.T) {
	const year = 365 * 24 * time.Hour
	at := time.Unix(1_800_000_000, 0)
	for name, tc := range map[string]struct {
		before string        // what was asked for last
		age    time.Duration // of the certificate
		left   time.Duration // of the CA that expires first
		want   time.Duration
	}{
		"a year by default, while its CAs live longer":                                   {"8760h", 0, year, year},
		"it does not outlive a CA":                                                       {"8760h", 0, 90 * 24 * time.Hour, year / 8},
		"it gets shorter as the CA nears its expiry":                                     {"1095h", 0, 30 * 24 * time.Hour, year / 16},
		"at least an hour, which is cert-manager's minimum":                              {"8760h", 0, 0, 64 * time.Minute},
		"at least an hour even if the CA has expired":                                    {"8760h", 0, -year, 64 * time.Minute},
		"longer again under the next CA, once half of it is over":                        {"100h", 50 * time.Hour, year, year},
		"not longer before that, or two alternating CAs would cause a reissue each time": {"100h", 49 * time.Hour, year, 100 * time.Hour},
		"the spec's lifetime if the requested one was changed to nonsense":               {"soon", 0, year, year},
	} {
		cert := state.Certificate{
			Wanted:   pki.Request{Lifetime: year},
			External: &state.ExternalCertificate{NotBefore: at.Add(-tc.age), IssuersEnd: at.Add(tc.left)},
		}
		asked := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"duration": tc.before}}}
		if got := IssuedLifetime(cert, asked, at); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
