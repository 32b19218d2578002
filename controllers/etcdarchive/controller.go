// Package etcdarchive reconciles EtcdArchives. An archive is a client of its cluster: nothing here can change the
// cluster.
package etcdarchive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/crd"
	"github.com/quorate/quorate/internal/operator/memory"
	"github.com/quorate/quorate/internal/operator/owned"
	"github.com/quorate/quorate/internal/operator/pages"
	"github.com/quorate/quorate/internal/operator/wiring"
)

const (
	// poll is how often the operator queries an archiver's progress.
	poll = 15 * time.Second
	// startingPoll replaces it during the first minute of a normal start.
	startingPoll = 2 * time.Second
	// maxMessage bounds the messages of conditions, in bytes. Kubernetes takes 32768.
	maxMessage = 2400
)

// Reconciler reconciles EtcdArchives.
type Reconciler struct {
	Client client.Client
	// Live reads directly from the API server.
	Live client.Reader
	// Cache has the Pods of archives, the names and versions of Secrets, and the access modes of PVCs. It may be nil.
	Cache client.Reader
	// Image is the operator's image. EtcdRepository is the default repository of the etcd image. PlatformIDs lets the
	// platform assign the user IDs of Pods.
	Image          string
	EtcdRepository string
	PlatformIDs    bool
	// DefaultVersion is the etcd release of a new cluster without spec.version. If empty, it depends on the image.
	DefaultVersion string
	Metrics        *Metrics
	Now            func() time.Time
	// Manual is the base URL of the documentation that messages link to.
	Manual pages.URL
	// Query returns the report of the archiver at an address. It is for tests, and nil means a request over HTTP.
	Query func(ctx context.Context, address string, after time.Time) (report.Report, error)

	// backups reports whether the EtcdBackup CRD is installed.
	backups bool
	keepers memory.PerObject[*owned.Keeper]
	keys    memory.PerObject[secretKeys]
}

// Installed reports whether the API server knows one of the operator's kinds.
//
// Deprecated: It has nothing to do with archives, and is kept only for compatibility. Use the manager's RESTMapper.
func Installed(mgr ctrl.Manager, kind string) bool { return crd.Installed(mgr, kind) }

// SetupWithManager registers the reconciler with the manager. The argument cluster is the type with which EtcdClusters
// are watched. It does nothing if the EtcdArchive CRD is not installed.
func SetupWithManager(mgr ctrl.Manager, r *Reconciler, cluster client.Object) error {
	if !crd.Installed(mgr, "EtcdArchive") {
		return nil
	}
	r.backups = crd.Installed(mgr, "EtcdBackup")
	err := ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdArchive{}).
		Owns(&appsv1.Deployment{}).
		Owns(&batchv1.CronJob{}).
		Watches(cluster, handler.EnqueueRequestsFromMapFunc(r.archivesOf)).
		WithOptions(wiring.Options()).
		Complete(r)
	if err != nil {
		return fmt.Errorf("set up the controller of EtcdArchives: %w", err)
	}
	return nil
}

// archivesOf finds the archives of a cluster whose members or certificates may have changed.
func (r *Reconciler) archivesOf(ctx context.Context, cluster client.Object) []reconcile.Request {
	var list v1alpha1.EtcdArchiveList
	if r.Client.List(ctx, &list, client.InNamespace(cluster.GetNamespace()), client.UnsafeDisableDeepCopy) != nil {
		return nil // the poll finds out
	}
	var requests []reconcile.Request
	for i := range list.Items {
		if a := &list.Items[i]; a.Spec.ClusterName == cluster.GetName() {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(a)})
		}
	}
	return requests
}

// +kubebuilder:rbac:groups=quorate.dev,resources=etcdarchives,verbs=get;list;watch
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdarchives/status,verbs=update
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdarchives/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=list;watch;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=cronjobs,verbs=list;watch;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=list;watch;create;delete

// Reconcile runs an archiver for the cluster, and reports its progress.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	a := &v1alpha1.EtcdArchive{}
	if err := r.Client.Get(ctx, req.NamespacedName, a); err != nil {
		if apierrors.IsNotFound(err) {
			r.Metrics.forget(req.NamespacedName)
			r.keepers.Forget(req.String())
			r.keys.Forget(req.String())
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read the EtcdArchive: %w", err)
	}
	if !a.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, nil // Kubernetes collects what it owns; the store stays as it is
	}
	switch next, err := r.reconcile(ctx, a); {
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err): // the cache is behind
		return ctrl.Result{RequeueAfter: time.Second}, nil
	case err != nil:
		return ctrl.Result{}, err
	default:
		return ctrl.Result{RequeueAfter: next}, nil
	}
}

// reconcile returns when to poll next.
func (r *Reconciler) reconcile(ctx context.Context, a *v1alpha1.EtcdArchive) (time.Duration, error) {
	seen := observation{now: r.Now(), silent: map[string]error{}}
	seen.plan(a)
	if err := r.observe(ctx, a, &seen); err != nil {
		return 0, err
	}
	before := a.Status.DeepCopy()
	a.Status = status(a, seen)
	for i := range a.Status.Conditions {
		cond := &a.Status.Conditions[i]
		cond.Message = r.Manual.Explain(cond.Reason, "", cond.Message, maxMessage)
	}
	r.Metrics.set(a, seen.report, seen.every(), seen.now)
	if !equality.Semantic.DeepEqual(*before, a.Status) {
		if err := r.Client.Status().Update(ctx, a); err != nil {
			return 0, fmt.Errorf("write the status: %w", err)
		}
	}
	if seen.trial != nil && seen.refused == nil {
		return startingPoll, r.clearTrials(ctx, seen)
	}
	return nextPoll(a, seen.now), errors.Join(r.clearJobs(ctx, a, seen), r.clearTrials(ctx, seen))
}

func nextPoll(a *v1alpha1.EtcdArchive, now time.Time) time.Duration {
	ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady)
	if ready.Reason == v1alpha1.ReasonStarting && now.Sub(ready.LastTransitionTime.Time) < time.Minute {
		return startingPoll
	}
	return poll
}

// reader returns the cache while the archive is Ready with its current spec, and the API server otherwise.
func (r *Reconciler) reader(a *v1alpha1.EtcdArchive) client.Reader {
	ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady)
	if r.Cache == nil || ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != a.Generation {
		return r.Live
	}
	return r.Cache
}

func (r *Reconciler) observe(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) error {
	if err := r.readSecrets(ctx, a, seen); err != nil {
		return err
	}
	if err := r.readPods(ctx, r.reader(a), a, seen); err != nil {
		return err
	}
	r.keeperOf(a).Begin(a, seen.now)
	c := &v1alpha1.EtcdCluster{}
	err := r.Client.Get(ctx, types.NamespacedName{Namespace: a.Namespace, Name: a.Spec.ClusterName}, c)
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("read the EtcdCluster: %w", err)
	}
	seen.clusterExists = err == nil
	// If the cluster was deleted, or has not started yet, the archiver stays as it is and waits.
	if err == nil && len(c.Status.Endpoints) > 0 && r.Image != "" {
		seen.cluster, seen.defaultVersion = c, cmp.Or(r.DefaultVersion, member.DefaultVersion(c, r.EtcdRepository))
		seen.etcdRepository, seen.buffer = r.EtcdRepository, r.readBuffer(ctx, a, *seen)
		if err := r.run(ctx, a, seen); err != nil {
			seen.refused = notApplied(err, a)
			if seen.refused == nil {
				return err
			}
		}
	}
	seen.overridden = r.keeperOf(a).Overridden()
	return r.ask(ctx, a, seen)
}

// run creates the archive's Pods: an archiver and its keeper, or only the keeper, which then takes snapshots.
func (r *Reconciler) run(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) error {
	if seen.badSchedule != "" {
		return nil // what already exists keeps running
	}
	cluster, err := r.template(ctx, a, seen)
	if cluster == nil {
		return err
	}
	kept, err := r.kept(ctx, a)
	if err != nil {
		return err
	}
	keeper := jobs.ArchiveKeeper(cluster, a, kept)
	backups.SettingsOf(cluster.Object).Record(keeper)
	diagnosis.New(r.reader(a)).AvoidMultiAttach(ctx, a.Namespace, &keeper.Spec.JobTemplate.Spec.Template.Spec)
	if err = r.apply(ctx, a, keeper); err == nil {
		seen.keeper = keeper
	}
	if seen.buffer != nil {
		return err
	}
	if a.Spec.Snapshots == nil { // a problem with one of them does not block the other
		archiver := jobs.Archiver(cluster, a)
		seen.archiverSpec = jobs.HelperSpec(&archiver.Spec.Template)
		return errors.Join(r.apply(ctx, a, archiver), err)
	}
	if err != nil {
		return err
	}
	if err := r.endArchiver(ctx, a); err != nil {
		return err
	}
	switch occasion := seen.keyChange(a); {
	case *keeper.Spec.Suspend:
	case a.Status.NewestSnapshot == nil:
		return r.snapshotNow(ctx, jobs.FirstSnapshot(a, keeper))
	case occasion != "":
		return r.snapshotNow(ctx, jobs.ExtraSnapshot(a, keeper, "key", occasion))
	case seen.replacement(&a.Status) != "" && seen.clusterIsAvailable():
		return r.snapshotNow(ctx, jobs.ExtraSnapshot(a, keeper, "new", seen.replacement(&a.Status)))
	}
	return nil
}

// template returns the cluster with the settings that the archive's Pods should have; nil if there are no valid ones.
func (r *Reconciler) template(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) (*state.Cluster, error) {
	recorded, err := backups.ReadSettings(ctx, r.Client, a)
	if err != nil {
		return nil, err
	}
	c := seen.cluster
	settings, faults := backups.Choose(c, recorded, podsBroken(a))
	if len(faults) > 0 {
		seen.refused = new(reasons.NotApplied.With(strings.Join(faults, "; ")).Do(reasons.CorrectClusterField.With(c.Name)))
		return nil, nil
	}
	with := func(s backups.Settings) *state.Cluster {
		return &state.Cluster{
			Object: s.In(c), OperatorImage: r.Image, ImageRepository: r.EtcdRepository, PlatformIDs: r.PlatformIDs,
		}
	}
	if recorded != nil && !podsBroken(a) && !equality.Semantic.DeepEqual(recorded.HelperPods, settings.HelperPods) {
		if !r.tryHelperPods(ctx, a, seen, jobs.ArchiveTrial(with(*recorded), a), jobs.ArchiveTrial(with(settings), a)) {
			settings.HelperPods = recorded.HelperPods
		}
	}
	seen.held = !settings.Equal(backups.SettingsOf(c))
	return with(settings), nil
}

// podsBroken reports whether a change of the archive's Pods would interrupt nothing.
func podsBroken(a *v1alpha1.EtcdArchive) bool {
	is := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionArchiving)
	return is != nil && is.Status == metav1.ConditionFalse &&
		(is.Reason == v1alpha1.ReasonArchiverNotRunning || a.Spec.Snapshots != nil)
}

// kept are the UIDs of the archive's EtcdBackups, whose copies retention must not delete; nil if they cannot be known.
func (r *Reconciler) kept(ctx context.Context, a *v1alpha1.EtcdArchive) ([]string, error) {
	if !r.backups {
		return nil, nil
	}
	var list v1alpha1.EtcdBackupList
	if err := r.Client.List(ctx, &list, client.InNamespace(a.Namespace)); err != nil {
		return nil, fmt.Errorf("list the EtcdBackups: %w", err)
	}
	kept := []string{}
	for _, b := range list.Items {
		if b.Spec.ArchiveName == a.Name {
			kept = append(kept, string(b.UID))
		}
	}
	slices.Sort(kept)
	return kept, nil
}

// endArchiver deletes the archiver of every revision, because the spec now wants snapshots.
func (r *Reconciler) endArchiver(ctx context.Context, a *v1alpha1.EtcdArchive) error {
	archiver := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: a.Namespace, Name: jobs.ArchiverName(a.Name)}
	err := r.Client.Get(ctx, key, archiver)
	// Invariant: it was created for this archive. Before it exits, it uploads any remaining data.
	ours := metav1.IsControlledBy(archiver, a) || Left(archiver, a.Name)
	if err == nil && archiver.DeletionTimestamp.IsZero() && ours {
		err = r.Client.Delete(ctx, archiver, client.Preconditions{UID: &archiver.UID})
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the archiver: %w", err)
	}
	return nil
}
