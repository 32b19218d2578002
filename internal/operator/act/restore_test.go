package act

import (
	"bytes"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

func TestRestoreCA_FromTrustBundle(t *testing.T) {
	old, next := pkitest.CA(t, "old", now.Add(-2*time.Hour)), pkitest.CA(t, "next", now)
	for name, tc := range map[string]struct {
		rotating func(*certs.StoredCA)
		change   []func(client.Object) client.Object
		noPods   bool
		// signs is the signer of the published certificate; trusted is what the members trust.
		signs   func(signer pki.Pair) pki.Pair
		trusted func(signer pki.Pair) []pki.Pair
	}{
		"at rest": {
			change:  []func(client.Object) client.Object{kubetest.Without(peerCA)},
			signs:   func(s pki.Pair) pki.Pair { return s },
			trusted: func(s pki.Pair) []pki.Pair { return []pki.Pair{s} },
		},
		"the CA Secret is damaged": {
			change:  []func(client.Object) client.Object{kubetest.Changing(peerCA, garbage("tls.key"))},
			signs:   func(s pki.Pair) pki.Pair { return s },
			trusted: func(s pki.Pair) []pki.Pair { return []pki.Pair{s} },
		},
		"while the next CA was being introduced": {
			rotating: func(a *certs.StoredCA) { a.Next = next },
			change:   []func(client.Object) client.Object{kubetest.Without(peerCA)},
			signs:    func(s pki.Pair) pki.Pair { return s },
			trusted:  func(s pki.Pair) []pki.Pair { return []pki.Pair{s, next} },
		},
		"while the previous CA was still trusted": {
			rotating: func(a *certs.StoredCA) { a.Previous = pkitest.Bundle(t, old) },
			change:   []func(client.Object) client.Object{kubetest.Without(peerCA)},
			signs:    func(s pki.Pair) pki.Pair { return s },
			trusted:  func(s pki.Pair) []pki.Pair { return []pki.Pair{s, old} },
		},
		"a foreign certificate in the published Secret is ignored": {
			change: []func(client.Object) client.Object{
				kubetest.Without(peerCA), kubetest.Changing("demo-peer-tls", func(s *corev1.Secret) {
					foreign := pkitest.CA(t, "foreign", now)
					s.Data[corev1.TLSCertKey], s.Data[corev1.TLSPrivateKeyKey] = foreign.Cert, foreign.Key
					s.Data["ca.crt"] = foreign.Cert
				}),
			},
			signs:   func(s pki.Pair) pki.Pair { return s },
			trusted: func(s pki.Pair) []pki.Pair { return []pki.Pair{s} },
		},
		"without Pods, from the published certificate": {
			change:  []func(client.Object) client.Object{kubetest.Without(peerCA)},
			noPods:  true,
			signs:   func(s pki.Pair) pki.Pair { return s },
			trusted: func(s pki.Pair) []pki.Pair { return []pki.Pair{s} },
		},
		"the certificate is lost too": {
			rotating: func(a *certs.StoredCA) { a.Previous = pkitest.Bundle(t, old) },
			change:   []func(client.Object) client.Object{kubetest.Without(peerCA, "demo-peer-tls")},
			signs:    func(pki.Pair) pki.Pair { return old },
			trusted:  func(s pki.Pair) []pki.Pair { return []pki.Pair{s, old} },
		},
	} {
		t.Run(name, func(t *testing.T) {
			kept := managed(t)
			signer := kept.CAs[state.PeerSide]
			if tc.rotating != nil {
				a := kept.Authorities[state.PeerSide]
				tc.rotating(&a)
				kept.Authorities[state.PeerSide] = a
			}
			w := newWorld(t, kept, tc.change...)
			if !tc.noPods {
				w.create(podOf(kept.Cluster, 0, kept.Trust().Name))
			}
			if err := w.do(w.observe(), change(state.PeerSide, steps.RestoreCA)); err != nil {
				t.Fatal(err)
			}
			a := w.authority(state.PeerSide)
			if len(a.Signer.Key) > 0 || !bytes.Equal(a.Signer.Cert, tc.signs(signer).Cert) {
				t.Errorf("%s signs, want %s without its key", a.Signer, tc.signs(signer))
			}
			if len(a.Next.Key) == 0 || bytes.Equal(a.Next.Cert, next.Cert) || bytes.Equal(a.Next.Cert, signer.Cert) {
				t.Errorf("the next CA is %s, want a new CA with its key", a.Next)
			}
			requireBundle(t, "trusted", trustedIn(t, a), append(tc.trusted(signer), a.Next)...)
		})
	}
}

// The external Secret still has the signing CA, so there is nothing to rotate to.
func TestRestoreCA_ExternalNeedsNoRotation(t *testing.T) {
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSSecrets), now)
		w := newWorld(t, kept, kubetest.Without(certs.CAName("demo", side))).
			create(podOf(kept.Cluster, 0, kept.Trust().Name))
		if err := w.do(w.observe(), change(side, steps.RestoreCA)); err != nil {
			t.Fatal(err)
		}
		a := w.authority(side)
		if !bytes.Equal(a.Signer.Cert, kept.CAs[side].Cert) || len(a.Signer.Key) > 0 || len(a.Next.Cert) > 0 {
			t.Errorf("the %s CA was restored as %s, with %s next", side, a.Signer, a.Next)
		}
	}
}

func TestRestoreCA_MergesTrustOfAllMembers(t *testing.T) {
	kept := managed(t)
	first := kept.Trust()
	a := kept.Authorities[state.PeerSide]
	a.Next = pkitest.CA(t, "next", now)
	kept.Authorities[state.PeerSide] = a
	second := kept.Trust()
	w := newWorld(t, kept, kubetest.Without(peerCA)).
		create(first, podOf(kept.Cluster, 0, first.Name), podOf(kept.Cluster, 1, second.Name), podOf(kept.Cluster, 2, "demo-trust-gone"))
	if err := w.do(w.observe(), change(state.PeerSide, steps.RestoreCA)); err != nil {
		t.Fatal(err)
	}
	restored := w.authority(state.PeerSide)
	requireBundle(t, "trusted", trustedIn(t, restored), kept.CAs[state.PeerSide], a.Next, restored.Next)
}

func TestRestoreCA_NothingLeft(t *testing.T) {
	kept := managed(t)
	for name, w := range map[string]*world{
		"no Pod and no certificate is left": newWorld(t, kept, kubetest.Without(peerCA, "demo-peer-tls")),
		"the trust ConfigMap of the Pods is gone": newWorld(t, kept, kubetest.Without(peerCA, "demo-peer-tls", kept.Trust().Name)).
			create(podOf(kept.Cluster, 0, kept.Trust().Name)),
	} {
		t.Run(name, func(t *testing.T) {
			w.t = t
			w.unchanged(w.do(w.observe(), change(state.PeerSide, steps.RestoreCA)), observeAgain)
		})
	}
}
