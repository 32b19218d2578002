//go:build integration

package backups

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcdarchive"
	"github.com/quorate/quorate/controllers/etcdbackup"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/test/monitoring"
)

// wakingTime is how long members wait for their nodes and disks after a hibernation.
const wakingTime = 4 * time.Minute

// year adds to the world what only matters over days: hibernation, missed schedules, and the age of proofs.
type year struct {
	*world

	hibernated prometheus.Gauge
	// asleep is when the cluster was last hibernated, and scheduled when the CronJob last ran.
	asleep, scheduled time.Time
	proof             *report.Proof
	// disturbed is the time of the last edit or Job.
	disturbed time.Time
}

func TestYear_HealthyArchiveRaisesNoAlert(t *testing.T) {
	t.Parallel()
	for name, schedule := range map[string]string{"continuous": "", "snapshots on weekdays": "0 2 * * 1-5"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, registry := newWorld(t), prometheus.NewRegistry()
			y := &year{world: w, scheduled: w.now, hibernated: prometheus.NewGauge(prometheus.GaugeOpts{
				Name: "quorate_cluster_hibernated", ConstLabels: prometheus.Labels{"namespace": namespace, "name": "demo"},
			})}
			registry.MustRegister(y.hibernated)
			w.archives.Metrics, w.backups.Metrics = etcdarchive.NewMetrics(registry), etcdbackup.NewMetrics(registry)
			w.archives.Query, w.cronStopped = y.queryWithProof, true // runSchedule takes over
			if schedule != "" {
				w.schedule(schedule)
			}
			w.archiving().create(etcdBackup())
			monitoring.Year{Start: w.now, Metrics: registry, Begin: y.begin, Pass: y.pass}.Run(t)
			if !w.is(v1alpha1.ConditionReady) || !w.is(v1alpha1.ConditionProven) {
				t.Errorf("got %+v and %+v", w.condition(v1alpha1.ConditionReady), w.condition(v1alpha1.ConditionProven))
			}
		})
	}
}

func (y *year) begin(use monitoring.Use) {
	y.disturbed = y.now
	edit(y.world, cluster(), func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = new(use == monitoring.Hibernated) })
}

func (y *year) pass(use monitoring.Use, d time.Duration) {
	y.now, y.downReason = y.now.Add(d), ""
	y.hibernated.Set(0)
	switch {
	case use == monitoring.Hibernated:
		y.asleep, y.downReason = y.now, v1alpha1.ReasonHibernated
		y.hibernated.Set(1)
	case y.now.Sub(y.asleep) <= wakingTime:
		y.downReason = v1alpha1.ReasonWaking
	}
	y.etcdDown = y.downReason != ""
	y.runSchedule()
	if y.now.Sub(y.disturbed) < 15*time.Minute { // at rest, Kubernetes has nothing to do
		y.runKubernetes()
	}
	y.reconcile()
}

// runSchedule is the CronJob controller. It makes up for a missed run as soon as the CronJob is resumed, and deletes
// earlier Jobs.
func (y *year) runSchedule() {
	c := keeper()
	y.has(c)
	schedule, err := cron.ParseStandard(c.Spec.Schedule)
	if y.must(err); *c.Spec.Suspend || schedule.Next(y.scheduled).After(y.now) {
		return
	}
	var all batchv1.JobList
	y.must(y.List(y.t.Context(), &all))
	for i := range all.Items {
		y.remove(&all.Items[i])
	}
	for _, pod := range y.jobPods() {
		y.remove(&pod)
	}
	y.scheduled, y.disturbed = y.now, y.now
	y.runCronJob()
}

func (y *year) jobPods() (found []corev1.Pod) {
	var pods corev1.PodList
	y.must(y.List(y.t.Context(), &pods))
	for _, pod := range pods.Items {
		if pod.Name != archiverPod {
			found = append(found, pod)
		}
	}
	return found
}

// queryWithProof adds the proof that each successful Job stores.
func (y *year) queryWithProof(ctx context.Context, address string, after time.Time) (report.Report, error) {
	for _, pod := range y.jobPods() {
		if pod.Status.Phase == corev1.PodSucceeded {
			y.proof = &report.Proof{Revision: 7, Etcd: "3.6.16", At: pod.CreationTimestamp.Time}
		}
	}
	r, err := y.query(ctx, address, after)
	r.Proof = y.proof
	return r, err
}
