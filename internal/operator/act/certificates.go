package act

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// publishCertificate writes the Secret of a certificate, with the current CA bundle for peers or for clients, whichever
// the certificate is for. A renewal also brings a new certificate, from the CA that signs now or from the external
// Secret.
func publishCertificate(ctx context.Context, w *writer, c *state.Cluster, s steps.PublishCertificate) error {
	authority, bundle, err := readCA(ctx, w, s.Name.Side())
	if err != nil {
		return err
	}
	if bundle.Hash() != c.TLS.CA(s.Name.Side()).Bundle {
		return fmt.Errorf("the %s CA: %w", s.Name.Side(), errChanged)
	}
	seen, err := w.readOwnedSecret(ctx, certs.CertificateSecretName(w.cluster.Name, s.Name))
	if err != nil {
		return err
	}
	var pair pki.Pair
	switch {
	case s.Renew:
		pair, err = renewedCertificate(ctx, w, c, s.Name, authority)
	case seen == nil:
		err = fmt.Errorf("the %s certificate no longer exists: %w", s.Name, errChanged)
	default:
		pair, _, _, err = certs.CertificateIn(seen)
	}
	if err != nil {
		return err
	}
	desired := certs.CertificateSecret(w.cluster, s.Name, pair, bundle, publishedSince(c, seen, pair, bundle))
	return w.putSecret(ctx, seen, desired)
}

// publishedSince returns since when clients have been able to load this CA bundle, and a certificate from pair's
// issuer, from the Secret seen. If the Secret has something else, the result is now.
func publishedSince(c *state.Cluster, seen *corev1.Secret, pair pki.Pair, bundle pki.Bundle) time.Time {
	if seen == nil {
		return c.Now
	}
	before, _, trusted, err := certs.CertificateIn(seen)
	at, recorded := certs.PublishedSince(seen)
	if err != nil || !recorded || trusted.Hash() != bundle.Hash() || !sameIssuer(bundle, before, pair) {
		return c.Now
	}
	return at
}

func sameIssuer(bundle pki.Bundle, a, b pki.Pair) bool {
	first, second := bundle.IssuerOf(a.Cert), bundle.IssuerOf(b.Cert)
	return first != nil && second != nil && first.Equal(second)
}

func readCA(ctx context.Context, w *writer, side state.Side) (certs.StoredCA, pki.Bundle, error) {
	s, err := w.readOwnedSecret(ctx, certs.CAName(w.cluster.Name, side))
	switch {
	case err != nil:
		return certs.StoredCA{}, pki.Bundle{}, err
	case s == nil:
		return certs.StoredCA{}, pki.Bundle{}, fmt.Errorf("the %s CA no longer exists: %w", side, errChanged)
	}
	a, err := certs.ReadCA(s)
	if err != nil {
		return a, pki.Bundle{}, fmt.Errorf("the %s CA: %s: %w", side, err.Error(), errChanged)
	}
	bundle, err := a.Bundle()
	return a, bundle, err
}

// renewedCertificate returns a new certificate. An external one must be issued by the CA that all parties trust.
func renewedCertificate(
	ctx context.Context, w *writer, c *state.Cluster, name state.CertificateName, a certs.StoredCA,
) (pki.Pair, error) {
	if c.TLS.Certificates[name].External == nil {
		if last, known := w.observer.LastPublished(c, name); known && len(a.Signer.Key) == 0 {
			return last, nil
		}
		pair, err := pki.Issue(a.Signer, c.TLS.Certificates[name].Wanted, c.Now)
		if err != nil {
			return pair, fmt.Errorf("issue the %s certificate: %w", name, err)
		}
		return pair, nil
	}
	pair, bundle, err := readExternalCertificate(ctx, w, name)
	if err != nil {
		return pair, err
	}
	asObserved := slices.Equal(pki.NamedSerials(pair.Cert), c.TLS.Certificates[name].External.NamedSerials)
	if !asObserved || !c.IsSigner(name.Side(), certs.CAOf(bundle)) {
		return pair, fmt.Errorf("the source of the %s certificate: %w", name, errChanged)
	}
	return pair, nil
}

// publishTrustBundle creates the ConfigMap with the CAs that members trust. It is named for its content and never
// changes.
func publishTrustBundle(ctx context.Context, w *writer, c *state.Cluster, s steps.PublishTrust) error {
	_, peer, err := readCA(ctx, w, state.PeerSide)
	if err != nil {
		return err
	}
	_, clients, err := readCA(ctx, w, state.ClientSide)
	if err != nil {
		return err
	}
	cm := certs.Trust(w.cluster, peer, clients, c.TLS.AnyPeerName)
	if cm.Name != s.Name {
		return fmt.Errorf("the members' trust bundle: %w", errChanged)
	}
	err = w.create(ctx, cm)
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	seen := &corev1.ConfigMap{}
	if err := w.live.Get(ctx, clientKey(cm.Namespace, cm.Name), seen); err != nil {
		return fmt.Errorf("read ConfigMap %s: %w", cm.Name, err)
	}
	owner := metav1.GetControllerOf(seen)
	if seen.Labels[metadata.LabelCluster] != w.cluster.Name || (owner != nil && owner.UID != w.cluster.UID) {
		return ownershipConflictError("ConfigMap " + cm.Name)
	}
	if seen.DeletionTimestamp != nil {
		return beingDeletedError(seen)
	}
	_, damage := certs.ParseTrust(w.cluster.Name, seen)
	if damage == nil && seen.Labels[metadata.ComponentLabel] == metadata.ComponentTrust {
		return err // another operator published it since it was observed
	}
	// Its content or label does not match its name. It is immutable, so it cannot be repaired in place.
	return w.remove(ctx, seen)
}

// deleteUnusedTrustBundles deletes the ConfigMaps of trusted CAs that no Pod mounts anymore. The Pods are read live,
// because the cache may not show a new one yet.
func deleteUnusedTrustBundles(ctx context.Context, w *writer, c *state.Cluster, s steps.PruneTrust) error {
	var pods corev1.PodList
	if err := w.live.List(ctx, &pods, client.InNamespace(w.cluster.Namespace),
		client.MatchingLabels{metadata.LabelCluster: w.cluster.Name}); err != nil {
		return fmt.Errorf("list the Pods: %w", err)
	}
	for _, name := range s.Names {
		if slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return member.MountedTrust(&p) == name }) {
			return fmt.Errorf("ConfigMap %s is mounted: %w", name, errChanged)
		}
		cm := &corev1.ConfigMap{}
		cm.Namespace, cm.Name = w.cluster.Namespace, name
		if err := w.Get(ctx, clientKey(cm.Namespace, name), cm); err != nil {
			return fmt.Errorf("read ConfigMap %s: %w", name, err)
		}
		if cm.ResourceVersion != trustBundleResourceVersion(c.TLS, name) {
			return fmt.Errorf("ConfigMap %s: %w", name, errChanged)
		}
		if err := w.remove(ctx, cm); err != nil {
			return err
		}
	}
	return nil
}

func trustBundleResourceVersion(t *state.TLS, name string) string {
	if damaged, found := t.Damaged[name]; found {
		return damaged
	}
	return t.Trusts[name].ResourceVersion
}
