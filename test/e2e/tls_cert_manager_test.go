//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestCertManager_IssuesCertificatesAndChangesCA(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.installCertManager()
	w.issuer(peerIssuer)
	w.issuer(clientIssuer)
	c := w.create("demo", spec(3, withTLS(mode(v1alpha1.TLSCertManager), clientGrace(0), func(s *v1alpha1.TLSSpec) {
		s.CertManager = &v1alpha1.CertManagerTLS{
			PeerIssuer:   v1alpha1.IssuerReference{Name: peerIssuer},
			ClientIssuer: v1alpha1.IssuerReference{Name: clientIssuer},
		}
	}), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
	w.createUser("nameless", c, forGateway)
	c.certificatesValid()
	w.application("app", c).isLimitedTo("/app/")
	w.userIs("nameless", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.signedByIssuers()
	ids, processes := c.ids(), c.processes()
	l := c.load()

	for _, name := range []state.CertificateName{state.ServerCertificate, state.PeerCertificate} {
		before := c.fingerprints()
		c.deleteSecret(c.issuedName(name))
		c.healed(before, name)
	}
	c.disowned(state.PeerCertificate)
	c.certificatesValid()
	c.sameProcesses(processes)

	old := c.credentials()
	for _, issuer := range []string{peerIssuer, clientIssuer} {
		w.renewIssuer(issuer)
	}
	// cert-manager does not reissue certificates when their issuer's CA changes.
	for _, name := range state.CertificateNames() {
		c.deleteSecret(c.issuedName(name))
	}
	c.rotated(old)
	c.signedByIssuers()
	l.continues()
	l.unnoticed()
	l.gapAtMost(tolerable)
	c.sameMembers(ids)
	c.shutOut(old)
	w.application("app", c).isLimitedTo("/app/")

	issued := certs.SourceSecretNames(c.get())
	c.delete()
	c.eventually("waiting until no private key is left behind", settle, func(ctx context.Context) string {
		for _, name := range issued {
			if err := c.Client.Get(ctx, c.secretKey(name), &corev1.Secret{}); !apierrors.IsNotFound(err) {
				return fmt.Sprintf("Secret %s is still there (%v)", name, err)
			}
		}
		return ""
	})
}

// installCertManager installs cert-manager in the shared Kubernetes, and creates a self-signing Issuer. Compiling
// cert-manager may take minutes.
func (w *world) installCertManager() {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 15*time.Minute)
	w.t.Cleanup(cancel)
	w.ctx = ctx
	_, err := w.Run(w.ctx, w.Tool("addon", "cert-manager")...)
	w.must(err)
	w.certManager("Issuer", selfSigned, map[string]any{"selfSigned": map[string]any{}})
}

// disowned removes a Certificate's owner reference, and waits until the operator restores it. The operator checks
// Certificates every five minutes, and when their Secrets change.
func (c *cluster) disowned(name state.CertificateName) {
	c.t.Helper()
	obj := c.get()
	u := certs.CertManagerCertificate(obj, name, pki.Request{})
	c.must(c.Edit(c.ctx, u, func() { u.SetOwnerReferences(nil) }))
	before := c.fingerprints()
	c.deleteSecret(c.issuedName(name))
	c.eventually("waiting until the Certificate "+u.GetName()+" belongs to the cluster again", settle,
		func(ctx context.Context) string {
			if err := c.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
				return err.Error()
			}
			if !metav1.IsControlledBy(u, obj) {
				return fmt.Sprintf("it belongs to %v", u.GetOwnerReferences())
			}
			return ""
		})
	c.healed(before, name)
}

// Issuers of type CA. Each has a Certificate and a Secret with its own name.
const (
	peerIssuer   = "etcd-peers"
	clientIssuer = "etcd-clients"
	// selfSigned has neither: it issues self-signed CAs.
	selfSigned = "self-signed"
)

// certManager creates an object of cert-manager.
func (w *world) certManager(kind, name string, spec map[string]any) {
	w.t.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetAPIVersion("cert-manager.io/v1")
	u.SetKind(kind)
	u.SetNamespace(w.namespace)
	u.SetName(name)
	w.must(w.Client.Create(w.ctx, u))
}

// issuer creates a self-signed CA and an Issuer for it.
func (w *world) issuer(name string) {
	w.t.Helper()
	w.certManager("Certificate", name, map[string]any{
		"isCA": true, "commonName": name, "secretName": name,
		"privateKey": map[string]any{"algorithm": "ECDSA", "size": int64(256), "rotationPolicy": "Always"},
		"issuerRef":  issuerReference(selfSigned),
	})
	w.certManager("Issuer", name, map[string]any{"ca": map[string]any{"secretName": name}})
}

// issuerReference is how a Certificate names an Issuer of its namespace.
func issuerReference(name string) map[string]any {
	return map[string]any{"name": name, "kind": "Issuer", "group": "cert-manager.io"}
}

// renewIssuer has an Issuer's CA reissued with a new key.
func (w *world) renewIssuer(name string) {
	w.t.Helper()
	old := &corev1.Secret{}
	w.must(w.Client.Get(w.ctx, types.NamespacedName{Namespace: w.namespace, Name: name}, old))
	w.must(w.Client.Delete(w.ctx, old))
	w.eventually("waiting until the CA of issuer "+name+" is replaced", settle, func(ctx context.Context) string {
		s := &corev1.Secret{}
		err := w.Client.Get(ctx, types.NamespacedName{Namespace: w.namespace, Name: name}, s)
		switch {
		case apierrors.IsNotFound(err):
			return "there is none"
		case err != nil:
			return err.Error()
		case s.UID == old.UID || len(s.Data[corev1.TLSCertKey]) == 0:
			return "it is unchanged"
		default:
			return ""
		}
	})
}

// issuedName is the Secret into which cert-manager puts the certificate.
func (c *cluster) issuedName(name state.CertificateName) string {
	return certs.SourceSecretName(c.get(), name)
}

// signedByIssuers checks that every published certificate is signed by the issuer that the spec names.
func (c *cluster) signedByIssuers() {
	c.t.Helper()
	for _, name := range state.CertificateNames() {
		issuer := clientIssuer
		if name.Side() == state.PeerSide {
			issuer = peerIssuer
		}
		bundle, err := pki.ParseBundle(c.secret(issuer).Data[corev1.TLSCertKey])
		c.must(err)
		if bundle.IssuerOf(c.secret(certs.CertificateSecretName(c.key.Name, name)).Data[corev1.TLSCertKey]) == nil {
			c.t.Errorf("the %s certificate is not signed by the CA of issuer %s", name, issuer)
		}
	}
}
