package observe

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// lastPublishedCertificates are the certificates that were last seen in their Secrets. If all Secrets are deleted at
// once, the CA's key is lost together with the certificates that it signed. Members keep running with their copies, but
// a member that stops could not start again. So the operator publishes the certificates that it remembers, until a new
// CA has taken over.
type lastPublishedCertificates map[state.CertificateName]pki.Pair

// rememberCertificates keeps a copy of each valid certificate in memory. If a certificate's Secret is lost, it finds
// out whether the copy is still good.
func (o *Observer) rememberCertificates(c *state.Cluster, secrets secretsByName) {
	if !c.TLS.Managed {
		return
	}
	for _, name := range state.CertificateNames() {
		cert := c.TLS.Certificates[name]
		if s := secrets.getOwned(c, cert.Secret); cert.Accepted() && s != nil {
			pair := pki.Pair{Cert: s.Data[corev1.TLSCertKey], Key: s.Data[corev1.TLSPrivateKeyKey]}
			o.memoryOf(c).publishedPairs = copyMapWithEntry(o.memoryOf(c).publishedPairs, name, pair)
			continue
		}
		last, known := o.LastPublished(c, name)
		if !known || cert.Foreign {
			continue
		}
		parsed, err := pki.ParsePair(last)
		authority := secrets.getOwned(c, certs.CAName(c.Object.Name, name.Side()))
		issuer := certs.IssuerOfChain(authority, last.Cert)
		cert.Remembered = err == nil && c.Now.Before(parsed.NotAfter) && issuer != "" &&
			issuer == c.TLS.CA(name.Side()).Signer.ID
		c.TLS.Certificates[name] = cert
	}
}

// LastPublished is the certificate that was last seen in its Secret since the operator started.
func (o *Observer) LastPublished(c *state.Cluster, name state.CertificateName) (pki.Pair, bool) {
	pair, known := o.memoryOf(c).publishedPairs[name]
	return pair, known
}

// copyMapWithEntry returns a copy of the map with the entry set. Other goroutines may be reading the original.
func copyMapWithEntry[M ~map[K]V, K comparable, V any](m M, key K, value V) M {
	more := maps.Clone(m)
	if more == nil {
		more = M{}
	}
	more[key] = value
	return more
}
