package act

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

const day = 24 * time.Hour

// A 90-day intermediate is renewed on day 60, and certificates are requested for a year. The user has to do nothing, no
// expired certificate is ever served, and no member restarts.
func TestCertManager_ReissuesBeforeIntermediateExpires(t *testing.T) {
	t.Parallel()
	c := kubetest.Cluster(v1alpha1.TLSCertManager)
	w := newWorld(t, kubetest.NewTLS(t, c, now), func(obj client.Object) client.Object {
		if _, cluster := obj.(*v1alpha1.EtcdCluster); cluster {
			return obj
		}
		return nil // nothing is there yet
	})
	issuer := &companyIssuer{world: w, now: now, root: pkitest.Root(t, "company", now, 10*365*day), asked: map[string]string{}}
	w.operator.Observer.Now = func() time.Time { return issuer.now }
	trust := ""
	for days := range 200 {
		seen, writes := (*state.Cluster)(nil), -1
		for writes < len(w.api.Writes) {
			writes = len(w.api.Writes)
			seen = w.keepCertificates()
			issuer.work()
		}
		if days == 0 {
			trust = seen.TLS.Trust
		}
		if trust == "" || seen.TLS.Trust != trust {
			t.Fatalf("day %d: the trust bundle is %q, was %q", days, seen.TLS.Trust, trust)
		}
		for _, name := range state.CertificateNames() {
			s := w.secret(certs.CertificateSecretName("demo", name))
			bundle, err := pki.ParseBundle(s.Data["ca.crt"])
			if err == nil {
				err = bundle.Verify(s.Data[corev1.TLSCertKey], x509.ExtKeyUsageClientAuth, issuer.now.Add(day))
			}
			if err != nil {
				t.Fatalf("day %d: the %s certificate is not valid for another day: %v", days, name, err)
			}
		}
		issuer.now = issuer.now.Add(day)
	}
	t.Logf("%d certificates were issued", issuer.issued)
	if most := 4 * 20; issuer.issued > most {
		t.Errorf("%d certificates were issued, want %d at most", issuer.issued, most)
	}
}

// keepCertificates runs the certificate steps once, and fails if they need action from the user.
func (w *world) keepCertificates() *state.Cluster {
	w.t.Helper()
	c := w.observe()
	d := plan.Next(c)
	for _, s := range d.Ensures {
		switch s.(type) {
		case steps.RequestCertificates, steps.SetAuthority, steps.PublishTrust, steps.PruneTrust, steps.PublishCertificate:
			if err := w.do(c, s); err != nil {
				w.t.Fatalf("%s: %v", s, err)
			}
		}
	}
	for _, said := range d.Problems {
		if certificates := said.Reason == v1alpha1.ReasonCertificateProblem; c.TLS.Usable() && certificates ||
			strings.Contains(said.Text(), "a CA in its chain") {
			w.t.Fatalf("%s: reported to the user: %s", c.Now, said.Text())
		}
	}
	return c
}

// companyIssuer simulates cert-manager with a ca issuer whose CA is an intermediate of a company's root. Like the real
// one, it puts the root into ca.crt and the intermediate after the certificate, lets certificates outlive the
// intermediate, and does not reissue them when it is renewed.
type companyIssuer struct {
	*world
	now      time.Time
	root, ca pki.Pair
	asked    map[string]string // the lifetime last issued, by Secret
	issued   int
}

func (i *companyIssuer) work() {
	if i.ca.Cert == nil || !i.now.Before(pki.RenewAt(pkitest.Certificate(i.t, i.ca))) {
		i.ca = pkitest.Intermediate(i.t, i.root, "since "+i.now.Format(time.DateOnly), i.now, 90*day)
	}
	for _, name := range state.CertificateNames() {
		request := i.request("demo-" + string(name))
		lifetime, _, _ := unstructured.NestedString(request.Object, "spec", "duration")
		s := certs.SourceSecretName(i.kept.Cluster, name)
		if i.asked[s] == lifetime && !i.due(s, request) {
			continue
		}
		i.issue(s, request, certs.CertificateRequest(i.kept.Cluster, name, nil, 0))
		i.asked[s] = lifetime
	}
}

func (i *companyIssuer) due(secret string, request *unstructured.Unstructured) bool {
	cert, err := pki.ParseCertificate(i.secret(secret).Data[corev1.TLSCertKey])
	if err != nil {
		i.t.Fatal(err)
	}
	return !i.now.Before(cert.NotAfter.Add(-i.duration(request, "renewBefore")))
}

func (i *companyIssuer) duration(request *unstructured.Unstructured, field string) time.Duration {
	text, _, _ := unstructured.NestedString(request.Object, "spec", field)
	d, err := time.ParseDuration(text)
	if err != nil {
		i.t.Fatalf("%s of %s: %v", field, request.GetName(), err)
	}
	return d
}

func (i *companyIssuer) issue(secret string, request *unstructured.Unstructured, r pki.Request) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: r.CommonName}, DNSNames: r.DNSNames, KeyUsage: x509.KeyUsageDigitalSignature,
		NotBefore: i.now, NotAfter: i.now.Add(i.duration(request, "duration")),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, ip := range r.IPs {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(ip))
	}
	leaf := pkitest.Sign(i.t, i.ca, template)
	i.issued++
	i.store(secret, request, map[string][]byte{
		corev1.TLSCertKey: slices.Concat(leaf.Cert, i.ca.Cert), corev1.TLSPrivateKeyKey: leaf.Key, "ca.crt": i.root.Cert,
	})
}

// store preserves existing owner references.
func (i *companyIssuer) store(secret string, request *unstructured.Unstructured, data map[string][]byte) {
	labels, _, _ := unstructured.NestedStringMap(request.Object, "spec", "secretTemplate", "labels")
	s := &corev1.Secret{Type: corev1.SecretTypeTLS, Data: data}
	s.Namespace, s.Name, s.Labels = "shop", secret, labels
	s.Annotations = map[string]string{issuedFor: request.GetName()}
	write := func() error { return i.api.Create(i.t.Context(), s) }
	if i.asked[secret] != "" {
		s.OwnerReferences = i.secret(secret).OwnerReferences
		write = func() error { return i.api.Update(i.t.Context(), s) }
	}
	if err := write(); err != nil {
		i.t.Fatalf("cert-manager writes Secret %s: %v", secret, err)
	}
}
