package etcdarchive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/httpclient"
	"github.com/quorate/quorate/internal/operator/backups"
)

const (
	askTimeout = 5 * time.Second
	// recentCrash is twice the kubelet's longest back-off.
	recentCrash = 10 * time.Minute
)

// readPods reads the archive's Pods, and the Jobs that they belong to. The Pods are read live unless all Jobs have
// finished, because a Job may be deleted if its Pod does not run.
func (r *Reconciler) readPods(
	ctx context.Context, reader client.Reader, a *v1alpha1.EtcdArchive, seen *observation,
) (err error) {
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, client.InNamespace(a.Namespace), client.MatchingLabels{
		jobs.LabelArchive: a.Name,
	}); err != nil {
		return fmt.Errorf("list the archive's Pods: %w", err)
	}
	seen.pods = pods.Items
	seen.jobs, err = r.readJobs(ctx, a, pods.Items)
	unfinished := func(j backups.Job) bool { return !j.Is(batchv1.JobComplete) && !j.Is(batchv1.JobFailed) }
	if reader == r.Cache && reader != r.Live && slices.ContainsFunc(seen.jobs, unfinished) {
		return r.readPods(ctx, r.Live, a, seen)
	}
	return err
}

// ask observes the archive's Pods: what they report, or why they do not run.
func (r *Reconciler) ask(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) (err error) {
	if a.Spec.Snapshots != nil {
		seen.snapshots(a, seen.pods)
		seen.waiting = r.heldUpJob(ctx, a, jobs.ComponentArchiveSnapshot, seen)
	} else {
		err = r.askContinuous(ctx, a, seen)
	}
	seen.size = backups.ReadDestination(ctx, r.Live, a, seen.withFullVolume()).Size
	return err
}

// withFullVolume is the archiver's failure if a full volume has caused it, and otherwise the last Job's failure.
func (o observation) withFullVolume() *backups.Failure {
	if o.stopped != nil && o.stopped.Fault == report.FaultVolumeFull {
		return o.stopped
	}
	return o.failed
}

func (r *Reconciler) askContinuous(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) (err error) {
	for _, pod := range ofComponent(seen.pods, jobs.ComponentArchiveKeeper) {
		seen.recordRestoreTest(*pod)
	}
	archivers := ofComponent(seen.pods, jobs.ComponentArchiver)
	for _, pod := range archivers {
		if seen.report == nil {
			r.askArchiver(ctx, pod, seen)
			seen.restarting = seen.archiverSpec != "" && jobs.HelperSpec(pod) != seen.archiverSpec
		}
	}
	if len(archivers) == 0 {
		if seen.waiting, err = r.refusedArchiver(ctx, a); err != nil {
			return err
		}
	}
	seen.restoreTestProblem = r.heldUpJob(ctx, a, jobs.ComponentArchiveKeeper, seen)
	return nil
}

// ofComponent selects Pods that are not being deleted.
func ofComponent(pods []corev1.Pod, component string) []*corev1.Pod {
	var selected []*corev1.Pod
	for i := range pods {
		if pods[i].Labels[metadata.ComponentLabel] == component && pods[i].DeletionTimestamp == nil {
			selected = append(selected, &pods[i])
		}
	}
	return selected
}

// askArchiver reads an archiver's report, or finds out why there is none.
func (r *Reconciler) askArchiver(ctx context.Context, pod *corev1.Pod, seen *observation) {
	if pod.Status.Phase != corev1.PodRunning || pod.Status.PodIP == "" { // an evicted one has a successor
		seen.waiting = cmp.Or(diagnosis.New(r.Live).Pending(ctx, pod, seen.now), seen.waiting)
		return
	}
	query := r.Query
	if query == nil {
		query = queryArchiver
	}
	got, err := report.Report{}, seen.silent[pod.Name]
	if err == nil {
		got, err = query(ctx, net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(jobs.ArchiverPort)), seen.kept)
		seen.silent[pod.Name] = err
	}
	crash := backups.LastFailure(pod)
	switch {
	case crash != nil && seen.now.Sub(crash.At) < recentCrash && got.Until.IsZero() && got.Problem == "":
		seen.stopped = crash // also while it runs again, until it has stored something
	case err != nil:
		seen.waiting = cmp.Or(reasons.ForHelper(reasons.OfPod(pod), pod.Labels[jobs.LabelArchived]),
			new(reasons.Of(v1alpha1.ReasonArchiverNotRunning).With(err.Error()).
				Do(reasons.AllowArchiverPort.With(jobs.ArchiverPort))))
	default:
		seen.report, seen.stopped = &got, nil
		if got.Problem != "" {
			seen.stopped = &backups.Failure{Message: got.Problem, Fault: got.Fault, Pod: pod}
		}
	}
}

// refusedArchiver says why Kubernetes creates no Pod for the archiver, for example because of a quota; nil if it does.
// The Deployment only has the first reason, and by now there may be another one.
func (r *Reconciler) refusedArchiver(ctx context.Context, a *v1alpha1.EtcdArchive) (*reasons.Problem, error) {
	archiver := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: a.Namespace, Name: jobs.ArchiverName(a.Name)}
	if err := r.Client.Get(ctx, key, archiver); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read the archiver: %w", err)
	}
	if ptr.Deref(archiver.Spec.Replicas, 1) == 0 {
		return new(reasons.Of(v1alpha1.ReasonArchiverNotRunning).With("its Deployment was scaled to 0").
			Do(reasons.ResumeArchiver.With(key.Namespace, key.Name))), nil
	}
	var refusal error
	for _, c := range archiver.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			refusal = backups.Refusal(ctx, r.Client, archiver, archiver.Spec.Template)
		}
	}
	return backups.OfRefusal(refusal, a.Spec.ClusterName), nil
}

// heldUpJob says why the Pod of one of the archive's Jobs is not created or does not start; nil if nothing is wrong.
func (r *Reconciler) heldUpJob(
	ctx context.Context, a *v1alpha1.EtcdArchive, component string, seen *observation,
) *reasons.Problem {
	for _, pod := range ofComponent(seen.pods, component) {
		if p := diagnosis.New(r.Live).Pending(ctx, pod, seen.now); p != nil {
			return p
		}
	}
	var refusal error
	for _, j := range seen.jobs {
		if refusal == nil && j.Labels[metadata.ComponentLabel] == component {
			refusal = backups.RefusedPod(ctx, r.Client, j.Job, seen.pods)
		}
	}
	return backups.OfRefusal(refusal, a.Spec.ClusterName)
}

// RefusedPod returns why Kubernetes rejects the Pod of a Job that has none, or "".
//
// Deprecated: The operator no longer uses it, and it is kept only for compatibility.
func RefusedPod(ctx context.Context, c client.Client, job *batchv1.Job, pods []corev1.Pod) string {
	if err := backups.RefusedPod(ctx, c, job, pods); err != nil {
		return err.Error()
	}
	return ""
}

// direct connects to a Pod directly, ignoring any proxy in the environment.
var direct = httpclient.New(&http.Transport{})

// queryArchiver asks an archiver. After is when the store last changed, as far as that is known.
func queryArchiver(ctx context.Context, address string, after time.Time) (r report.Report, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	url := "http://" + address + "/report?after=" + after.UTC().Format(time.RFC3339)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	response, err := direct.Do(request)
	if err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	if err := errors.Join(json.NewDecoder(response.Body).Decode(&r), response.Body.Close()); err != nil {
		return r, fmt.Errorf("query the archiver: %w", err)
	}
	return r, nil
}
