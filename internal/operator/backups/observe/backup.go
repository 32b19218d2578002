package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// Backup observes an EtcdBackup that is not settled.
func (o Observer) Backup(ctx context.Context, b *v1alpha1.EtcdBackup, now time.Time) (*backups.Backup, error) {
	seen := &backups.Backup{Object: b, Now: now, Operator: o.Operator}
	if err := o.readAttempts(ctx, seen); err != nil {
		return nil, err
	}
	if seen.Unreported() {
		seen = &backups.Backup{Object: b, Now: now, Operator: o.Operator, Recall: true}
		if err := o.readAttempts(ctx, seen); err != nil {
			return nil, err
		}
	}
	if err := o.readSource(ctx, seen); err != nil {
		return nil, err
	}
	return seen, nil
}

// ArchiveOf returns the archive of an EtcdBackup; nil if it does not exist.
func (o Observer) ArchiveOf(ctx context.Context, b *v1alpha1.EtcdBackup) (*v1alpha1.EtcdArchive, error) {
	return find[v1alpha1.EtcdArchive](ctx, o.Client, b.Namespace, b.Spec.ArchiveName)
}

// BackupJobs returns those of an EtcdBackup's Jobs that exist, without their Pods.
func (o Observer) BackupJobs(ctx context.Context, b *v1alpha1.EtcdBackup) ([]backups.Job, error) {
	var found []backups.Job
	for _, name := range []string{jobs.BackupJobName(b.Name), jobs.RecallJobName(b.Name)} {
		job, err := find[batchv1.Job](ctx, o.Client, b.Namespace, name)
		if err != nil {
			return nil, err
		}
		if job != nil && metav1.IsControlledBy(job, b) {
			found = append(found, backups.Job{Job: job})
		}
	}
	return found, nil
}

// readAttempts reads the Job and its Pods.
func (o Observer) readAttempts(ctx context.Context, seen *backups.Backup) error {
	b := seen.Object
	job, err := o.findJob(ctx, b.Namespace, seen.JobName())
	if job == nil {
		return err
	}
	if !metav1.IsControlledBy(job, b) {
		seen.Former = job
		return nil
	}
	var pods corev1.PodList
	err = o.Live.List(ctx, &pods, client.InNamespace(b.Namespace), client.MatchingLabels{jobs.LabelBackup: string(b.UID)})
	if err != nil {
		return fmt.Errorf("list the Pods of the Job: %w", err)
	}
	seen.Pods = pods.Items
	if seen.Recall { // the first Job has succeeded, so its failed attempts no longer matter
		seen.Pods = slices.DeleteFunc(seen.Pods, func(p corev1.Pod) bool { return !metav1.IsControlledBy(&p, job) })
	}
	seen.Job = new(backups.JobOf(job, seen.Pods))
	for i := range seen.Pods {
		seen.Pending = cmp.Or(seen.Pending, diagnosis.New(o.Live).Pending(ctx, &seen.Pods[i], seen.Now))
	}
	seen.Assess()
	return nil
}

// findJob returns nil if there is no Job of that name. The cache lacks foreign Jobs, and may lack a new one.
func (o Observer) findJob(ctx context.Context, namespace, name string) (*batchv1.Job, error) {
	job, err := find[batchv1.Job](ctx, o.Client, namespace, name)
	if job != nil || err != nil {
		return job, err
	}
	var list batchv1.JobList // the operator may list Jobs, but not get them
	err = o.Live.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{metav1.ObjectNameField: name})
	if err != nil {
		return nil, fmt.Errorf("read Job %s: %w", name, err)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	return &list.Items[0], nil
}

// readSource reads the archive with its cluster, its settings and its volume.
func (o Observer) readSource(ctx context.Context, seen *backups.Backup) error {
	a, err := o.ArchiveOf(ctx, seen.Object)
	if a == nil {
		return err
	}
	seen.Archive = a
	seen.Cluster, err = find[v1alpha1.EtcdCluster](ctx, o.Client, a.Namespace, a.Spec.ClusterName)
	if err != nil {
		return err
	}
	cronJob, err := find[batchv1.CronJob](ctx, o.Client, a.Namespace, jobs.ArchiveKeeperName(a.Name))
	if err != nil {
		return err
	}
	seen.Settings = backups.RecordedSettings(cronJob)
	if seen.Job == nil {
		seen.Volume.AttachesOnce = diagnosis.New(o.Live).AttachesOnce(ctx, a.Namespace, backups.ClaimOf(a))
	}
	if seen.FullVolume() {
		seen.Volume.Size = o.readVolumeSize(ctx, a)
	}
	return nil
}
