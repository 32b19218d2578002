//go:build integration

package sim

import (
	"maps"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcduser"
	"github.com/quorate/quorate/test/monitoring"
	"github.com/quorate/quorate/test/scope"
)

func TestYear_HealthyClusterRaisesNoAlert(t *testing.T) {
	const day = 24 * time.Hour
	// With 30 and 365 days, a renewal is due during a hibernation. With 9 and 30, a user's certificate expires in one.
	for _, lifetime := range scope.Choose([]time.Duration{9 * day}, []time.Duration{30 * day, 365 * day}) {
		t.Run(lifetime.String(), func(t *testing.T) {
			w := withUser(t, func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CertificateLifetime = &metav1.Duration{Duration: lifetime} })
			w.operators[0].secrets.Metrics = etcduser.NewMetrics(w.registry)
			w.scrapeMembers()
			w.pass(time.Minute)
			objects, certificates, id := len(w.store.objects), w.certificates(), w.memberID("demo-0")
			hoursWithWrites := 0
			monitoring.Year{
				Start: w.now, Metrics: w.registry,
				Begin: func(use monitoring.Use) { w.hibernate(use == monitoring.Hibernated) },
				Pass: func(use monitoring.Use, d time.Duration) {
					writes := w.writes
					if w.pass(d); d == time.Hour && w.writes > writes {
						hoursWithWrites++
					}
					if use == monitoring.Busy || use == monitoring.Quiet && w.now.Hour() == 12 {
						put(w.world)
					}
				},
			}.Run(t)
			t.Logf("%d objects, and writes in %d hours without an edit", len(w.store.objects), hoursWithWrites)
			if !w.isReady() || len(w.store.objects) != objects || w.memberID("demo-0") != id {
				t.Errorf("want the same members and %d objects:\n%s", objects, describeStatus(w.cluster()))
			}
			// The cluster and its user each renew after two thirds of the lifetime.
			if most := 3 * monitoring.Days() / int(lifetime/day); hoursWithWrites > most {
				t.Errorf("want writes only for at most %d renewals", most)
			}
			if maps.Equal(certificates, w.certificates()) {
				t.Error("no certificate was renewed")
			}
		})
	}
}

func TestYear_OverwritesRaiseNoAlert(t *testing.T) {
	const overwrittenPerHour = 35 * mib // 10 kB/s
	c := newChurn(t, 3)
	c.scrapeMembers()
	c.round(0, time.Minute)
	monitoring.Year{
		Start: c.now, Metrics: c.registry,
		Pass: func(_ monitoring.Use, d time.Duration) {
			c.round(overwrittenPerHour, d-time.Minute)
			c.pass(time.Minute)
		},
	}.RunBusyMonth(t)
	c.neverStopped()
}

// scrapeMembers adds the series that Prometheus has for each member that it reaches.
func (w *advised) scrapeMembers() {
	up := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "up"}, []string{"job", "namespace", "name", "member"})
	w.registry.MustRegister(up)
	w.always(func() {
		up.Reset()
		for _, pod := range w.servingPods() {
			up.WithLabelValues("quorate-members", namespace, clusterName, pod.Name).Set(1)
		}
	})
}

// pass skips to the last minute of d, in which the operator works for as long as it has something to do.
func (w *advised) pass(d time.Duration) {
	end := w.now.Add(d)
	w.now = end.Add(-time.Minute)
	for writes := -1; w.now.Before(end) && (w.writes != writes || !w.isReady()); {
		writes = w.writes
		w.step(0)
	}
	w.now = end
	if w.platform(); w.failed() {
		w.t.FailNow()
	}
}
