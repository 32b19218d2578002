package spectest

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Now is the time of the tests.
var Now = time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC)

// TLSMode sets the mode, with all that it requires.
func TLSMode(mode v1alpha1.TLSMode) func(*v1alpha1.EtcdCluster) {
	return TLS(func(s *v1alpha1.TLSSpec) {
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

// TLS changes spec.tls.
func TLS(change func(*v1alpha1.TLSSpec)) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) {
		if c.Spec.TLS == nil {
			c.Spec.TLS = &v1alpha1.TLSSpec{}
		}
		change(c.Spec.TLS)
	}
}
