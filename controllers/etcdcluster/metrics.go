package etcdcluster

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/memory"
	"github.com/quorate/quorate/internal/operator/status"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Metrics holds the metrics of the clusters and of the operator's steps. A cluster's values are replaced atomically, so
// a scrape never sees a partial update. They are removed when the cluster is deleted.
type Metrics struct {
	measured memory.PerCluster[gaugeValues]
	// reported is when each cluster was last observed and its status was up to date.
	reported memory.PerCluster[time.Time]
	steps    *prometheus.CounterVec
}

// NewMetrics registers the metrics.
func NewMetrics(registry prometheus.Registerer) *Metrics {
	m := &Metrics{steps: prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "quorate", Name: "steps_total",
		Help: "Number of steps that the operator executed, by step type and result (done, later, failed).",
	}, []string{"step", "result"})}
	registry.MustRegister(m.steps, m)
	return m
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(out chan<- *prometheus.Desc) {
	for _, g := range clusterGauges {
		out <- g.desc
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(out chan<- prometheus.Metric) {
	for cluster, all := range m.measured.All() {
		all.collect(cluster, out)
	}
	for cluster, at := range m.reported.All() {
		gaugeValues{{of: clusterObserved}: float64(at.Unix())}.collect(cluster, out)
	}
}

func (m *Metrics) countStep(s steps.Step, err error, later bool) {
	result := "done"
	switch {
	case later:
		result = "later"
	case err != nil:
		result = "failed"
	}
	m.steps.WithLabelValues(stepName(s), result).Inc()
}

// setClusterMetrics replaces the values of the cluster.
func (m *Metrics) setClusterMetrics(c *state.Cluster, report status.Report) {
	m.measured.Keep(client.ObjectKeyFromObject(c.Object).String(), computeClusterMetrics(c, report))
}

// markFirstSeen records when a cluster was first seen, so that an alert fires if it is never reconciled successfully.
func (m *Metrics) markFirstSeen(cluster client.ObjectKey, now time.Time) {
	if m.reported.Of(cluster.String()).IsZero() {
		m.reported.Keep(cluster.String(), now)
	}
}

// clusterCount is the number of clusters.
func (m *Metrics) clusterCount() int { return m.reported.Count() }

// markReported records that the status reflects the observation made at that time.
func (m *Metrics) markReported(cluster client.ObjectKey, observed time.Time) {
	m.reported.Keep(cluster.String(), observed)
}

func (m *Metrics) forget(cluster client.ObjectKey) {
	m.measured.Forget(cluster.String())
	m.reported.Forget(cluster.String())
}

// markSpecUnreadable replaces the values of a cluster whose spec cannot be read, because they may be outdated.
func (m *Metrics) markSpecUnreadable(cluster client.ObjectKey) {
	m.forget(cluster)
	all := gaugeValues{}
	all.set(clusterCondition, 1, v1alpha1.ConditionActionRequired, "True")
	all.set(clusterCondition, 1, v1alpha1.ConditionReady, "False")
	all.set(clusterCondition, 1, v1alpha1.ConditionAvailable, "Unknown")
	all.set(clusterBlocked, 1, v1alpha1.ReasonInvalidSpec)
	all.set(clusterNeedsAction, 1, v1alpha1.ReasonInvalidSpec)
	m.measured.Keep(cluster.String(), all)
}
