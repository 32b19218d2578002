package change

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

func TestRenewCertificates_AdviceIfNotOperatorIssued(t *testing.T) {
	for mode, want := range map[v1alpha1.TLSMode]string{
		v1alpha1.TLSDisabled: "demo has no certificates",
		v1alpha1.TLSSecrets:  "update the Secrets listed in spec.tls.secrets",
		v1alpha1.TLSCertManager: "kubectl delete secret -n shop demo-peer-issued demo-server-issued demo-client-issued " +
			"demo-operator-issued",
	} {
		cluster := clitest.Demo()
		cluster.Spec.TLS = &v1alpha1.TLSSpec{Mode: new(mode)}
		p, said := clitest.New(t, cluster, "")
		if err := renewCertificates(t.Context(), p, noWait, "demo"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q; said:\n%s", mode, err, want, said)
		}
		if now, err := p.Source.Cluster(t.Context(), p.Key("demo")); err != nil || len(now.Annotations) > 0 {
			t.Errorf("%s: the cluster was changed (%v)", mode, err)
		}
	}
}

func TestRenewedSince(t *testing.T) {
	asked := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		issued *metav1.Time
		reason string
		want   bool
	}{
		"the operator does not report the issue time":  {reason: v1alpha1.ReasonCertificatesValid},
		"one certificate is older":                     {issued: new(metav1.NewTime(asked.Add(-time.Minute))), reason: v1alpha1.ReasonCertificatesValid},
		"members still serve the previous certificate": {issued: new(metav1.NewTime(asked)), reason: v1alpha1.ReasonCertificateRenewing},
		"all is done": {issued: new(metav1.NewTime(asked)), reason: v1alpha1.ReasonCertificatesValid, want: true},
	} {
		cluster := clitest.Demo()
		cluster.Status.TLS = &v1alpha1.TLSStatus{CertificatesIssued: c.issued}
		cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionCertificatesValid, Reason: c.reason}}
		if got := renewedSince(cluster, asked); got != c.want {
			t.Errorf("%s: done is %t, want %t", name, got, c.want)
		}
	}
}
