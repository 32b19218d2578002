package etcdarchive

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups/status"
)

// Metrics are the metrics of all archives. An archive's series are removed when it is deleted.
type Metrics struct {
	until, proven, gaps, stored *prometheus.GaugeVec
	interval, restoreTest       *prometheus.GaugeVec
	info, condition, newGaps    *prometheus.GaugeVec
}

// NewMetrics registers the metrics.
func NewMetrics(registry prometheus.Registerer) *Metrics {
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "quorate", Subsystem: "archive", Name: name, Help: help},
			append([]string{"namespace", "name"}, labels...))
		registry.MustRegister(g)
		return g
	}
	return &Metrics{
		until: gauge("recoverable_until_timestamp_seconds",
			"Unix time up to which all writes can be restored."),
		proven: gauge("proven_until_timestamp_seconds",
			"Unix time of the last successful restore test."),
		gaps: gauge("gaps", "Number of time ranges in the archive that cannot be restored."),
		newGaps: gauge("new_gaps",
			"Number of gaps that are still open or were found in the last 24 hours."),
		stored:      gauge("stored_bytes", "Size of the archive's current lineage in the store, in bytes."),
		interval:    gauge("interval_seconds", "Interval at which new writes are uploaded, in seconds."),
		restoreTest: gauge("rehearsal_interval_seconds", "Interval between restore tests, in seconds."),
		// Many collectors overwrite the label cluster with the name of the Kubernetes cluster.
		info: gauge("info", "Always 1, with the name of the archived cluster as a label.", "cluster", "etcd_cluster"),
		condition: gauge("condition", "1 for each condition of the status, with its status: True, False or Unknown.",
			"condition", "status"),
	}
}

// set updates an archive's metrics. Without a new report, the timestamps keep their last values, so that their age
// shows the problem. snapshots is the time between two snapshots; 0 if every revision is archived.
func (m *Metrics) set(a *v1alpha1.EtcdArchive, r *report.Report, snapshots time.Duration, now time.Time) {
	ns, name := a.Namespace, a.Name
	m.interval.WithLabelValues(ns, name).Set(cmp.Or(snapshots, jobs.ArchiveInterval(a)).Seconds())
	m.restoreTest.WithLabelValues(ns, name).Set(cmp.Or(snapshots, jobs.RestoreTestInterval(a)).Seconds())
	m.info.WithLabelValues(ns, name, a.Spec.ClusterName, a.Spec.ClusterName).Set(1)
	for _, c := range a.Status.Conditions {
		for _, other := range []string{"True", "False", "Unknown"} {
			if other != string(c.Status) {
				m.condition.DeleteLabelValues(ns, name, c.Type, other)
			}
		}
		m.condition.WithLabelValues(ns, name, c.Type, string(c.Status)).Set(1)
	}
	m.newGaps.WithLabelValues(ns, name).Set(float64(len(status.NewGaps(a.Status.Gaps, now))))
	if r == nil || r.Until.IsZero() {
		return
	}
	m.until.WithLabelValues(ns, name).Set(float64(r.Until.Unix()))
	if r.From.IsZero() { // the store was not listed yet
		return
	}
	m.gaps.WithLabelValues(ns, name).Set(float64(max(len(r.Holes)+r.OlderHoles, len(a.Status.Gaps))))
	m.stored.WithLabelValues(ns, name).Set(float64(r.Bytes))
	if r.Proof != nil {
		m.proven.WithLabelValues(ns, name).Set(float64(r.Proof.At.Unix()))
	}
}

func (m *Metrics) forget(archive types.NamespacedName) {
	for _, g := range []*prometheus.GaugeVec{
		m.until, m.proven, m.gaps, m.stored, m.interval, m.restoreTest, m.info, m.condition, m.newGaps,
	} {
		g.DeletePartialMatch(prometheus.Labels{"namespace": archive.Namespace, "name": archive.Name})
	}
}
