package act

import (
	"bytes"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

const serverTLS = "demo-server-tls"

var (
	renewal       = steps.PublishCertificate{Name: state.ServerCertificate, Renew: true, Why: "the test wants it"}
	republication = steps.PublishCertificate{Name: state.ServerCertificate, Why: "the test wants it"}
)

// publishedIn returns the contents of a Secret, which must be intact.
func (w *world) publishedIn(name string) (pki.Pair, pki.Bundle) {
	w.t.Helper()
	pair, _, bundle, err := certs.CertificateIn(w.secret(name))
	if err != nil {
		w.t.Fatalf("Secret %s: %v", name, err)
	}
	return pair, bundle
}

func TestPublishCertificate_Issues(t *testing.T) {
	for _, name := range state.CertificateNames() {
		secret := certs.CertificateSecretName("demo", name)
		for what, change := range map[string]func(client.Object) client.Object{
			"when there is none":              kubetest.Without(secret),
			"when it is damaged":              kubetest.Changing(secret, garbage("tls.key")),
			"when one exists":                 kubetest.Without(),
			"when a deleted cluster left one": kubetest.Changing(secret, func(s *corev1.Secret) { s.OwnerReferences = nil }),
		} {
			t.Run(string(name)+" "+what, func(t *testing.T) {
				kept := managed(t)
				w := newWorld(t, kept, change)
				c := w.observe()
				if err := w.do(c, steps.PublishCertificate{Name: name, Renew: true}); err != nil {
					t.Fatal(err)
				}
				pair, bundle := w.publishedIn(secret)
				cert := pkitest.Certificate(t, pair)
				if differs := pki.Differs(cert, c.TLS.Certificates[name].Wanted); differs != "" {
					t.Errorf("the certificate differs from the request: %s", differs)
				}
				ca := pkitest.Bundle(t, kept.CAs[name.Side()])
				if ca.IssuerOf(pair.Cert) == nil || bundle.Hash() != ca.Hash() {
					t.Errorf("issued by %s with the bundle %s, want %s", cert.Issuer, bundle, ca)
				}
				if bytes.Equal(pair.Key, kept.Certificates[name].Key) {
					t.Error("the previous key was reused")
				}
				s := w.secret(secret)
				if s.Type != corev1.SecretTypeTLS || !metav1.IsControlledBy(s, kept.Cluster) || len(s.Data) != 3 {
					t.Errorf("its Secret is of type %s, with %d keys and the owners %v", s.Type, len(s.Data), s.OwnerReferences)
				}
			})
		}
	}
}

func TestPublishCertificate_UpdatesOnlyCABundle(t *testing.T) {
	kept := managed(t)
	w := newWorld(t, kept)
	next := pkitest.CA(t, "next", now)
	a := kept.Authorities[state.ClientSide]
	a.Next = next
	kept.Authorities[state.ClientSide] = a
	if err := w.api.Update(t.Context(), kept.Authority(state.ClientSide)); err != nil {
		t.Fatal(err)
	}
	w.api.Writes = nil
	if err := w.do(w.observe(), republication); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "update Secret "+serverTLS)
	pair, bundle := w.publishedIn(serverTLS)
	requireBundle(t, "published", bundle, kept.CAs[state.ClientSide], next)
	if !bytes.Equal(pair.Cert, kept.Certificates[state.ServerCertificate].Cert) {
		t.Error("the certificate was changed as well")
	}
}

func TestPublishCertificate_NewCASignsAfterSwitch(t *testing.T) {
	kept := managed(t)
	former, signer := kept.CAs[state.ClientSide], pkitest.CA(t, "new", now)
	kept.Authorities[state.ClientSide] = certs.StoredCA{
		Signer: signer, Previous: pkitest.Bundle(t, former), Since: now,
	}
	w := newWorld(t, kept)
	if err := w.do(w.observe(), renewal); err != nil {
		t.Fatal(err)
	}
	pair, bundle := w.publishedIn(serverTLS)
	if pkitest.Bundle(t, signer).IssuerOf(pair.Cert) == nil {
		t.Error("the previous CA signed")
	}
	requireBundle(t, "published", bundle, former, signer)
}

func TestPublishCertificate_CopiesExternalSecret(t *testing.T) {
	kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSSecrets), now)
	renewed := kept.Issue(state.ServerCertificate, now)
	source := kept.Source("my-server", renewed, kept.CAs[state.ClientSide])
	w := newWorld(t, kept, func(obj client.Object) client.Object {
		if obj.GetName() == source.Name {
			return source
		}
		return obj
	})
	if err := w.do(w.observe(), renewal); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "update Secret "+serverTLS)
	pair, _ := w.publishedIn(serverTLS)
	if diff := cmp.Diff(string(renewed.Cert), string(pair.Cert)); diff != "" || !bytes.Equal(pair.Key, renewed.Key) {
		t.Errorf("another certificate was published (-source +published):\n%s", diff)
	}
}

// clientGrace counts from this time. A renewal must not reset it, but anything that clients have to load must.
func TestPublishCertificate_PublishedSince(t *testing.T) {
	hourAgo := now.Add(-time.Hour)
	recorded := func(s *corev1.Secret) {
		s.Annotations = map[string]string{"quorate.dev/since": hourAgo.Format(time.RFC3339)}
	}
	next := pkitest.CA(t, "next", now)
	for name, tc := range map[string]struct {
		rotating func(signer pki.Pair) certs.StoredCA
		change   func(*corev1.Secret)
		step     steps.PublishCertificate
		want     time.Time
	}{
		"a renewal":        {change: recorded, step: renewal, want: hourAgo},
		"not recorded yet": {change: func(s *corev1.Secret) { s.Annotations = nil }, step: renewal, want: now},
		"an invalid timestamp": {
			change: func(s *corev1.Secret) { s.Annotations = map[string]string{"quorate.dev/since": "soon"} }, step: renewal, want: now,
		},
		"damaged before": {
			change: func(s *corev1.Secret) { recorded(s); garbage("tls.key")(s) }, step: renewal, want: now,
		},
		"the next CA is added": {
			rotating: func(signer pki.Pair) certs.StoredCA {
				return certs.StoredCA{Signer: signer, Next: next, Since: now}
			},
			change: recorded, step: republication, want: now,
		},
		"the next CA signs": {
			rotating: func(signer pki.Pair) certs.StoredCA {
				return certs.StoredCA{Signer: next, Previous: pkitest.Bundle(t, signer), Since: now}
			},
			change: func(s *corev1.Secret) {
				recorded(s)
				former, err := pki.ParseBundle(s.Data["ca.crt"])
				if err != nil {
					t.Fatal(err)
				}
				s.Data["ca.crt"] = former.With(pkitest.Bundle(t, next)).PEM()
			}, step: renewal, want: now,
		},
	} {
		t.Run(name, func(t *testing.T) {
			kept := managed(t)
			published := kept.Certificate(state.ServerCertificate)
			if tc.rotating != nil {
				kept.Authorities[state.ClientSide] = tc.rotating(kept.CAs[state.ClientSide])
			}
			w := newWorld(t, kept, kubetest.Changing(serverTLS, func(s *corev1.Secret) { *s = *published.DeepCopy(); tc.change(s) }))
			if err := w.do(w.observe(), tc.step); err != nil {
				t.Fatal(err)
			}
			got, recorded := certs.PublishedSince(w.secret(serverTLS))
			if !recorded || !got.Equal(tc.want) {
				t.Errorf("PublishedSince returns %s, %t; want %s", got, recorded, tc.want)
			}
		})
	}
}

// All Secrets were deleted at once: the key of the CA is gone with the certificates that it signed.
func TestPublishCertificate_RepublishesLastWithoutCAKey(t *testing.T) {
	kept := managed(t)
	w := newWorld(t, kept)
	w.observe()
	for _, name := range []string{"demo-client-ca", serverTLS} {
		if err := w.api.Delete(t.Context(), w.secret(name)); err != nil {
			t.Fatal(err)
		}
	}
	kept.Authorities[state.ClientSide] = certs.StoredCA{
		Signer: pki.Pair{Cert: kept.CAs[state.ClientSide].Cert}, Next: pkitest.CA(t, "next", now), Since: now,
	}
	w.create(kept.Authority(state.ClientSide))
	if err := w.do(w.observe(), renewal); err != nil {
		t.Fatal(err)
	}
	pair, bundle := w.publishedIn(serverTLS)
	if !bytes.Equal(pair.Key, kept.Certificates[state.ServerCertificate].Key) {
		t.Error("another certificate was published")
	}
	requireBundle(t, "published", bundle, kept.CAs[state.ClientSide], kept.Authorities[state.ClientSide].Next)
}

// The type of a Secret is immutable.
func TestPublishCertificate_RecreatesSecretOfWrongType(t *testing.T) {
	w := newWorld(t, managed(t), kubetest.Changing(serverTLS, func(s *corev1.Secret) { s.Type = corev1.SecretTypeOpaque }))
	for range 2 {
		if err := w.do(w.observe(), renewal); err != nil {
			t.Fatal(err)
		}
	}
	requireWrites(t, w.api, "delete Secret "+serverTLS, "create Secret "+serverTLS)
	if s := w.secret(serverTLS); s.Type != corev1.SecretTypeTLS {
		t.Errorf("the Secret has type %s", s.Type)
	}
}

func TestPublishCertificate_KeepsForeignMetadata(t *testing.T) {
	w := newWorld(t, managed(t), kubetest.Changing(serverTLS, func(s *corev1.Secret) {
		s.Labels["team"], s.Annotations = "a", map[string]string{"note": "b"}
		delete(s.Labels, metadata.ComponentLabel)
	}))
	if err := w.do(w.observe(), renewal); err != nil {
		t.Fatal(err)
	}
	s := w.secret(serverTLS)
	if s.Labels["team"] != "a" || s.Annotations["note"] != "b" || s.Labels[metadata.ComponentLabel] != metadata.ComponentCertificate {
		t.Errorf("labels %v, annotations %v", s.Labels, s.Annotations)
	}
}

// Until the cache shows it, nothing else is decided.
func TestExpectations_WaitForWrittenSecret(t *testing.T) {
	w := newWorld(t, managed(t), kubetest.Without(peerCA), unpublished())
	e := w.operator
	stale := kubetest.New(t) // the cache before the write
	e.Expect = NewExpectations(stale, w.api, func() time.Time { return now })
	if err := e.Do(t.Context(), w.observe(), change(state.PeerSide, steps.CreateCA)); err != nil {
		t.Fatal(err)
	}
	unsettled, err := e.Expect.WriteMissingFromCache(t.Context(), client.ObjectKeyFromObject(w.kept.Cluster))
	if err != nil || unsettled != "Secret demo-peer-ca" {
		t.Errorf("waits for %q, %v; want the Secret that was created", unsettled, err)
	}
}
