package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/robfig/cron/v3"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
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
	if claim := pvc(""); w.has(claim) && claim.Spec.VolumeName == "" &&
		w.has(&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: *claim.Spec.StorageClassName}}) {
		edit(w, claim, func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "volume" })
	}
	w.runDeployment()
	if c := keeper(); w.has(c) && !*c.Spec.Suspend && !w.cronStopped && c.Spec.TimeZone != nil { // tests start restore tests themselves
		if s, err := cron.ParseStandard(c.Spec.Schedule); err == nil && !s.Next(w.now.Add(-tick)).After(w.now) {
			w.runCronJob()
		}
	}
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

// runCluster reports the cluster as Ready if its members can run with its spec.
func (w *world) runCluster() {
	c := cluster()
	if !w.has(c) {
		return
	}
	available, ready := metav1.ConditionTrue, metav1.ConditionTrue
	if w.etcdDown {
		available = metav1.ConditionFalse
	}
	if w.etcdDown || len(member.Validate(c, *c.Status.Version)) > 0 || member.PodTemplateSpec(c).NodeSelector["pool"] == "typo" {
		ready = metav1.ConditionFalse
	}
	c.Status.ClusterID = new(metadata.FormatID(w.clusterID))
	for _, condition := range []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: available, Reason: w.downReason},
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
	if pod.Spec.NodeName = ""; exists && (!ours || !equality.Semantic.DeepEqual(pod.Spec, d.Spec.Template.Spec) ||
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

// runCronJob is kubectl create job --from.
func (w *world) runCronJob() {
	c := keeper()
	w.has(c)
	job := &batchv1.Job{ObjectMeta: named(fmt.Sprint("demo-", w.now.Unix())), Spec: c.Spec.JobTemplate.Spec}
	job.Labels = c.Spec.JobTemplate.Labels
	w.must(client.IgnoreAlreadyExists(w.Create(w.t.Context(), job)))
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
			job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
		case corev1.PodFailed:
			job.Status.Failed++
		default:
		}
	}
	if job.Status.Failed > *job.Spec.BackoffLimit {
		job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobFailed, Status: corev1.ConditionTrue}}
	}
	w.must(w.Status().Update(w.t.Context(), job))
}

// runPod schedules the Pod, and runs its program.
func (w *world) runPod(pod *corev1.Pod) {
	status, claim := corev1.PodStatus{Phase: corev1.PodPending}, pvc("")
	unschedulable := func(why string) []corev1.PodCondition {
		return []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes are available: " + why,
		}}
	}
	switch {
	case !w.has(claim) || claim.Spec.VolumeName == "":
		status.Conditions = unschedulable("pod has unbound immediate PersistentVolumeClaims")
	case pod.Spec.NodeSelector["pool"] == "typo":
		status.Conditions = unschedulable("3 node(s) didn't match Pod's node affinity/selector")
	case pod.Spec.Containers[0].Resources.Requests.Memory().Value() > 64<<30:
		status.Conditions = unschedulable("3 Insufficient memory")
	case w.nodeFull && w.mustJoin(pod), w.noRetry && len(pod.Status.Conditions) > 0 && pod.Labels["retry"] == "":
		status.Conditions = unschedulable("1 Insufficient cpu, 2 node(s) didn't match pod affinity rules. preemption: no")
	default:
		pod.Spec.NodeName, status = "node", w.runProgram(pod)
		w.must(w.Update(w.t.Context(), pod))
	}
	pod.Status = status
	w.must(w.Status().Update(w.t.Context(), pod))
}

func (w *world) runProgram(pod *corev1.Pod) corev1.PodStatus {
	end := &corev1.ContainerStateTerminated{StartedAt: metav1.NewTime(w.now), FinishedAt: metav1.NewTime(w.now)}
	if was := pod.Status.ContainerStatuses; len(was) > 0 && was[0].State.Running != nil {
		end.StartedAt = was[0].State.Running.StartedAt
	}
	container := corev1.ContainerStatus{Name: jobs.ArchiveContainer}
	status := corev1.PodStatus{Phase: corev1.PodFailed, PodIP: "192.0.2.1"}
	switch err := w.errorOf(pod); {
	case w.killed(pod):
		end.ExitCode, end.Reason = 137, "OOMKilled"
	case err != nil:
		end.ExitCode, end.Message = int32(max(1, archive.FaultOf(err))), "quorate-archive: "+err.Error()
	default:
		if pod.Name != archiverPod {
			w.storeCopy()
		}
		made, err := json.Marshal(report.Made{
			Lineage: "l", Revision: 7, Time: w.now, From: w.now, Etcd: "3.6.16", KeyIDs: w.keyIDs(), Locked: w.locked(),
		})
		w.must(err)
		status.Phase, end.Message = corev1.PodSucceeded, string(made)
	}
	switch {
	case pod.Name != archiverPod && !w.hangs:
		container.State.Terminated = end
	case w.killed(pod):
		status.Phase, container.LastTerminationState.Terminated = corev1.PodRunning, end
	default:
		status.Phase, container.State.Running = corev1.PodRunning, &corev1.ContainerStateRunning{StartedAt: end.StartedAt}
	}
	status.ContainerStatuses = []corev1.ContainerStatus{container}
	return status
}

func (w *world) killed(pod *corev1.Pod) bool {
	limit := pod.Spec.Containers[0].Resources.Limits.Memory()
	return !limit.IsZero() && limit.Value() < w.needs
}

// errorOf is the error that the program in the Pod gets.
func (w *world) errorOf(pod *corev1.Pod) error {
	claim := pvc("")
	w.has(claim)
	switch {
	case w.etcdDown && pod.Labels[metadata.ComponentLabel] != jobs.ComponentArchiveKeeper: // that reads only the store
		return archive.ErrNoEtcd
	case w.used > claim.Spec.Resources.Requests.Storage().Value():
		return &store.Failure{Err: fmt.Errorf("write .unfinished-%d: %w", w.now.Unix(), syscall.ENOSPC)}
	case w.owner != 0 && w.owner != ptr.Deref(pod.Spec.SecurityContext.RunAsUser, 0):
		return &store.Failure{Err: syscall.EACCES}
	default:
		return w.failure
	}
}

// query is the archiver's report.
func (w *world) query(context.Context, string, time.Time) (report.Report, error) {
	pod := &corev1.Pod{ObjectMeta: named(archiverPod)}
	if !w.has(pod) || w.isolated || w.killed(pod) {
		return report.Report{}, errors.New("query the archiver: no response")
	}
	var r report.Report
	if w.failure == nil {
		w.uploaded = max(w.uploaded, w.received)
	}
	r.Revision, r.Received = w.uploaded, w.received
	if err := w.errorOf(pod); err != nil {
		r.Problem, r.Fault, r.Blocked = err.Error(), archive.FaultOf(err), true
	} else if !w.hangs {
		w.stored = w.now
	}
	if r.Until = w.stored; !r.Until.IsZero() {
		command := strings.Join(pod.Spec.Containers[0].Command, " ")
		w.rivals = slices.DeleteFunc(w.rivals, func(rival report.Rival) bool {
			return !rival.Active && strings.Contains(command, "--supersedes="+rival.Lineage)
		})
		r.Lineage, r.From = "l", pod.CreationTimestamp.Time
		if r.Locked = w.locked(); len(w.copies) == 0 || r.NeedsKey() {
			w.storeCopy()
		}
		r.Rivalry = &report.Rivalry{Cluster: w.clusterID, Rivals: w.rivals, StartedEmpty: w.startedEmpty}
	}
	return r, nil
}
