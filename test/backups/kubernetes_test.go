package backups

import (
	"fmt"
	"time"

	"github.com/robfig/cron/v3"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const archiverPod = "demo-archiver-1"

func keeper() *batchv1.CronJob {
	return &batchv1.CronJob{ObjectMeta: named(jobs.ArchiveKeeperName("demo"))}
}

func archiver() *appsv1.Deployment {
	return &appsv1.Deployment{ObjectMeta: named(jobs.ArchiverName("demo"))}
}

// runKubernetes is one round of the cluster's controller, Kubernetes' controllers and the kubelet.
func (w *world) runKubernetes() {
	w.runCluster()
	w.collectGarbage()
	if claim := pvc(""); w.has(claim) && claim.Spec.VolumeName == "" &&
		w.has(&storagev1.StorageClass{Name: *claim.Spec.StorageClassName}) {
		edit(w, claim, func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "volume" })
	}
	w.runDeployment()
	w.runCronController()
	var all batchv1.JobList
	w.must(w.List(w.t.Context(), &all))
	for i := range all.Items {
		w.runJob(&all.Items[i])
	}
	var trials corev1.PodList
	w.must(w.List(w.t.Context(), &trials, client.MatchingLabels{metadata.ComponentLabel: jobs.ComponentArchiveTrial}))
	for i := range trials.Items {
		w.runPod(&trials.Items[i])
	}
}

// collectGarbage deletes the objects whose owner is gone, and the Jobs that have expired.
func (w *world) collectGarbage() {
	exists := map[types.UID]bool{}
	for _, obj := range w.list(&v1alpha1.EtcdArchiveList{}, &v1alpha1.EtcdBackupList{}, &appsv1.DeploymentList{},
		&batchv1.CronJobList{}, &batchv1.JobList{}, &corev1.PodList{}) {
		owner := metav1.GetControllerOf(obj)
		if job, isJob := obj.(*batchv1.Job); (isJob && w.hasExpired(job)) || (owner != nil && !exists[owner.UID]) {
			w.remove(obj)
			continue
		}
		exists[obj.GetUID()] = true
	}
}

func (w *world) hasExpired(job *batchv1.Job) bool {
	ttl, ends := job.Spec.TTLSecondsAfterFinished, job.Status.Conditions
	return ttl != nil && len(ends) > 0 && w.now.Sub(ends[0].LastTransitionTime.Time).Seconds() > float64(*ttl)
}

// runCluster hibernates or wakes the cluster unless it is paused, and reports it as Ready if its members can run with
// its spec.
func (w *world) runCluster() {
	c := cluster()
	if !w.has(c) {
		return
	}
	if !ptr.Deref(c.Spec.Paused, false) {
		w.stopped = ptr.Deref(c.Spec.Hibernated, false)
	}
	available, ready, reason := metav1.ConditionTrue, metav1.ConditionTrue, w.downReason
	if w.etcdDown || w.stopped {
		available = metav1.ConditionFalse
	}
	if w.stopped {
		reason = v1alpha1.ReasonHibernated
	}
	if w.etcdDown || len(member.Validate(c, *c.Status.Version)) > 0 || member.PodTemplateSpec(c).NodeSelector["pool"] == "typo" {
		ready = metav1.ConditionFalse
	}
	c.Status.ClusterID = new(metadata.FormatID(w.clusterID))
	for _, condition := range []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: available, Reason: reason},
		{Type: v1alpha1.ConditionReady, Status: ready, ObservedGeneration: c.Generation},
	} {
		condition.LastTransitionTime = metav1.NewTime(w.now)
		meta.SetStatusCondition(&c.Status.Conditions, condition)
	}
	w.must(w.Update(w.t.Context(), c))
}

// runDeployment keeps one Pod, and recreates it when the template changes.
func (w *world) runDeployment() {
	d, pod := archiver(), &corev1.Pod{ObjectMeta: named(archiverPod)}
	ours := w.has(d) && len(d.Spec.Template.Spec.Containers) > 0 && ptr.Deref(d.Spec.Replicas, 1) > 0
	exists := w.has(pod)
	unscheduled := pod.Spec
	if unscheduled.NodeName = ""; exists && (!ours || !equality.Semantic.DeepEqual(unscheduled, d.Spec.Template.Spec) ||
		!equality.Semantic.DeepEqual(pod.Annotations, d.Spec.Template.Annotations)) {
		w.remove(pod)
		exists = false
	}
	if ours && !exists {
		if pod = w.createPod(archiverPod, d.Spec.Template, nil); pod == nil {
			d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue}}
			w.must(w.Status().Update(w.t.Context(), d))
			return
		}
		w.archivers, w.stored, w.received = w.archivers+1, time.Time{}, 0
	}
	if ours {
		w.runPod(pod)
	}
}

// createPod returns nil if the Pod is not admitted.
func (w *world) createPod(name string, template corev1.PodTemplateSpec, owners []metav1.OwnerReference) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: named(name), Spec: template.Spec}
	pod.Labels, pod.Annotations, pod.OwnerReferences = template.Labels, template.Annotations, owners
	if w.Create(w.t.Context(), pod) != nil {
		return nil
	}
	return pod
}

// runCronController starts the scheduled Jobs. It makes up for a missed run, and waits only for its own last Job.
func (w *world) runCronController() {
	c := keeper()
	if !w.has(c) || *c.Spec.Suspend || w.cronStopped || (c.Spec.TimeZone == nil && !w.schedulesTests) {
		return
	}
	since, last := c.CreationTimestamp.Time, w.lastScheduledJob()
	if w.lastRun.After(since) {
		since = w.lastRun
	}
	schedule, err := cron.ParseStandard(c.Spec.Schedule)
	if w.must(err); schedule.Next(since).After(w.now) {
		return
	}
	if w.has(last) {
		if len(last.Status.Conditions) == 0 {
			return
		}
		w.remove(last)
	}
	if w.createJob(c, fmt.Sprint(c.Name, "-", w.now.Unix())) {
		w.lastRun = w.now
	}
}

func (w *world) lastScheduledJob() *batchv1.Job {
	return &batchv1.Job{ObjectMeta: named(fmt.Sprint(keeper().Name, "-", w.lastRun.Unix()))}
}

// cronStatus is not stored, so that only the operator's writes change the CronJob's resource version.
func (w *world) cronStatus(c *batchv1.CronJob) (s batchv1.CronJobStatus) {
	if w.lastRun.After(c.CreationTimestamp.Time) {
		s.LastScheduleTime = new(metav1.NewTime(w.lastRun))
	}
	if last := w.lastScheduledJob(); w.has(last) && metav1.IsControlledBy(last, c) && len(last.Status.Conditions) == 0 {
		s.Active = []corev1.ObjectReference{{Name: last.Name, UID: last.UID}}
	}
	return s
}

// runCronJob is kubectl create job --from.
func (w *world) runCronJob() {
	if c := keeper(); w.has(c) {
		w.createJob(c, fmt.Sprint("demo-", w.now.Unix()))
	}
}

// createJob returns false if the Job is not admitted.
func (w *world) createJob(c *batchv1.CronJob, name string) bool {
	job := &batchv1.Job{ObjectMeta: named(name), Spec: c.Spec.JobTemplate.Spec}
	job.Labels = c.Spec.JobTemplate.Labels
	job.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(c, batchv1.SchemeGroupVersion.WithKind("CronJob"))}
	err := w.Create(w.t.Context(), job)
	if apierrors.IsForbidden(err) {
		return false
	}
	w.must(client.IgnoreAlreadyExists(err))
	return true
}

// runJob makes one attempt in each round.
func (w *world) runJob(job *batchv1.Job) {
	if len(job.Status.Conditions) > 0 {
		return
	}
	job.Status.StartTime = &job.CreationTimestamp
	pod := &corev1.Pod{ObjectMeta: named(fmt.Sprint(job.UID, "-", job.Status.Failed))}
	if !w.has(pod) {
		owner := metav1.NewControllerRef(job, batchv1.SchemeGroupVersion.WithKind("Job"))
		pod = w.createPod(pod.Name, job.Spec.Template, []metav1.OwnerReference{*owner})
	}
	if pod != nil {
		w.runPod(pod)
		switch pod.Status.Phase {
		case corev1.PodSucceeded:
			job.Status.CompletionTime = new(metav1.NewTime(w.now))
			job.Status.Conditions = []batchv1.JobCondition{{
				Type: batchv1.JobComplete, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.now),
			}}
		case corev1.PodFailed:
			job.Status.Failed++
		default:
		}
	}
	if job.Status.Failed > *job.Spec.BackoffLimit {
		w.failJob(job, batchv1.JobReasonBackoffLimitExceeded)
	}
	w.must(w.Status().Update(w.t.Context(), job))
}

// runPod schedules the Pod, and runs its program.
func (w *world) runPod(pod *corev1.Pod) {
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return
	}
	status, claim := corev1.PodStatus{Phase: corev1.PodPending}, pvc("")
	unschedulable := func(why string) []corev1.PodCondition {
		return []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes are available: " + why,
		}}
	}
	switch {
	case !w.has(claim) || claim.Spec.VolumeName == "":
		status.Conditions = unschedulable("pod has unbound immediate PersistentVolumeClaims")
	case w.noNodes && pod.Spec.NodeName == "", pod.Spec.NodeSelector["pool"] == "typo":
		status.Conditions = unschedulable("3 node(s) didn't match Pod's node affinity/selector")
	case pod.Spec.Containers[0].Resources.Requests.Memory().Value() > 64<<30:
		status.Conditions = unschedulable("3 Insufficient memory")
	case w.nodeFull && w.mustJoin(pod), w.noRetry && len(pod.Status.Conditions) > 0 && pod.Labels["retry"] == "":
		status.Conditions = unschedulable("1 Insufficient cpu, 2 node(s) didn't match pod affinity rules. preemption: no")
	case w.hasBinaryEnvironment(pod):
		pod.Spec.NodeName = "node"
		w.must(w.Update(w.t.Context(), pod))
		status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: notText()}}
	default:
		pod.Spec.NodeName, status = "node", w.runProgram(pod)
		w.must(w.Update(w.t.Context(), pod))
	}
	pod.Status = status
	w.must(w.Status().Update(w.t.Context(), pod))
}
