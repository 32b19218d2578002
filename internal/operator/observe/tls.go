package observe

import (
	"context"
	"crypto/tls"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readTLS describes the certificates of the cluster, and gives the operator's own certificate to its etcd clients. The
// observation holds no private key.
func (o *Observer) readTLS(ctx context.Context, reader client.Reader, c *state.Cluster, found podsAndVolumes) error {
	if !metadata.WantsTLS(c.Object) {
		return nil
	}
	secrets, err := o.readSecrets(ctx, reader, c)
	if err != nil {
		return err
	}
	addresses, err := loadBalancerAddresses(ctx, reader, c)
	if err != nil {
		return err
	}
	t := &state.TLS{
		Managed:      !certs.HasSource(c.Object),
		Certificates: map[state.CertificateName]state.Certificate{},
		Trusts:       map[string]state.CABundleConfigMap{},
		Damaged:      map[string]string{},
	}
	t.Peer, t.Client = observeCA(c, secrets, state.PeerSide), observeCA(c, secrets, state.ClientSide)
	if err := readTrustBundles(ctx, reader, c, t); err != nil {
		return err
	}
	for _, name := range state.CertificateNames() {
		t.Certificates[name] = describeCertificate(c, secrets, name,
			certs.CertificateRequest(c.Object, name, addresses, highestMemberSlot(found)))
	}
	if o.Users != nil && (t.Client.Next != nil || t.Client.Previous != nil) {
		if t.Users, err = o.Users(ctx, c.Object); err != nil {
			return err
		}
	}
	c.TLS = t
	o.rememberCertificates(c, secrets)
	o.setEtcdClientCertificates(c, secrets)
	return nil
}

// setWantedTrustBundle decides which CAs the members must trust, and whether they check each other's names. That
// depends on their current settings.
func setWantedTrustBundle(c *state.Cluster) {
	if t := c.TLS; t != nil {
		t.AnyPeerName = certs.AcceptsAnyPeerName(c)
		t.Trust = certs.WantedTrust(c.Object, t.Peer, t.Client, t.AnyPeerName)
	}
}

// secretsByName are the Secrets of a cluster, and those from which it takes certificates. They never leave this
// package.
type secretsByName map[string]*corev1.Secret

// getOwned returns the named Secret; nil if it is missing, foreign or being deleted. Those problems are reported
// elsewhere.
func (s secretsByName) getOwned(c *state.Cluster, name string) *corev1.Secret {
	if found := s[name]; found != nil && whyForeignOrTerminating(c, found) == "" {
		return found
	}
	return nil
}

func (o *Observer) readSecrets(ctx context.Context, reader client.Reader, c *state.Cluster) (secretsByName, error) {
	var list corev1.SecretList
	if err := reader.List(ctx, &list, client.InNamespace(c.Object.Namespace),
		client.MatchingLabels{metadata.LabelCluster: c.Object.Name}); err != nil {
		return nil, fmt.Errorf("list the Secrets: %w", err)
	}
	found := secretsByName{}
	for i := range list.Items {
		found[list.Items[i].Name] = &list.Items[i]
	}
	for _, name := range certs.SourceSecretNames(c.Object) {
		if found[name] != nil {
			continue
		}
		// A Secret without the label is not cached, so every observation reads it live. The idle poll picks up changes.
		var s corev1.Secret
		err := getObject(ctx, o.Live, c, name, &s)
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("read the Secret %s: %w", name, err)
		}
		if err == nil {
			found[name] = &s
		}
	}
	return found, nil
}

func loadBalancerAddresses(ctx context.Context, reader client.Reader, c *state.Cluster) ([]string, error) {
	if s := c.Object.Spec.ClientService; s == nil || s.Type == nil || *s.Type != corev1.ServiceTypeLoadBalancer {
		return nil, nil
	}
	var svc corev1.Service
	err := getObject(ctx, reader, c, metadata.ClientServiceName(c.Object.Name), &svc)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the client Service: %w", err)
	}
	return certs.LoadBalancerAddresses(&svc), nil
}

func observeCA(c *state.Cluster, secrets secretsByName, side state.Side) state.CAState {
	s := secrets[certs.CAName(c.Object.Name, side)]
	if s == nil {
		return state.CAState{}
	}
	a, err := certs.ParseCA(s)
	switch {
	case whyForeignOrTerminating(c, s) != "":
		return state.CAState{
			Exists: true, Problem: whyForeignOrTerminating(c, s),
			Foreign: hasOtherController(c, s), Terminating: isBeingDeleted(c, s),
		}
	case err != nil:
		return state.CAState{Exists: true, Problem: err.Error()}
	}
	return a
}

// whyForeignOrTerminating says why the object cannot be relied on: another object controls it, or it is being deleted.
// It is empty otherwise. An object without a controller was left by a predecessor, and is fine.
func whyForeignOrTerminating(c *state.Cluster, obj client.Object) string {
	switch {
	case hasOtherController(c, obj):
		return certs.BelongsToOther
	case isBeingDeleted(c, obj):
		return certs.BeingDeleted
	default:
		return ""
	}
}

// isBeingDeleted also covers a CA whose last owner is the bootstrap record (the latch) of deleted data. The garbage
// collector may take a moment to delete it.
// Invariant: a cluster that starts over issues no certificate from its predecessor's CAs.
func isBeingDeleted(c *state.Cluster, obj client.Object) bool {
	owners := obj.GetOwnerReferences()
	onlyLatch := len(owners) == 1 && owners[0].Name == metadata.LatchName(c.Object.Name)
	return obj.GetDeletionTimestamp() != nil || (onlyLatch && (c.Latch == nil || c.Latch.UID != owners[0].UID))
}

func hasOtherController(c *state.Cluster, obj client.Object) bool {
	owner := metav1.GetControllerOf(obj)
	return owner != nil && owner.UID != c.Object.UID
}

func readTrustBundles(ctx context.Context, reader client.Reader, c *state.Cluster, t *state.TLS) error {
	var list corev1.ConfigMapList
	if err := reader.List(ctx, &list, client.InNamespace(c.Object.Namespace), client.MatchingLabels{
		metadata.LabelCluster: c.Object.Name, metadata.ComponentLabel: metadata.ComponentTrust,
	}); err != nil {
		return fmt.Errorf("list the ConfigMaps: %w", err)
	}
	for i := range list.Items {
		cm := &list.Items[i]
		trust, err := certs.ParseTrust(c.Object.Name, cm)
		switch {
		case whyForeignOrTerminating(c, cm) != "":
		case err != nil:
			t.Damaged[cm.Name] = cm.ResourceVersion
		default:
			trust.Identities = certs.TrustedIdentities(c.Object.Name, cm, c.Now)
			t.Trusts[cm.Name] = trust
		}
	}
	return nil
}

// describeCertificate describes a published certificate, and its external Secret.
func describeCertificate(
	c *state.Cluster, secrets secretsByName, name state.CertificateName, want pki.Request,
) state.Certificate {
	out := state.Certificate{Secret: certs.CertificateSecretName(c.Object.Name, name), Wanted: want}
	if source := certs.SourceSecretName(c.Object, name); source != "" {
		s := certs.ParseSource(c.Object, name, secrets[source], want, c.Now)
		out.External = &s
	}
	s := secrets[out.Secret]
	if s == nil {
		return out
	}
	pair, cert, bundle, err := certs.CertificateIn(s)
	switch {
	case whyForeignOrTerminating(c, s) != "":
		out.Problem, out.Foreign = whyForeignOrTerminating(c, s), hasOtherController(c, s)
		return out
	case err != nil:
		out.Problem = err.Error()
		return out
	}
	out.Exists, out.Fingerprint, out.Bundle = true, pki.Fingerprint(cert), bundle.Hash()
	out.CommonName, out.Hosts = cert.Subject.CommonName, pki.Hosts(cert)
	out.NamedSerials = pki.NamedSerials(pair.Cert)
	first := cert
	if verified := bundle.Chain(pair.Cert); len(verified) > 0 {
		first = pki.FirstToEnd(verified)
	}
	out.NotBefore, out.RenewAt, out.NotAfter = cert.NotBefore, pki.RenewAt(first), first.NotAfter
	out.Since, _ = certs.PublishedSince(s)
	if out.External == nil {
		out.Issued, out.Differs = pki.IssuedAt(cert), pki.Differs(cert, want)
		if out.Differs == "" && pki.Outlives(cert, want) {
			out.Differs = "it is valid for longer than the configured lifetime"
		}
	}
	out.Issuer = certs.IssuerID(secrets.getOwned(c, certs.CAName(c.Object.Name, name.Side())), s)
	return out
}

func highestMemberSlot(found podsAndVolumes) int {
	highest := 0
	for _, p := range found.pods {
		highest = max(highest, p.Slot)
	}
	for _, v := range found.volumes {
		highest = max(highest, v.Slot)
	}
	return highest
}

// setEtcdClientCertificates gives the etcd clients the operator's certificate, and the CAs that must have issued the
// members' certificates. Damaged certificates are reported elsewhere, and the clients keep using the previous
// certificates.
func (o *Observer) setEtcdClientCertificates(c *state.Cluster, secrets secretsByName) {
	cluster := clusterKey(c)
	read := func(name state.CertificateName) (tls.Certificate, pki.Bundle, bool) {
		s := secrets.getOwned(c, certs.CertificateSecretName(c.Object.Name, name))
		if s == nil {
			return tls.Certificate{}, pki.Bundle{}, false
		}
		pair, _, bundle, err := certs.CertificateIn(s)
		if err != nil {
			return tls.Certificate{}, bundle, false
		}
		certificate, err := tls.X509KeyPair(pair.Cert, pair.Key)
		return certificate, bundle, err == nil
	}
	// While the CA's key is lost, a damaged certificate cannot be replaced. Any other certificate from the client CA works
	// too.
	for _, name := range []state.CertificateName{
		state.OperatorCertificate, state.ServerCertificate, state.ClientCertificate,
	} {
		certificate, bundle, ok := read(name)
		if ok && (c.TLS.Certificates[name].Issuer != "" || !c.TLS.Client.Recorded) {
			o.Credentials.Set(cluster, certificate, bundle.Pool())
			break
		}
	}
	if certificate, _, ok := read(state.PeerCertificate); ok {
		o.Credentials.SetPeer(cluster, certificate)
	}
}
