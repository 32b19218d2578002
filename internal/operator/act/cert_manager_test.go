package act

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

// request returns a cert-manager Certificate.
func (w *world) request(name string) *unstructured.Unstructured {
	w.t.Helper()
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(kubetest.CertManagerCertificate)
	if err := w.api.Get(w.t.Context(), client.ObjectKey{Namespace: "shop", Name: name}, u); err != nil {
		w.t.Fatalf("read Certificate %s: %v", name, err)
	}
	return u
}

func (w *world) updateRequest(name string, change func(*unstructured.Unstructured)) {
	w.t.Helper()
	u := w.request(name)
	change(u)
	if err := w.api.Update(w.t.Context(), u); err != nil {
		w.t.Fatalf("update Certificate %s: %v", name, err)
	}
	w.api.Writes = nil
}

func setField(t *testing.T, value any, path ...string) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) {
		if err := unstructured.SetNestedField(u.Object, value, path...); err != nil {
			t.Fatal(err)
		}
	}
}

// asked returns a world in which all cert-manager Certificates exist.
func asked(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSCertManager), now))
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "create Certificate demo-peer", "create Certificate demo-server",
		"create Certificate demo-client", "create Certificate demo-operator")
	w.api.Writes = nil
	w.operator.Forget("shop/demo") // or it would not read them again for a while
	return w
}

func TestRequestCertificates_Idempotent(t *testing.T) {
	w := asked(t)
	for _, name := range state.CertificateNames() {
		got := w.request("demo-" + string(name))
		if !metav1.IsControlledBy(got, w.kept.Cluster) {
			t.Errorf("the owners of %s are %v", got.GetName(), got.GetOwnerReferences())
		}
		want := certs.CertManagerCertificate(w.kept.Cluster, name, certs.CertificateRequest(w.kept.Cluster, name, nil, 0))
		if diff := cmp.Diff(want.Object["spec"], got.Object["spec"]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", got.GetName(), diff)
		}
	}
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api)
}

func TestRequestCertificates_RepairsDrift(t *testing.T) {
	const server = "demo-server"
	for name, tc := range map[string]struct {
		changed func(*testing.T) func(*unstructured.Unstructured)
		mended  bool
	}{
		"the DNS names were replaced": {func(t *testing.T) func(*unstructured.Unstructured) {
			return setField(t, []any{"localhost"}, "spec", "dnsNames")
		}, true},
		"a DNS name was added": {func(*testing.T) func(*unstructured.Unstructured) {
			return func(u *unstructured.Unstructured) {
				names, _, _ := unstructured.NestedStringSlice(u.Object, "spec", "dnsNames")
				_ = unstructured.SetNestedStringSlice(u.Object, append(names, "more.example"), "spec", "dnsNames")
			}
		}, true},
		"the issuer was changed": {func(t *testing.T) func(*unstructured.Unstructured) {
			return setField(t, "theirs", "spec", "issuerRef", "name")
		}, true},
		"the usages were changed to those of a CA": {func(t *testing.T) func(*unstructured.Unstructured) {
			return setField(t, []any{"cert sign"}, "spec", "usages")
		}, true},
		"cert-manager filled in a default": {func(t *testing.T) func(*unstructured.Unstructured) {
			return setField(t, int64(1), "spec", "revisionHistoryLimit")
		}, false},
		"cert-manager updated the status": {func(t *testing.T) func(*unstructured.Unstructured) {
			return setField(t, "2026-11-21T12:00:00Z", "status", "notAfter")
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := asked(t)
			want := w.request(server).Object["spec"]
			w.updateRequest(server, tc.changed(t))
			if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
				t.Fatal(err)
			}
			if !tc.mended {
				requireWrites(t, w.api)
				return
			}
			requireWrites(t, w.api, "patch Certificate "+server)
			if diff := cmp.Diff(want, w.request(server).Object["spec"]); diff != "" {
				t.Errorf("spec after the repair (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRequestCertificates_ClientHasNoDNSNames(t *testing.T) {
	w := asked(t)
	w.updateRequest("demo-client", setField(t, []any{"demo-0.shop.svc"}, "spec", "dnsNames"))
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "patch Certificate demo-client")
	if names, found, _ := unstructured.NestedFieldNoCopy(w.request("demo-client").Object, "spec", "dnsNames"); found {
		t.Errorf("the client Certificate has the DNS names %v", names)
	}
}

func TestRequestCertificates_FollowsSpec(t *testing.T) {
	w := asked(t)
	w.kept.Cluster.Spec.TLS.ExtraSANs = []string{"etcd.example.com"}
	w.kept.Cluster.Spec.TLS.CertManager.PeerIssuer.Name = "others"
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "patch Certificate demo-peer", "patch Certificate demo-server")
}

func TestRequestCertificates_KeepsForeignCertificate(t *testing.T) {
	for name, theirs := range map[string]func(*unstructured.Unstructured){
		"owned by another controller": func(u *unstructured.Unstructured) {
			refs := u.GetOwnerReferences()
			refs[0].UID = "uid-somebody"
			u.SetOwnerReferences(refs)
		},
		"created by hand": func(u *unstructured.Unstructured) {
			u.SetOwnerReferences(nil)
			u.SetLabels(nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := asked(t)
			w.updateRequest("demo-peer", theirs)
			w.updateRequest("demo-peer", setField(t, "theirs", "spec", "commonName"))
			err := w.do(w.observe(), steps.RequestCertificates{})
			w.unchanged(err, conflict)
			if err != nil && !strings.Contains(err.Error(), "Certificate demo-peer belongs to something else: delete or rename it") {
				t.Errorf("the error does not name the Certificate: %v", err)
			}
		})
	}
}

func TestRequestCertificates_AdoptsOrphan(t *testing.T) {
	w := asked(t)
	w.updateRequest("demo-peer", func(u *unstructured.Unstructured) { u.SetOwnerReferences(nil) })
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	if got := w.request("demo-peer"); !metav1.IsControlledBy(got, w.kept.Cluster) {
		t.Errorf("the Certificate would outlive the cluster: its owners are %v", got.GetOwnerReferences())
	}
}

func TestRequestCertificates_ConcurrentChangeWins(t *testing.T) {
	w := asked(t)
	w.updateRequest("demo-peer", setField(t, "theirs", "spec", "commonName"))
	w.meanwhile(func(ctx context.Context, behind client.WithWatch) error {
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(kubetest.CertManagerCertificate)
		if err := behind.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "demo-peer"}, u); err != nil {
			return err
		}
		u.SetAnnotations(map[string]string{"touched": "yes"})
		return behind.Update(ctx, u)
	})
	w.unchanged(w.do(w.observe(), steps.RequestCertificates{}), observeAgain)
}

// withoutCertManager is an API server that does not know the kinds of cert-manager.
type withoutCertManager struct{ client.Reader }

func (r withoutCertManager) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	if u, ok := into.(*unstructured.Unstructured); ok {
		gvk := u.GroupVersionKind()
		return fmt.Errorf("find the kind: %w", &meta.NoKindMatchError{GroupKind: gvk.GroupKind(), SearchedVersions: []string{gvk.Version}})
	}
	return r.Reader.Get(ctx, key, into, opts...)
}

func TestRequestCertificates_CertManagerMissing(t *testing.T) {
	w := newWorld(t, kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSCertManager), now))
	c, e := w.observe(), w.operator
	e.Live = withoutCertManager{w.api}
	err := e.Do(t.Context(), c, steps.RequestCertificates{})
	w.unchanged(err, conflict)
	if err != nil && !strings.Contains(err.Error(), "cert-manager is not installed: install it, or choose another tls.mode") {
		t.Errorf("the error does not say what to do: %v", err)
	}
}

// The client caches the kinds from its first discovery.
func TestRequestCertificates_CertManagerUninstalled(t *testing.T) {
	w := newWorld(t, kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSCertManager), now))
	w.api.Before = func(_ context.Context, _ client.WithWatch, verb string, obj client.Object) error {
		if _, certificate := obj.(*unstructured.Unstructured); !certificate {
			return nil
		}
		return apierrors.NewGenericServerResponse(http.StatusNotFound, verb,
			schema.GroupResource{Group: "cert-manager.io", Resource: "certificates"}, obj.GetName(), "404 page not found", 0, true)
	}
	conflict.check(t, w.do(w.observe(), steps.RequestCertificates{}))
}

// cert-manager does not delete what it has issued, private keys included.
func TestRequestCertificates_CertificateOwnsIssuedSecret(t *testing.T) {
	issued := func(s *corev1.Secret) {
		s.Annotations = map[string]string{issuedFor: "demo-peer"}
		s.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "theirs", UID: "uid-theirs"}}
	}
	w := newWorld(t, kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSCertManager), now), kubetest.Changing("demo-peer-issued", issued))
	for range 3 { // the first round creates the Certificates, and the last has nothing to do
		if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := w.api.Wrote("demo-peer-issued"), []string{"update Secret demo-peer-issued"}; !slices.Equal(got, want) {
		t.Errorf("it wrote %v, want %v", got, want)
	}
	owners := w.secret("demo-peer-issued").OwnerReferences
	if len(owners) != 2 || owners[1].UID != w.request("demo-peer").GetUID() || owners[1].Controller != nil {
		t.Errorf("the owners are %v, want the existing owner and the Certificate, which must not be the controller", owners)
	}
	if got := w.secret("demo-server-issued").OwnerReferences; len(got) > 0 {
		t.Errorf("a Secret that was not issued for the Certificate is owned by %v", got)
	}
}

// With a thousand clusters, four reads per reconcile would exceed all other requests of an idle operator.
func TestRequestCertificates_ThrottlesReads(t *testing.T) {
	w := newWorld(t, kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSCertManager), now))
	clock := now
	w.operator.Observer.Now = func() time.Time { return clock }
	mends := func() bool {
		w.updateRequest("demo-server", setField(t, "theirs", "spec", "issuerRef", "name"))
		w.api.Writes = nil
		if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
			t.Fatal(err)
		}
		return len(w.api.Writes) > 0
	}
	if err := w.do(w.observe(), steps.RequestCertificates{}); err != nil {
		t.Fatal(err)
	}
	clock = clock.Add(recheckInterval - time.Second)
	if mends() {
		t.Error("the Certificates are read again although nothing has changed")
	}
	clock = clock.Add(time.Second)
	if !mends() {
		t.Error("the edited Certificate is never repaired")
	}
}
