package sim

import (
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcduser"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/test/advice"
)

// withUser has a Ready cluster with TLS, authentication and the EtcdUser web/app.
func withUser(t *testing.T, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, 3, append([]specEdit{managedTLS}, edits...)...)
	w.admitTenants()
	w.setAuthentication(true)
	w.applyUser("web", nil)
	w.steps(10)
	w.rest()
	return w
}

// certificates returns the certificates and CAs of all Secrets, by their names.
func (w *advised) certificates() map[string]string {
	found := map[string]string{}
	for _, s := range view[*corev1.Secret](w.store) {
		found[s.Name] = string(s.Data[corev1.TLSCertKey]) + string(s.Data["ca.crt"])
	}
	return found
}

// setSkew moves the operator to a node whose clock is ahead by that much.
func (w *advised) setSkew(skew time.Duration) {
	w.skew = skew
	w.restart(0)
}

func (w *advised) followClockSkew(beforeFix func()) {
	w.t.Helper()
	w.follow(advice.Follows(w.t, reasons.ClockSkew.Action), func(string) {
		w.wait(20 * time.Minute)
		if c := w.cluster(); meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionActionRequired).Reason != reasons.ClockSkew.Reason {
			w.t.Errorf("ActionRequired does not name the clock:\n%s", describeStatus(c))
		}
		beforeFix()
		w.setSkew(0)
	})
}

func TestClockSkew_ChangesNoCertificate(t *testing.T) {
	const day = 24 * time.Hour
	for _, skew := range []time.Duration{8 * time.Hour, -8 * time.Hour, 250 * day, 400 * day, -400 * day, 11 * 365 * day} {
		t.Run(skew.String(), func(t *testing.T) {
			w := withUser(t)
			before, pod := w.certificates(), w.pod("demo-0").UID
			unchanged := func() {
				if !maps.Equal(before, w.certificates()) || w.pod("demo-0").UID != pod {
					t.Error("a certificate or a Pod was replaced")
				}
			}
			w.setSkew(skew)
			w.followClockSkew(unchanged)
			unchanged()
		})
	}
}

func TestClockSkew_NewCluster(t *testing.T) {
	w := emptyWorld(t, 3)
	w.setSkew(8 * time.Hour)
	w.apply(3, managedTLS)
	w.followClockSkew(func() {})
}

// An operator on the API server's node cannot notice that their clock is wrong.
func TestClockSkew_SharedWithAPIServer(t *testing.T) {
	w := atRestWith(t, 3, managedTLS)
	w.apiSkew = 250 * 24 * time.Hour
	w.setSkew(w.apiSkew)
	if w.wait(3 * time.Minute); w.isReady() {
		t.Fatal("the members accept certificates that are not valid yet")
	}
	w.apiSkew = 0
	w.setSkew(0)
	w.wait(3 * time.Minute)
	w.failures = nil // certificates were rejected until now
	w.rest()
}

func TestRenewal_ReportsReloadDeadline(t *testing.T) {
	const day = 24 * time.Hour
	w := withUser(t)
	w.operators[0].secrets.Metrics = etcduser.NewMetrics(w.registry)
	expiry := func(ns, name string) time.Time {
		s, _ := get[*corev1.Secret](w.store, ns, name)
		return w.verifier.leaf(leaf{string(s.Data[corev1.TLSCertKey]), string(s.Data[corev1.TLSPrivateKeyKey])}).NotAfter
	}
	current := func() [2]time.Time {
		return [2]time.Time{expiry(namespace, "demo-client-tls"), expiry("web", "app-etcd")}
	}
	expectAfter := func(d time.Duration, events int, want [2]time.Time) {
		t.Helper()
		w.now, w.statuses = w.now.Add(d), &strings.Builder{}
		w.steps(10)
		u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app")
		metrics := []string{"quorate_previous_client_certificate", "quorate_user_previous_certificate"}
		for i, got := range []*metav1.Time{w.cluster().Status.TLS.PreviousClientCertificateExpires, u.Status.PreviousCertificateExpires} {
			metric := w.gauge(metrics[i] + "_expiry_timestamp_seconds")
			if got == nil || !got.Time.Equal(want[i]) || int64(metric) != want[i].Unix() {
				t.Fatalf("%s: the status has %v and the metric %.0f, want %s", metrics[i], got, metric, want[i])
			}
			if events > 0 && !strings.Contains(w.statuses.String(), certs.ReplacedNote(got)) {
				t.Errorf("no event names %s", got)
			}
		}
		if got := strings.Count(w.statuses.String(), "Event Normal "+certs.ReasonReplaced); got != events {
			t.Errorf("got %d events, want %d", got, events)
		}
	}
	first := current()
	expectAfter(244*day, 2, first)
	t.Log("another renewal does not postpone the deadline")
	w.annotate(v1alpha1.AnnotationRenewCertificates, w.now.Add(time.Hour).Format(time.RFC3339))
	expectAfter(day, 2, first)
	t.Log("a missed deadline stays, and explains why clients fail")
	expectAfter(130*day, 0, first)
	expectAfter(120*day, 2, current())
}

// gauge returns the value of a metric with one series, or 0.
func (w *advised) gauge(name string) float64 {
	families, err := w.registry.Gather()
	must(err)
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetGauge().GetValue()
		}
	}
	return 0
}
