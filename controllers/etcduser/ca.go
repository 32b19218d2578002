package etcduser

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// clientCA is the client CA of a cluster.
type clientCA struct {
	// signer is the CA that signs new certificates. Its key is empty if it is lost or held by an external issuer. signedBy
	// has only the signer's certificates.
	signer   pki.Pair
	signedBy pki.Bundle
	// bundle is all that clients have to trust, more than one CA during a rotation.
	bundle pki.Bundle
	// shared reports whether this CA's certificates are known to grant access beyond this cluster, or to be issued to
	// others.
	shared bool
}

// clientCA reads the client CA; nil until the cluster has published it. The result is also nil while the CA bundle
// differs from the one in the cluster's own client Secret, so that a CA that someone has substituted signs nothing.
func (r *Reconciler) clientCA(ctx context.Context, c *v1alpha1.EtcdCluster) (*clientCA, error) {
	recorded, err := access.ClusterSecret(ctx, r.Client, c, certs.CAName(c.Name, state.ClientSide))
	if err != nil || recorded == nil {
		return nil, err
	}
	known, err := certs.ReadCA(recorded)
	if err != nil {
		return nil, nil //nolint:nilerr // it is damaged, which the cluster's own status reports
	}
	bundle, err := known.Bundle()
	if err != nil {
		return nil, fmt.Errorf("read the client CA: %w", err)
	}
	published, err := access.ClusterSecret(ctx, r.Client, c, certs.ClientSecretName(c.Name))
	if err != nil {
		return nil, err
	}
	if published != nil {
		_, _, trusted, err := certs.CertificateIn(published)
		if err == nil && trusted.Hash() != bundle.Hash() {
			return nil, nil
		}
	}
	signedBy, err := pki.ParseBundle(known.Signer.Cert)
	if err != nil {
		return nil, fmt.Errorf("read the client CA: %w", err)
	}
	a := &clientCA{signer: known.Signer, signedBy: signedBy, bundle: bundle}
	if certs.HasSource(c) {
		if published == nil {
			return nil, nil
		}
		a.shared, err = r.isCAShared(ctx, c, a, published.Data[corev1.TLSCertKey])
	}
	return a, err
}

// isCAShared reports whether the CA of an issuer is known to serve others, too: it has CAs below it, or another cluster
// of the namespace has the same one.
func (r *Reconciler) isCAShared(ctx context.Context, c *v1alpha1.EtcdCluster, a *clientCA, chain []byte) (bool, error) {
	var list corev1.SecretList
	authorities := client.MatchingLabels{metadata.ComponentLabel: metadata.ComponentCA}
	if err := r.Client.List(ctx, &list, client.InNamespace(c.Namespace), authorities); err != nil {
		return false, fmt.Errorf("list the CAs of the namespace: %w", err)
	}
	return len(a.signedBy.Chain(chain)) > 2 || slices.ContainsFunc(list.Items, func(s corev1.Secret) bool {
		return s.Labels[metadata.LabelCluster] != c.Name && bytes.Equal(s.Data[corev1.TLSCertKey], a.signer.Cert)
	}), nil
}

// issuerID identifies the CA bundle and the CA that issued p, in the form of status.issuer.id and state.User.Holds.
func (a *clientCA) issuerID(p pki.Pair) string {
	issuer := ""
	if a.signedBy.IssuerOf(p.Cert) != nil {
		issuer = a.signedBy.Hash()
	}
	return certs.ClientsLoad(a.bundle.Hash(), issuer)
}

// secretValues are the data that can be written to a Secret. They never include the CA's key.
func (a *clientCA) secretValues(p pki.Pair, c *v1alpha1.EtcdCluster) map[v1alpha1.UserValue][]byte {
	// Programs such as Cluster API and Kamaji assume that the first CA is the signer.
	trusted := a.signedBy.PEM()
	for _, ca := range a.bundle.Certificates() {
		if one := pki.NewBundle(ca); !a.signedBy.Contains(one) {
			trusted = append(trusted, one.PEM()...)
		}
	}
	return map[v1alpha1.UserValue][]byte{
		v1alpha1.ValueCA: trusted, v1alpha1.ValueCertificate: p.Cert, v1alpha1.ValuePrivateKey: p.Key,
		v1alpha1.ValueEndpoints:  []byte(strings.Join(c.Status.Endpoints, ",")),
		v1alpha1.ValueHosts:      joinURLHosts(c.Status.Endpoints),
		v1alpha1.ValueServiceURL: []byte(metadata.ClientServiceURL(c)),

		v1alpha1.ValueHTTPEndpoints:  []byte(strings.Join(metadata.HTTPEndpoints(c), ",")),
		v1alpha1.ValueHTTPHosts:      joinURLHosts(metadata.HTTPEndpoints(c)),
		v1alpha1.ValueHTTPServiceURL: []byte(metadata.HTTPServiceURL(c)),
	}
}

func joinURLHosts(urls []string) []byte {
	hosts := make([]string, len(urls))
	for i, url := range urls {
		_, hosts[i], _ = strings.Cut(url, "://")
	}
	return []byte(strings.Join(hosts, ","))
}
