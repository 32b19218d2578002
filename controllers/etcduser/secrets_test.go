package etcduser

import (
	"crypto/x509"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

const day = 24 * time.Hour

func served(t *testing.T, change ...func(*v1alpha1.EtcdUserSpec)) *world {
	t.Helper()
	w := newWorld(t, kubetest.Cluster(v1alpha1.TLSManaged, permitting("web")), user("web", "dns", change...))
	w.expect("True AccessGiven: up to date")
	return w
}

// opens checks that the members accept the certificate in the Secret, and that the user accepts theirs.
func (w *world) opens() {
	w.t.Helper()
	if err := w.tls.Bundle(state.ClientSide).Verify(w.pair().Cert, x509.ExtKeyUsageClientAuth, w.now); err != nil {
		w.t.Errorf("the members refuse the certificate: %v", err)
	}
	trusted, err := pki.ParseBundle(w.secret("dns-etcd").Data["ca.crt"])
	if err != nil {
		w.t.Fatal(err)
	}
	server := w.tls.Issue(state.ServerCertificate, w.now)
	if err := trusted.Verify(server.Cert, x509.ExtKeyUsageServerAuth, w.now); err != nil {
		w.t.Errorf("the user refuses the members' certificate: %v", err)
	}
}

func TestSecret_GrantsAccess(t *testing.T) {
	t.Parallel()
	w := served(t)
	w.opens()
	s := w.secret("dns-etcd")
	if c := pkitest.Certificate(t, w.pair()); c.Subject.CommonName != "web.dns" {
		t.Errorf("the common name is %s, want web.dns", c.Subject.CommonName)
	}
	if !metav1.IsControlledBy(s, w.get()) {
		t.Error("the Secret would stay when the EtcdUser is deleted")
	}
	for key := range s.Labels {
		if strings.Contains(key, "quorate.dev") {
			t.Errorf("the Secret has the label %s, and would count as a part of an EtcdCluster", key)
		}
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		for key, value := range s.Data {
			if pkitest.Leak(string(value), w.tls.CAs[side].Key) != "" {
				t.Errorf("%s has the key of the %s CA", key, side)
			}
		}
	}
}

func TestSecret_Formats(t *testing.T) {
	t.Parallel()
	w := served(t, func(s *v1alpha1.EtcdUserSpec) {
		s.Certificate = &v1alpha1.UserCertificate{Algorithm: new(v1alpha1.KeyRSA), Encoding: new(v1alpha1.KeyTraditional)}
		s.Secrets = []v1alpha1.UserSecret{
			{
				Name: "prod-apiserver-etcd-client", Type: new(v1alpha1.UserSecretClusterAPI),
				Labels: map[string]string{"cluster.x-k8s.io/cluster-name": "prod"},
				Data:   map[string]v1alpha1.UserValue{"tls.crt": v1alpha1.ValueCertificate, "tls.key": v1alpha1.ValuePrivateKey},
			},
			{Name: "prod-etcd", Data: map[string]v1alpha1.UserValue{"tls.crt": v1alpha1.ValueCA}},
			{Name: "hosts", Data: map[string]v1alpha1.UserValue{
				"endpoints": v1alpha1.ValueEndpoints, "hosts": v1alpha1.ValueHosts, "url": v1alpha1.ValueServiceURL,
			}},
		}
	})
	clients, ca, hosts := w.secret("prod-apiserver-etcd-client"), w.secret("prod-etcd"), w.secret("hosts")
	if clients.Type != "cluster.x-k8s.io/secret" || clients.Labels["cluster.x-k8s.io/cluster-name"] != "prod" {
		t.Errorf("the Secret has type %s and labels %v", clients.Type, clients.Labels)
	}
	if !strings.HasPrefix(string(clients.Data["tls.key"]), "-----BEGIN RSA PRIVATE KEY-----") {
		t.Errorf("the key begins with %.40q", clients.Data["tls.key"])
	}
	if _, err := pki.ParseBundle(ca.Data["tls.crt"]); err != nil || len(ca.Data) != 1 {
		t.Errorf("the CA's Secret has the keys %v (%v)", slices.Collect(maps.Keys(ca.Data)), err)
	}
	want := map[string][]byte{
		"endpoints": []byte("https://demo-0.shop.svc:2379,https://demo-1.shop.svc:2379"),
		"hosts":     []byte("demo-0.shop.svc:2379,demo-1.shop.svc:2379"), "url": []byte("https://demo-client.shop.svc:2379"),
	}
	if diff := cmp.Diff(want, hosts.Data); diff != "" {
		t.Errorf("addresses (-want +got):\n%s", diff)
	}
}

func TestReconcile_NoWritesAtRest(t *testing.T) {
	t.Parallel()
	w := served(t)
	w.now = w.now.Add(200 * day)
	if writes, _ := w.reconcile(); writes != 0 {
		t.Errorf("a user at rest costs %d requests", writes)
	}
}

func TestRenewal_AfterTwoThirdsOfLifetime(t *testing.T) {
	t.Parallel()
	w := served(t, func(s *v1alpha1.EtcdUserSpec) {
		s.Certificate = &v1alpha1.UserCertificate{Lifetime: &metav1.Duration{Duration: 30 * day}}
	})
	first := w.pair()
	w.now = w.now.Add(19 * day)
	w.reconcile()
	if string(w.pair().Cert) != string(first.Cert) {
		t.Error("it was renewed after 19 of 30 days")
	}
	w.now = w.now.Add(2 * day)
	w.reconcile()
	second := pkitest.Certificate(t, w.pair())
	if string(w.pair().Cert) == string(first.Cert) || second.NotAfter.Before(w.now.Add(29*day)) {
		t.Errorf("after 21 of 30 days it expires at %s", second.NotAfter)
	}
	if got := w.get().Status.CertificateExpires; !got.Time.Equal(second.NotAfter) {
		t.Errorf("the status says that it expires at %s", got)
	}
}

func TestCertificate_LifetimeCappedByCluster(t *testing.T) {
	t.Parallel()
	w := served(t, func(s *v1alpha1.EtcdUserSpec) {
		s.Certificate = &v1alpha1.UserCertificate{Lifetime: &metav1.Duration{Duration: 10000 * day}}
	})
	if c := pkitest.Certificate(t, w.pair()); c.NotAfter.After(w.now.Add(365 * day)) {
		t.Errorf("the certificate expires at %s, but the cluster allows one year", c.NotAfter)
	}
}

func TestSecret_RepairedAndPrunedToMatchSpec(t *testing.T) {
	t.Parallel()
	two := []v1alpha1.UserSecret{{Name: "dns-etcd"}, {Name: "second"}}
	w := served(t, func(s *v1alpha1.EtcdUserSpec) { s.Secrets = two })
	before := w.pair()
	if err := w.Delete(t.Context(), w.secret("second")); err != nil {
		t.Fatal(err)
	}
	damaged := w.secret("dns-etcd")
	damaged.Data["tls.crt"] = []byte("nonsense")
	w.put(damaged)
	w.reconcile()
	w.opens()
	if s := w.secret("second"); s == nil || string(s.Data["tls.crt"]) != string(w.pair().Cert) {
		t.Error("the two Secrets do not have the same certificate")
	}
	if string(w.pair().Key) == string(before.Key) {
		t.Error("a certificate that is lost came back")
	}
	u := w.get()
	u.Spec.Secrets = []v1alpha1.UserSecret{{Name: "dns-etcd", Type: new(v1alpha1.UserSecretTLS)}}
	w.put(u)
	kept := w.pair()
	w.reconcile()
	if s := w.secret("dns-etcd"); s.Type != corev1.SecretTypeTLS || string(s.Data["tls.crt"]) != string(kept.Cert) {
		t.Errorf("the Secret has type %s, or another certificate", s.Type)
	}
	if w.secret("second") != nil {
		t.Error("a Secret that is no longer wanted is left")
	}
}

// The rotation has three steps: both CAs are trusted, the new one signs, and the old one is dropped.
func TestRotation_WaitsForUserSecrets(t *testing.T) {
	t.Parallel()
	w := served(t)
	holds := func() string {
		users, err := Of(t.Context(), w, w.tls.Cluster)
		if err != nil || len(users) != 1 || users[0].Name != "web/dns" {
			t.Fatalf("the users of the cluster are %v (%v)", users, err)
		}
		return users[0].Holds
	}
	load := func() string {
		s := w.tls.Certificate(state.ClientCertificate)
		return certs.ClientsLoad(w.tls.Bundle(state.ClientSide).Hash(),
			certs.IssuerID(w.tls.Authority(state.ClientSide), s))
	}
	if holds() != load() {
		t.Error("a rotation would wait for a user that is up to date")
	}
	former, next := w.pair(), pkitest.CA(t, "next", w.now)
	w.rotate(func(a *certs.StoredCA) { a.Next = next })
	if holds() == load() {
		t.Error("a rotation would not wait for the user")
	}
	w.reconcile()
	if holds() != load() || string(w.pair().Cert) != string(former.Cert) {
		t.Error("the user is behind, or got another certificate too early")
	}
	w.rotate(func(a *certs.StoredCA) {
		a.Previous = w.tls.Bundle(state.ClientSide)
		a.Signer, a.Next = a.Next, pki.Pair{}
		w.tls.CAs[state.ClientSide] = next
		w.tls.Certificates[state.ClientCertificate] = w.tls.Issue(state.ClientCertificate, w.now)
	})
	w.reconcile()
	if holds() != load() {
		t.Error("the user is behind after the new CA signs")
	}
	w.opens()
	first, err := pki.ParseCertificate(w.secret("dns-etcd").Data["ca.crt"])
	if err != nil || !strings.HasPrefix(first.Subject.CommonName, "next") {
		t.Errorf("the first CA is %v (%v), want the one that signs", first.Subject, err)
	}
	w.rotate(func(a *certs.StoredCA) { a.Previous = pki.Bundle{} })
	w.reconcile()
	w.opens()
	if bundle, _ := pki.ParseBundle(w.secret("dns-etcd").Data["ca.crt"]); len(bundle.Certificates()) != 1 {
		t.Errorf("the user still trusts %s", bundle)
	}
}

// Without the CA key nothing can be signed, but the existing certificate stays valid.
func TestCertificate_KeptWhileCAKeyIsLost(t *testing.T) {
	t.Parallel()
	w := served(t)
	before := w.pair()
	w.rotate(func(a *certs.StoredCA) { a.Signer.Key = nil })
	w.now = w.now.Add(300 * day)
	w.expect("True AccessGiven: up to date")
	if string(w.pair().Cert) != string(before.Cert) {
		t.Error("the certificate has changed")
	}
	if err := w.Delete(t.Context(), w.secret("dns-etcd")); err != nil {
		t.Fatal(err)
	}
	w.expect("False NoCertificate: the key of the client CA of EtcdCluster shop/demo is lost")
}
