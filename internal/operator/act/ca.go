package act

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// writeCASecret creates or changes the Secret with the peer CAs or the client CAs. The Secret is read live. When two
// operators change it, one wins and the other observes again.
func writeCASecret(ctx context.Context, w *writer, c *state.Cluster, s steps.SetAuthority) error {
	name := certs.CAName(w.cluster.Name, s.Side)
	seen, err := w.readOwnedSecret(ctx, name)
	if err != nil {
		return err
	}
	made := slices.Contains(
		[]steps.CAChange{steps.CreateCA, steps.RestoreCA, steps.SupplantCA, steps.ReplaceCA}, s.Change)
	if made && seen != nil && caBundleHash(seen) != c.TLS.CA(s.Side).Bundle {
		// Invariant: a readable CA is never replaced unseen. Another operator has made this one since the observation, and a
		// second one would cut the members off from one another.
		return fmt.Errorf("the %s CA already exists: %w", s.Side, errChanged)
	}
	var now certs.StoredCA
	switch s.Change {
	case steps.CreateCA:
		now, err = createFirstCA(ctx, w, c, s.Side)
	case steps.ReplaceCA:
		now, err = replacementCA(ctx, w, c, s.Side)
	case steps.RestoreCA, steps.SupplantCA:
		now, err = rebuildLostCA(ctx, w, c, s.Side)
	default:
		now, err = rotatedCA(ctx, w, c, s, seen)
	}
	if err != nil {
		return err
	}
	now.Since = c.Now
	desired, err := certs.CASecret(w.cluster, s.Side, now)
	if err != nil {
		return fmt.Errorf("the %s CA: %w", s.Side, err)
	}
	desired.OwnerReferences = append(desired.OwnerReferences, missingCAOwners(c, desired)...)
	return w.putSecret(ctx, seen, desired)
}

// createFirstCA generates a CA. Invariant: no certificate from another CA is published. Anything that relies on such a
// certificate would be cut off.
func createFirstCA(ctx context.Context, w *writer, c *state.Cluster, side state.Side) (certs.StoredCA, error) {
	for _, name := range state.CertificateNames() {
		if name.Side() != side {
			continue
		}
		published, err := w.readOwnedSecret(ctx, certs.CertificateSecretName(w.cluster.Name, name))
		switch {
		case published == nil && (err == nil || errors.Is(err, ErrConflict)):
			continue // none, or not ours, which publishing the certificate reports
		case err != nil:
			return certs.StoredCA{}, err
		}
		if _, _, _, err := certs.CertificateIn(published); err == nil {
			return certs.StoredCA{}, fmt.Errorf("the Secret %s already exists: %w", published.Name, errChanged)
		}
	}
	signer, err := generateCA(ctx, w, c, side)
	return certs.StoredCA{Signer: signer, Rotation: certs.CARotation(w.cluster)}, err
}

// replacementCA returns a CA created from scratch. Invariant: a recovery is in progress, and its rule has verified that
// no remaining Pod trusts the previous CA.
func replacementCA(ctx context.Context, w *writer, c *state.Cluster, side state.Side) (certs.StoredCA, error) {
	r := c.ActiveReseed()
	if r == nil {
		return certs.StoredCA{}, fmt.Errorf("no recovery is in progress: %w", errChanged)
	}
	signer, err := generateCA(ctx, w, c, side)
	return certs.StoredCA{Signer: signer, Rotation: certs.CARotation(w.cluster), Recovery: r.ID()}, err
}

// caBundleHash returns the hash of the CA bundle in a CA Secret; empty if the Secret cannot be parsed.
func caBundleHash(s *corev1.Secret) string {
	a, err := certs.ParseCA(s)
	if err != nil {
		return ""
	}
	return a.Bundle
}

// readOwnedSecret reads a Secret of the cluster live; nil when there is none.
func (w *writer) readOwnedSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	var seen corev1.Secret
	err := w.live.Get(ctx, clientKey(w.cluster.Namespace, name), &seen)
	switch owner := metav1.GetControllerOf(&seen); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	case seen.Labels[metadata.LabelCluster] != w.cluster.Name, owner != nil && owner.UID != w.cluster.UID:
		return nil, ownershipConflictError("Secret " + name)
	case seen.DeletionTimestamp != nil:
		return nil, beingDeletedError(&seen)
	}
	return &seen, nil
}

// putSecret replaces the Secret that was seen, or creates a new one. A change of type takes a new object, because the
// API server never changes the type of a Secret.
func (w *writer) putSecret(ctx context.Context, seen, desired *corev1.Secret) error {
	if seen == nil {
		return w.create(ctx, desired)
	}
	if err := w.checkAdoptionIsSafe(ctx, seen); err != nil {
		return err
	}
	if seen.Type != desired.Type {
		return w.remove(ctx, seen)
	}
	metadata.Inherit(seen, w.cluster) // takes off what the spec no longer has
	desired.UID, desired.ResourceVersion = seen.UID, seen.ResourceVersion
	desired.Labels = metadata.Merge(seen.Labels, desired.Labels)
	desired.Annotations = metadata.Merge(seen.Annotations, desired.Annotations)
	return w.update(ctx, desired)
}

// generateCA creates a new CA for peers or clients. In the TLS modes where certificates come from elsewhere, it returns
// the CA in the external Secret instead, without a key.
func generateCA(ctx context.Context, w *writer, c *state.Cluster, side state.Side) (pki.Pair, error) {
	if c.TLS.Managed {
		name := w.cluster.Name + " " + string(side)
		ca, err := pki.NewCA(name, c.Now, certs.CALifetime(w.cluster))
		if err != nil {
			return ca, fmt.Errorf("create a CA: %w", err)
		}
		return ca, nil
	}
	name := state.PeerCertificate
	if side == state.ClientSide {
		name = state.ServerCertificate
	}
	_, bundle, err := readExternalCertificate(ctx, w, name)
	return pki.Pair{Cert: bundle.PEM()}, err
}

func readExternalCertificate(ctx context.Context, w *writer, name state.CertificateName) (pki.Pair, pki.Bundle, error) {
	var s corev1.Secret
	source := certs.SourceSecretName(w.cluster, name)
	if err := w.live.Get(ctx, clientKey(w.cluster.Namespace, source), &s); err != nil {
		return pki.Pair{}, pki.Bundle{}, fmt.Errorf("read Secret %s: %w", source, err)
	}
	pair, _, bundle, err := certs.CertificateIn(&s)
	if err != nil {
		return pair, bundle, fmt.Errorf("the Secret %s %w", source, err)
	}
	return pair, bundle, nil
}

// rotatedCA returns the CAs after the step's stage of a rotation or renewal, starting from the CA Secret seen.
func rotatedCA(
	ctx context.Context, w *writer, c *state.Cluster, s steps.SetAuthority, seen *corev1.Secret,
) (certs.StoredCA, error) {
	if seen == nil {
		return certs.StoredCA{}, fmt.Errorf("the %s CA no longer exists: %w", s.Side, errChanged)
	}
	now, err := certs.ReadCA(seen)
	if err != nil {
		return now, fmt.Errorf("the %s CA: %s: %w", s.Side, err.Error(), errChanged)
	}
	if bundle, err := now.Bundle(); err != nil || bundle.Hash() != c.TLS.CA(s.Side).Bundle {
		return now, fmt.Errorf("the %s CA: %w", s.Side, errChanged)
	}
	switch s.Change {
	case steps.RenewCA:
		renewed, err := generateCA(ctx, w, c, s.Side)
		now.Renew(renewed, c.Now)
		if read, _ := pki.ParseBundle(now.Signer.Cert); err == nil && !c.IsSigner(s.Side, certs.CAOf(read)) {
			err = fmt.Errorf("the source of the %s CA: %w", s.Side, errChanged)
		}
		return now, err
	case steps.BeginRotation:
		now.Next, err = generateCA(ctx, w, c, s.Side)
		now.Rotation = certs.CARotation(w.cluster)
		return now, err
	case steps.SwitchCA:
		former, err := pki.ParseBundle(now.Signer.Cert)
		if err != nil || len(now.Next.Cert) == 0 {
			return now, fmt.Errorf("the %s CA: %w", s.Side, errors.Join(err, errChanged))
		}
		now.Previous = now.Previous.With(former)
		now.Signer, now.Next = now.Next, pki.Pair{}
	case steps.FinishRotation:
		now.Previous, now.ReloadBy = pki.Bundle{}, time.Time{}
	default:
		return now, fmt.Errorf("%w (%q)", noExecutorError(s), s.Change)
	}
	return now, nil
}

// rebuildLostCA rebuilds the content of a lost CA Secret from the CAs that the Pods trust and from the published
// certificates. The previous CA remains the signer, although its key is lost, and a rotation to a new CA begins.
func rebuildLostCA(ctx context.Context, w *writer, c *state.Cluster, side state.Side) (certs.StoredCA, error) {
	var now certs.StoredCA
	trusted, err := readTrustedCAs(ctx, w, c, side)
	if err != nil {
		return now, err
	}
	name := state.PeerCertificate
	if side == state.ClientSide {
		name = state.ServerCertificate
	}
	signer := pki.NewBundle(trusted.Certificates()[0])
	published := &corev1.Secret{}
	err = w.live.Get(ctx, clientKey(w.cluster.Namespace, certs.CertificateSecretName(w.cluster.Name, name)), published)
	if client.IgnoreNotFound(err) != nil {
		return now, fmt.Errorf("read the %s certificate: %w", name, err)
	}
	chain := published.Data[corev1.TLSCertKey]
	if last, known := w.observer.LastPublished(c, name); known && trusted.IssuerOf(chain) == nil {
		chain = last.Cert
	}
	if issuer := trusted.IssuerOf(chain); issuer != nil {
		signer = pki.NewBundle(issuer)
	}
	for _, cert := range trusted.Certificates() {
		if one := pki.NewBundle(cert); !signer.Contains(one) {
			now.Previous = now.Previous.With(one)
		}
	}
	now.Signer.Cert = signer.PEM()
	now.Rotation = certs.CARotation(w.cluster)
	now.Next, err = generateCA(ctx, w, c, side)
	if bytes.Equal(now.Next.Cert, now.Signer.Cert) {
		now.Next = pki.Pair{} // the external Secret still has the one that signed
	}
	return now, err
}

func readTrustedCAs(ctx context.Context, w *writer, c *state.Cluster, side state.Side) (pki.Bundle, error) {
	var trusted pki.Bundle
	for _, p := range c.Pods() {
		if _, found := c.TLS.Trusts[p.Trust]; !found {
			continue
		}
		var cm corev1.ConfigMap
		if err := w.Get(ctx, clientKey(w.cluster.Namespace, p.Trust), &cm); err != nil {
			return trusted, fmt.Errorf("read ConfigMap %s: %w", p.Trust, err)
		}
		peer, clients, err := certs.ReadTrust(w.cluster.Name, &cm)
		if err != nil {
			return trusted, fmt.Errorf("ConfigMap %s: %s: %w", p.Trust, err.Error(), errChanged)
		}
		if side == state.PeerSide {
			trusted = trusted.With(peer)
		} else {
			trusted = trusted.With(clients)
		}
	}
	byPods := trusted
	for _, name := range state.CertificateNames() {
		published := c.TLS.Certificates[name]
		if name.Side() != side || !published.Exists {
			continue
		}
		s, err := w.readOwnedSecret(ctx, published.Secret)
		if err != nil || s == nil {
			return trusted, fmt.Errorf("the %s certificate: %w", name, errors.Join(err, errChanged))
		}
		pair, _, bundle, err := certs.CertificateIn(s)
		if err != nil {
			return trusted, fmt.Errorf("the Secret of the %s certificate %s: %w", name, err.Error(), errChanged)
		}
		if byPods.Empty() || byPods.IssuerOf(pair.Cert) != nil { // otherwise the operator did not put it there
			trusted = trusted.With(bundle)
		}
	}
	if trusted.Empty() {
		return trusted, fmt.Errorf("the members' trust bundle: %w", errChanged)
	}
	return trusted, nil
}
