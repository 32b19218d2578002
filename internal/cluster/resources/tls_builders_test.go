package resources

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// now is the time of the tests.
var now = time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC)

// tlsMode sets the mode, with all that it requires.
func tlsMode(mode v1alpha1.TLSMode) func(*v1alpha1.EtcdCluster) {
	return tlsGiven(func(s *v1alpha1.TLSSpec) {
		s.Mode = &mode
		switch mode {
		case v1alpha1.TLSCertManager:
			s.CertManager = &v1alpha1.CertManagerTLS{
				PeerIssuer:   v1alpha1.IssuerReference{Name: "peers"},
				ClientIssuer: v1alpha1.IssuerReference{Name: "clients"},
			}
		case v1alpha1.TLSSecrets:
			s.Secrets = &v1alpha1.SecretsTLS{Peer: "my-peer", Server: "my-server", Client: "my-client"}
		case v1alpha1.TLSManaged, v1alpha1.TLSDisabled:
		}
	})
}

// tlsGiven changes spec.tls.
func tlsGiven(change func(*v1alpha1.TLSSpec)) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) {
		if c.Spec.TLS == nil {
			c.Spec.TLS = &v1alpha1.TLSSpec{}
		}
		change(c.Spec.TLS)
	}
}
