package act

import (
	"bytes"
	"context"
	"errors"
	"strings"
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

func TestPublishCertificate_RejectsUnusableExternalSecret(t *testing.T) {
	other := pkitest.CA(t, "other", now)
	for name, tc := range map[string]struct {
		change  func(client.Object) client.Object
		failure failure
		tells   string
	}{
		"signed by a CA that not all members trust yet": {
			kubetest.Changing("my-server", func(s *corev1.Secret) {
				leaf := pkitest.Leaf(t, other, now, "localhost")
				s.Data["tls.crt"], s.Data["tls.key"], s.Data["ca.crt"] = leaf.Cert, leaf.Key, other.Cert
			}), observeAgain, "the server certificate",
		},
		"damaged": {kubetest.Changing("my-server", garbage("tls.crt")), failed, "Secret my-server has an invalid tls.crt"},
		"gone":    {kubetest.Without("my-server"), observeAgain, "my-server"},
	} {
		t.Run(name, func(t *testing.T) {
			kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSSecrets), now)
			w := newWorld(t, kept, tc.change)
			err := w.do(w.observe(), renewal)
			w.unchanged(err, tc.failure)
			if err != nil && !strings.Contains(err.Error(), tc.tells) {
				t.Errorf("the error lacks %q: %v", tc.tells, err)
			}
		})
	}
}

func TestPublishCertificate_Refused(t *testing.T) {
	secretExists := func(change func(*corev1.Secret)) func(*world) error {
		return func(w *world) error {
			s := w.kept.Certificate(state.ServerCertificate)
			change(s)
			if err := w.api.Delete(w.t.Context(), w.secret(serverTLS)); err != nil {
				return err
			}
			return w.api.Create(w.t.Context(), s)
		}
	}
	authority := func(change func(*world, *certs.StoredCA)) func(*world) error {
		return func(w *world) error {
			a := w.kept.Authorities[state.ClientSide]
			change(w, &a)
			w.kept.Authorities[state.ClientSide] = a
			return w.api.Update(w.t.Context(), w.kept.Authority(state.ClientSide))
		}
	}
	for name, tc := range map[string]struct {
		since   func(*world) error
		steps   []steps.PublishCertificate
		failure failure
		tells   string
	}{
		"its Secret belongs to another controller": {
			secretExists(somebodyElses), []steps.PublishCertificate{renewal, republication}, conflict,
			"Secret demo-server-tls belongs to something else: delete or rename it",
		},
		"its Secret is unrelated to the operator": {
			secretExists(unlabelled), []steps.PublishCertificate{renewal, republication}, conflict,
			"Secret demo-server-tls belongs to something else",
		},
		"its Secret is being deleted": {
			func(w *world) error {
				s := w.secret(serverTLS)
				s.Finalizers = []string{"example.com/hold"}
				return errors.Join(w.api.Update(w.t.Context(), s), w.api.Delete(w.t.Context(), s))
			}, []steps.PublishCertificate{renewal, republication}, waits,
			"Secret demo-server-tls is being deleted and will be recreated",
		},
		"its Secret is gone, and only the CAs were to be changed": {
			func(w *world) error { return w.api.Delete(w.t.Context(), w.secret(serverTLS)) },
			[]steps.PublishCertificate{republication}, observeAgain, "the server certificate no longer exists",
		},
		"the CA is gone": {
			func(w *world) error { return w.api.Delete(w.t.Context(), w.secret("demo-client-ca")) },
			[]steps.PublishCertificate{renewal, republication}, observeAgain, "the client CA no longer exists",
		},
		"the CA is damaged": {
			func(w *world) error {
				s := w.secret("demo-client-ca")
				garbage("tls.key")(s)
				return w.api.Update(w.t.Context(), s)
			},
			[]steps.PublishCertificate{renewal, republication}, observeAgain, "the client CA: key tls.crt: private key",
		},
		"a rotation began meanwhile": {
			authority(func(w *world, a *certs.StoredCA) { a.Next = pkitest.CA(w.t, "next", now) }),
			[]steps.PublishCertificate{renewal, republication}, observeAgain, "the client CA",
		},
		"the CA key was lost meanwhile, and the last certificate is not cached": {
			authority(func(w *world, a *certs.StoredCA) {
				a.Signer.Key = nil
				w.operator.Observer.Forget("shop/demo")
			}),
			[]steps.PublishCertificate{renewal}, failed, "issue the server certificate: CA: private key",
		},
		"the CA has expired": {
			authority(func(w *world, a *certs.StoredCA) {
				expired, err := pki.NewCA("expired", now.Add(-2*time.Hour), time.Hour)
				if err != nil {
					w.t.Fatal(err)
				}
				a.Signer = expired
			}), []steps.PublishCertificate{renewal}, observeAgain, "the client CA",
		},
	} {
		for _, step := range tc.steps {
			t.Run(name, func(t *testing.T) {
				w := newWorld(t, managed(t))
				c := w.observe()
				if err := tc.since(w); err != nil {
					t.Fatal(err)
				}
				w.api.Writes = nil
				err := w.do(c, step)
				w.unchanged(err, tc.failure)
				if err != nil && !strings.Contains(err.Error(), tc.tells) {
					t.Errorf("the error lacks %q: %v", tc.tells, err)
				}
			})
		}
	}
}

func TestPublishCertificate_ConcurrentChangeWins(t *testing.T) {
	for _, step := range []steps.PublishCertificate{renewal, republication} {
		kept := managed(t)
		w := newWorld(t, kept)
		c := w.observe()
		w.meanwhile(touch(serverTLS))
		w.unchanged(w.do(c, step), observeAgain)
		pair, _ := w.publishedIn(serverTLS)
		if !bytes.Equal(pair.Key, kept.Certificates[state.ServerCertificate].Key) || w.secret(serverTLS).Annotations["touched"] != "yes" {
			t.Error("a concurrent change was overwritten")
		}
	}
	kept := managed(t)
	w := newWorld(t, kept, kubetest.Without(serverTLS))
	c := w.observe()
	w.meanwhile(func(ctx context.Context, behind client.WithWatch) error {
		return behind.Create(ctx, kept.Certificate(state.ServerCertificate))
	})
	w.unchanged(w.do(c, renewal), observeAgain)
}
