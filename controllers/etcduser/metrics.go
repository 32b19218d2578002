package etcduser

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

// Metrics are the metrics of all EtcdUsers. A user's series are removed when it is deleted. A nil Metrics records
// nothing.
type Metrics struct {
	info, condition, notReady, expiry, renewal, previous *prometheus.Desc
	// series holds each user's []prometheus.Metric. They are replaced together, so that a scrape never sees a gap and
	// the cost does not grow with the number of users.
	series sync.Map
}

// NewMetrics registers the metrics.
func NewMetrics(registry prometheus.Registerer) *Metrics {
	gauge := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("quorate_user_"+name, help, append([]string{"namespace", "name"}, labels...), nil)
	}
	m := &Metrics{
		info: gauge("info", "Always 1. The labels name the user's EtcdCluster.", "cluster_namespace", "cluster",
			"etcd_cluster"), // many collectors overwrite the label cluster
		condition: gauge("condition", "1 for each status condition, labeled with its status: True, False or Unknown.",
			"condition", "status"),
		notReady: gauge("not_ready", "1 while the user is not ready, labeled with the reason.", "reason"),
		expiry: gauge("certificate_expiry_timestamp_seconds",
			"Unix time at which the first certificate in the user's Secrets expires."),
		renewal: gauge("certificate_renewal_timestamp_seconds", "Unix time at which that certificate is due for renewal."),
		previous: gauge("previous_certificate_expiry_timestamp_seconds",
			"Unix time by which the application must have reloaded its certificate after the last renewal."),
	}
	registry.MustRegister(m)
	return m
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{m.info, m.condition, m.notReady, m.expiry, m.renewal, m.previous} {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(out chan<- prometheus.Metric) {
	for _, value := range m.series.Range {
		series, _ := value.([]prometheus.Metric)
		for _, one := range series {
			out <- one
		}
	}
}

func (m *Metrics) set(u *v1alpha1.EtcdUser) {
	if m == nil {
		return
	}
	var series []prometheus.Metric
	add := func(desc *prometheus.Desc, value float64, labels ...string) {
		labels = append([]string{u.Namespace, u.Name}, labels...)
		series = append(series, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...))
	}
	cluster := certs.ClusterOfUser(u)
	add(m.info, 1, cluster.Namespace, cluster.Name, cluster.Name)
	for _, c := range u.Status.Conditions {
		add(m.condition, 1, c.Type, string(c.Status))
		if c.Type == v1alpha1.ConditionReady && c.Status != metav1.ConditionTrue {
			add(m.notReady, 1, c.Reason)
		}
	}
	if at := u.Status.CertificateExpires; at != nil {
		add(m.expiry, float64(at.Unix()))
	}
	if at := u.Status.PreviousCertificateExpires; at != nil {
		add(m.previous, float64(at.Unix()))
	}
	// No renewal is due while the cluster is hibernated.
	ready := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady)
	if at := u.Status.CertificateRenewal; at != nil && (ready == nil || ready.Reason != v1alpha1.ReasonHibernated) {
		add(m.renewal, float64(at.Unix()))
	}
	m.series.Store(client.ObjectKeyFromObject(u), series)
}

func (m *Metrics) forget(user types.NamespacedName) {
	if m != nil {
		m.series.Delete(user)
	}
}
