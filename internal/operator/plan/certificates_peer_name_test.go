package plan_test

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Members that demand the common name are restarted only for a certificate that would lock them out permanently.
func TestCertificates_PeerName_Demanded(t *testing.T) {
	accepting := func(slots ...int) func(*state.Cluster) {
		return func(c *state.Cluster) {
			for i := range c.Members {
				if m := &c.Members[i]; slices.Contains(slots, m.Slot) {
					m.Pod.Args = slices.DeleteFunc(m.Pod.Args, func(string) bool { return certs.DemandedBy(*m.Pod) != "" })
				}
			}
		}
	}
	named := func(name string) func(*state.Cluster) {
		return func(c *state.Cluster) {
			cert := c.TLS.Certificates[state.PeerCertificate]
			cert.CommonName = name
			c.TLS.Certificates[state.PeerCertificate] = cert
		}
	}
	foreign := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-3", Problem: "damaged"}}
	}
	unseen := func(m *state.Member) { m.Certificates = state.ServedCertificates{} }
	next := statetest.Fresh().CA("next")
	rotating := func() *statetest.Builder {
		return formed(3).BeginRotation(state.PeerSide, next).SwitchCA(state.PeerSide).PublishTrust()
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		any     bool
	}{
		"they keep demanding it":                                       {formed(3), false},
		"when none is seen":                                            {formed(3).Member(0, unseen).Member(1, unseen).Member(2, unseen), false},
		"when the certificate is lost":                                 {formed(3).LoseCertificates(state.PeerCertificate), false},
		"when the certificate and the key are lost":                    {formed(3).LoseCertificates(state.PeerCertificate).LoseKey(state.PeerSide), false},
		"when the certificate is swapped for another from the same CA": {formed(3).With(named("x")), false},
		"not if the swapped certificate cannot be replaced now":        {formed(3).LoseKey(state.PeerSide).With(named("x")), true},
		"while a CA is rotated":                                        {rotating(), false},
		"when one demands it that others do not yet":                   {formed(3).With(accepting(1, 2)), false},
		"not demanded yet, and all present it":                         {formed(3).With(accepting(0, 1, 2)), false},
		"not demanded yet, and one is not seen to present it":          {formed(3).With(accepting(0, 1, 2)).Member(1, unseen), true},
		"not demanded yet, and a Pod cannot be read":                   {formed(3).With(accepting(0, 1, 2)).With(foreign), true},
		"not demanded yet, and the certificate is lost":                {formed(3).With(accepting(0, 1, 2)).LoseCertificates(state.PeerCertificate), true},
		"not demanded yet, and another name is presented":              {formed(3).With(accepting(0, 1, 2)).With(named("x")), true},
		"not demanded before the rotation is over":                     {rotating().With(accepting(0, 1, 2)), true},
		"in mode Secrets there is none":                                {from(v1alpha1.TLSSecrets), false},
		"nor without TLS":                                              {statetest.Formed(3), false},
		"no member runs yet":                                           {statetest.Fresh().TLS(), false},
		"no member runs, and the certificate has another name":         {formed(3).NoPod(0, 1, 2).With(named("x")), true},
	} {
		if got := certs.AcceptsAnyPeerName(row.cluster.Build()); got != row.any {
			t.Errorf("%s: any name is accepted: %t, want %t", name, got, row.any)
		}
	}
}

// demanding is a member of another mode.
func demanding(m *state.Member) {
	m.Pod.Trust, m.Pod.Args = "demo-trust-former", append(m.Pod.Args, "--peer-cert-allowed-cn=etcd-peer")
}

// A peer certificate is taken unless a member demands another common name.
func TestCertificates_PeerName_ExternalCertificate(t *testing.T) {
	given := func() *statetest.Builder {
		b := from(v1alpha1.TLSSecrets)
		signer := b.Build().TLS.Peer.Signer
		return b.Renew(state.PeerCertificate, b.CA("another")).Renew(state.PeerCertificate, signer)
	}
	taken := []steps.Step{publish(state.PeerCertificate, "its source my-peer has a new certificate")}
	hidden := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-7", Problem: "damaged"}}
	}
	named := func(name string) func(*state.Cluster) {
		return func(c *state.Cluster) {
			cert := c.TLS.Certificates[state.PeerCertificate]
			cert.CommonName = name
			c.TLS.Certificates[state.PeerCertificate] = cert
		}
	}
	scenarios{
		"no member demands a name": {cluster: given(), ensures: taken},
		"no member demands a name, although a restart is due for something else": {
			cluster: given().Member(1, func(m *state.Member) { m.Pod.Trust = "demo-trust-former" }), ensures: taken,
			blocked: []string{"RotatingCA of demo-1: minAvailable 3", "RotatingCA of demo-1"},
		},
		"one demands another": {
			cluster: given().Member(1, demanding), absent: taken,
			blocked: []string{"RotatingCA of demo-1: minAvailable 3", "RotatingCA of demo-1"},
		},
		"one Pod cannot be read": {
			cluster: given().With(named("another")).With(hidden), absent: taken,
			blocked: []string{"OwnershipConflict with action: demo-7"},
		},
		"one Pod cannot be read, but the name is unchanged": {
			cluster: given().With(hidden), ensures: taken, blocked: []string{"OwnershipConflict with action: demo-7"},
		},
	}.run(t)
}

// If the published certificate is swapped for one from the same CA with another name, it is replaced without a restart.
func TestCertificates_PeerName_SwappedCertificate(t *testing.T) {
	b := formed(3).From(v1alpha1.TLSCertManager).With(func(c *state.Cluster) {
		cert := c.TLS.Certificates[state.PeerCertificate]
		cert.CommonName, cert.Fingerprint = "x", "0123456789abcdef0123456789abcdef"
		c.TLS.Certificates[state.PeerCertificate] = cert
	})
	scenarios{
		"in mode CertManager": {
			cluster: b.AnyPeerName(certs.AcceptsAnyPeerName(b.Build())),
			ensures: []steps.Step{publish(state.PeerCertificate, "its source demo-peer-issued has a new certificate")},
			absent:  []steps.Step{steps.DeletePod{}, steps.PublishTrust{}},
			pending: []string{"CertificateRenewing: demo-0, demo-1, demo-2"},
		},
	}.run(t)
}
