// Package etcdbackup takes one full copy for each EtcdBackup. It only reads from the cluster.
package etcdbackup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcdarchive"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/crd"
	"github.com/quorate/quorate/internal/operator/pages"
	"github.com/quorate/quorate/internal/operator/wiring"
)

const (
	// poll is how often the operator checks on what an EtcdBackup is waiting for.
	poll = 10 * time.Second
	// startLimit is how long after its creation an attempt may start. A later state is not the one that was asked for.
	// The Job's own deadline cannot do this: it would also end a large copy that started in time.
	startLimit = 30 * time.Minute
	// maxMessage bounds the message of a condition, in bytes.
	maxMessage = 2400
)

// Reconciler reconciles EtcdBackups.
type Reconciler struct {
	Client client.Client
	// Live reads Pods of archives, which are not cached.
	Live client.Reader
	// Image is the operator's image. EtcdRepository is the default repository of the etcd image. PlatformIDs lets the
	// platform assign the user IDs of Pods.
	Image          string
	EtcdRepository string
	PlatformIDs    bool
	// Manual is the base URL of the documentation that messages link to.
	Manual  pages.URL
	Metrics *Metrics
	// Now should be the API server's clock, which dates the creation. It may be nil.
	Now func() time.Time
}

func (r *Reconciler) now() time.Time {
	if r.Now == nil {
		return time.Now()
	}
	return r.Now()
}

// SetupWithManager registers the reconciler with the manager.
func SetupWithManager(mgr ctrl.Manager, r *Reconciler) error {
	if !crd.Installed(mgr, "EtcdBackup") || !crd.Installed(mgr, "EtcdArchive") {
		return nil
	}
	b := ctrl.NewControllerManagedBy(mgr).For(&v1alpha1.EtcdBackup{}).Owns(&batchv1.Job{}).WithOptions(wiring.Options())
	if err := b.Complete(r); err != nil {
		return fmt.Errorf("set up the controller of EtcdBackups: %w", err)
	}
	return nil
}

// +kubebuilder:rbac:groups=quorate.dev,resources=etcdbackups,verbs=get;list;watch
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdbackups/status,verbs=update
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdbackups/finalizers,verbs=update
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=list;watch;create;delete

// Reconcile takes the backup once, with a Job, and reports the result.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	b := &v1alpha1.EtcdBackup{}
	if err := r.Client.Get(ctx, req.NamespacedName, b); err != nil {
		if apierrors.IsNotFound(err) {
			r.Metrics.set(req.NamespacedName, nil)
			return ctrl.Result{}, nil // the keeper of the archive gives the copy up
		}
		return ctrl.Result{}, fmt.Errorf("read the EtcdBackup: %w", err)
	}
	r.Metrics.set(req.NamespacedName, b.Status.Conditions) // a status write triggers another reconcile
	is := ptr.Deref(meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
	switch {
	case !b.DeletionTimestamp.IsZero():
		return ctrl.Result{}, nil
	case is.Status == metav1.ConditionTrue, is.Reason == v1alpha1.ReasonNothingStored:
		return ctrl.Result{}, errors.Join(r.clear(ctx, b, jobs.BackupJobName(b.Name)),
			r.clear(ctx, b, jobs.RecallJobName(b.Name)))
	}
	seen, err := r.observe(ctx, b, jobs.BackupJobName(b.Name))
	if err == nil && seen.unreported { // that Job stays, as the record that a copy is stored
		seen, err = r.observe(ctx, b, jobs.RecallJobName(b.Name))
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	before := b.Status.DeepCopy()
	b.Status = status(b, seen, r.now())
	for i := range b.Status.Conditions {
		cond := &b.Status.Conditions[i]
		cond.Message = r.Manual.Explain(cond.Reason, "", cond.Message, maxMessage)
	}
	if !equality.Semantic.DeepEqual(*before, b.Status) {
		err = r.Client.Status().Update(ctx, b)
	}
	switch {
	case apierrors.IsConflict(err): // the cache is behind
		return ctrl.Result{RequeueAfter: time.Second}, nil
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("write the status: %w", err)
	default:
		return ctrl.Result{RequeueAfter: poll}, nil
	}
}

// observe finds out how far the named Job is, and begins it once everything exists that it needs.
func (r *Reconciler) observe(ctx context.Context, b *v1alpha1.EtcdBackup, name string) (seen observation, err error) {
	seen.recall = name == jobs.RecallJobName(b.Name)
	job := &batchv1.Job{}
	err = r.Client.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: name}, job)
	if client.IgnoreNotFound(err) != nil {
		return seen, fmt.Errorf("read the Job: %w", err)
	}
	begun := err == nil
	if deadline := b.CreationTimestamp.Add(startLimit); r.now().After(deadline) {
		seen.expired, seen.gaveUp = deadline, !seen.recall // unless an attempt has started in time
	}
	if begun && !metav1.IsControlledBy(job, b) {
		seen.waiting = new(reasons.BackupSlow.With("the Job of a previous EtcdBackup with this name is being deleted"))
		if !etcdarchive.Left(job, b.Spec.ArchiveName) {
			return seen, nil
		}
		return seen, backups.Job{Job: job}.Delete(ctx, r.Client) // what it copies is an older state
	}
	a, c, err := r.source(ctx, b, &seen)
	if err != nil {
		return seen, err
	}
	if seen.reason == "" {
		if seen.wanted, err = r.jobFor(ctx, b, a, c); err != nil {
			return seen, err
		}
		seen.wanted.Name = name
	}
	switch {
	case begun:
		err = r.ask(ctx, b, a, job, &seen)
	case seen.wanted != nil && !seen.gaveUp:
		err = r.start(ctx, &seen)
	}
	return seen, err
}

// jobFor returns the Job, with the settings that the archive's own Pods have.
func (r *Reconciler) jobFor(
	ctx context.Context, b *v1alpha1.EtcdBackup, a *v1alpha1.EtcdArchive, c *v1alpha1.EtcdCluster,
) (*batchv1.Job, error) {
	settings, err := backups.ReadSettings(ctx, r.Client, a)
	if err != nil {
		return nil, err
	}
	if settings != nil {
		c = settings.In(c)
	}
	cluster := &state.Cluster{
		Object: c, OperatorImage: r.Image, ImageRepository: r.EtcdRepository, PlatformIDs: r.PlatformIDs,
	}
	return jobs.BackupJob(cluster, a, b), nil
}

// start creates the Job.
func (r *Reconciler) start(ctx context.Context, seen *observation) error {
	job := seen.wanted
	diagnosis.New(r.Live).AvoidMultiAttach(ctx, job.Namespace, &job.Spec.Template.Spec)
	switch err := r.Client.Create(ctx, job); {
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		seen.waiting = backups.OfRefusal(err, job.Labels[jobs.LabelArchived])
	case client.IgnoreAlreadyExists(err) != nil:
		return fmt.Errorf("start the Job: %w", err)
	}
	return nil
}

// source is the archive with its cluster, or says what is missing.
func (r *Reconciler) source(
	ctx context.Context, b *v1alpha1.EtcdBackup, seen *observation,
) (*v1alpha1.EtcdArchive, *v1alpha1.EtcdCluster, error) {
	a, c := &v1alpha1.EtcdArchive{}, &v1alpha1.EtcdCluster{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: b.Spec.ArchiveName}, a)
	if apierrors.IsNotFound(err) {
		a = nil
	} else if err != nil {
		return nil, nil, fmt.Errorf("read the EtcdArchive: %w", err)
	}
	if a != nil {
		err = r.Client.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: a.Spec.ClusterName}, c)
		if apierrors.IsNotFound(err) {
			c = nil
		} else if err != nil {
			return nil, nil, fmt.Errorf("read the EtcdCluster: %w", err)
		}
	}
	seen.reason, seen.missing = missing(b, a, c, r.Image)
	return a, c, nil
}

// ask reads what the Pods of the Job say. The archive may be nil.
func (r *Reconciler) ask(
	ctx context.Context, b *v1alpha1.EtcdBackup, a *v1alpha1.EtcdArchive, job *batchv1.Job, seen *observation,
) error {
	var pods corev1.PodList
	if err := r.Live.List(ctx, &pods, client.InNamespace(b.Namespace), client.MatchingLabels{
		jobs.LabelBackup: string(b.UID),
	}); err != nil {
		return fmt.Errorf("list the Pods of the Job: %w", err)
	}
	if seen.recall { // the first Job has succeeded, so its failed attempts no longer matter
		pods.Items = slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return !metav1.IsControlledBy(&p, job) })
	}
	j := backups.JobOf(job, pods.Items)
	seen.read(pods.Items, j)
	seen.waiting = backups.OfRefusal(backups.RefusedPod(ctx, r.Client, job, pods.Items), job.Labels[jobs.LabelArchived])
	for i := range pods.Items {
		seen.waiting = cmp.Or(seen.waiting, diagnosis.New(r.Live).Pending(ctx, &pods.Items[i], r.now()))
	}
	if a != nil {
		seen.destination = backups.ReadDestination(ctx, r.Live, a, seen.failed)
	}
	outdated := seen.made == nil && !seen.gaveUp && seen.wanted != nil && j.Outdated(seen.wanted.Spec.Template)
	if outdated || (seen.unreported && seen.recall) {
		return j.Delete(ctx, r.Client)
	}
	return j.EndFailedPods(ctx, r.Client)
}

// clear deletes the Job with its Pods. A failed Job stays, because it starts no more Pods and their logs may help.
func (r *Reconciler) clear(ctx context.Context, b *v1alpha1.EtcdBackup, name string) error {
	job := &batchv1.Job{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: name}, job)
	if err != nil || !metav1.IsControlledBy(job, b) || (backups.Job{Job: job}).Is(batchv1.JobFailed) {
		return client.IgnoreNotFound(err)
	}
	return backups.Job{Job: job}.Delete(ctx, r.Client)
}
