package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/helperpod"
)

// uploadInfix follows the cluster's name in the name of an upload.
const uploadInfix = "-upload-"

// upload is a snapshot file on a temporary PVC. A Job owns the PVC and makes it expire, until spec.restore names the
// PVC. From then on, the EtcdCluster owns it.
type upload struct {
	// name is the name of the PVC, the Job, and the Pod that receives the file.
	name string
	uploadRecord
	owners  []metav1.OwnerReference
	created time.Time
}

// uploadRecord is what a repeated command must know. It is written before spec.restore names the upload, and its JSON
// is a stored format.
type uploadRecord struct {
	// SHA256 identifies the file.
	SHA256 string `json:"sha256"`
	// Restore is the spec.restore that names the upload, and Former is the value to put back.
	Restore *v1alpha1.RestoreSpec `json:"restore"`
	Former  *v1alpha1.RestoreSpec `json:"former,omitempty"`
}

func newUpload(cluster, path string, leasedKeys *v1alpha1.LeasedKeys) upload {
	var u upload
	u.Restore = &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{Snapshot: &v1alpha1.SnapshotLocation{Path: path}}, LeasedKeys: leasedKeys,
	}
	u.rename(cluster)
	return u
}

// rename chooses a new name. No two uploads share one, so that no command restores another's file.
func (u *upload) rename(cluster string) {
	u.name = cluster + uploadInfix + rand.String(5)
	u.Restore.From.Snapshot.Destination.Volume = &v1alpha1.VolumeDestination{ClaimName: u.name}
}

// findUploads returns what earlier commands have left for a cluster. A user's own PVC lacks the label.
func findUploads(ctx context.Context, p *cli.Plugin, cluster string) ([]upload, error) {
	var pvcs corev1.PersistentVolumeClaimList
	if err := p.Source.Client.List(ctx, &pvcs, client.InNamespace(p.Namespace),
		client.MatchingLabels{jobs.LabelUploadFor: cluster}); err != nil {
		return nil, fmt.Errorf("look for earlier uploads: %w", err)
	}
	var found []upload
	for _, pvc := range pvcs.Items {
		u := upload{name: pvc.Name, owners: pvc.OwnerReferences, created: pvc.CreationTimestamp.Time}
		if record, has := pvc.Annotations[jobs.AnnotationUpload]; has {
			if err := json.Unmarshal([]byte(record), &u.uploadRecord); err != nil {
				return nil, fmt.Errorf("read the annotation %s of PVC %s: %w", jobs.AnnotationUpload, pvc.Name, err)
			}
		}
		if pvc.DeletionTimestamp == nil {
			found = append(found, u)
		}
	}
	return found, nil
}

// snapshotPVC returns the name of the PVC from which spec.restore reads a snapshot file; empty if there is none.
func snapshotPVC(c *v1alpha1.EtcdCluster) string {
	if c.Spec.Restore == nil || c.Spec.Restore.From.Snapshot == nil {
		return ""
	}
	return ptr.Deref(c.Spec.Restore.From.Snapshot.Destination.Volume, v1alpha1.VolumeDestination{}).ClaimName
}

// restoreBeforeUpload returns spec.restore, or the value that an unfinished restore --file --in-place would put back.
func restoreBeforeUpload(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) *v1alpha1.RestoreSpec {
	uploads, _ := findUploads(ctx, p, c.Name) // a rollback from an archive needs no permission for PVCs
	for _, u := range uploads {
		if u.isInPlace() && u.isNamedBy(c) {
			return u.Former
		}
	}
	return c.Spec.Restore
}

func (u upload) isNamedBy(c *v1alpha1.EtcdCluster) bool { return snapshotPVC(c) == u.name }

func (u upload) isOwnedBy(c *v1alpha1.EtcdCluster) bool {
	return slices.ContainsFunc(u.owners, func(owner metav1.OwnerReference) bool { return owner.UID == c.UID })
}

func (u upload) isInPlace() bool { return u.Restore != nil && u.Restore.Replaces != nil }

// hasSwitched reports whether the cluster has other data than before the upload. The operator then no longer reads the
// file.
func (u upload) hasSwitched(c *v1alpha1.EtcdCluster) bool {
	return u.Restore != nil && hasSwitched(c, u.Restore)
}

// switchTime returns when the cluster started with the file's data. If the bootstrap record does not say, it returns
// the earliest time at which that can have been.
func (u upload) switchTime(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) time.Time {
	var record corev1.ConfigMap
	if err := p.Source.Client.Get(ctx, p.Key(metadata.LatchName(c.Name)), &record); err != nil {
		return u.created
	}
	latch, err := records.ParseLatch(&record)
	if err != nil || !strings.Contains(latch.Origin, jobs.OriginSnapshotFile) {
		return u.created
	}
	return latch.Since
}

// saveRecord also shows that the PVC can be handed over, before the cluster changes.
func (u upload) saveRecord(ctx context.Context, p *cli.Plugin) error {
	record, err := json.Marshal(u.uploadRecord)
	if err != nil {
		return fmt.Errorf("write the record of the upload: %w", err)
	}
	return u.patchMetadata(ctx, p, "annotations", map[string]string{jobs.AnnotationUpload: string(record)})
}

// handOver makes the cluster the owner of the PVC, which then does not expire.
func (u upload) handOver(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) error {
	owners := ownedBy(v1alpha1.GroupVersion.String(), "EtcdCluster", c)
	if err := u.patchMetadata(ctx, p, "ownerReferences", owners); err != nil {
		return err
	}
	deleteExpiring(ctx, p, &batchv1.Job{ObjectMeta: u.objectMeta(p)})
	return nil
}

func (u upload) patchMetadata(ctx context.Context, p *cli.Plugin, field string, value any) error {
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: u.objectMeta(p)}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{field: value}})
	if err == nil {
		err = p.Source.Client.Patch(ctx, pvc, client.RawPatch(types.MergePatchType, patch))
	}
	if err == nil && pvc.DeletionTimestamp != nil {
		err = errors.New("it has expired, or was deleted")
	}
	if err != nil {
		return fmt.Errorf("change PVC %s: %w", u.name, err)
	}
	return nil
}

// remove deletes the objects of the upload, even after an interrupt.
// Invariant: no spec.restore names the upload.
func (u upload) remove(ctx context.Context, p *cli.Plugin) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), helperpod.CleanupTimeout)
	defer cancel()
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: u.objectMeta(p)}
	_ = p.Source.Client.Get(ctx, p.Key(u.name), pvc) // only for the name of its volume
	retained := describeRetainedVolume(ctx, p, pvc.Spec.VolumeName)
	deleteExpiring(ctx, p, &corev1.Pod{ObjectMeta: u.objectMeta(p)})
	err := p.Source.Client.Delete(ctx, pvc)
	deleteExpiring(ctx, p, &batchv1.Job{ObjectMeta: u.objectMeta(p)})
	if err == nil {
		fmt.Fprintf(p.Err, "Deleted the upload, PVC %s.%s\n", u.name, retained)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the upload: %w. To clean up, run kubectl delete pvc %s -n %s", err, u.name, p.Namespace)
	}
	return nil
}

// describeRetainedVolume returns a sentence if a PersistentVolume may outlast its PVC. The name is empty if there is
// none.
func describeRetainedVolume(ctx context.Context, p *cli.Plugin, name string) string {
	if name == "" {
		return ""
	}
	var pv corev1.PersistentVolume
	switch err := p.Source.Client.Get(ctx, types.NamespacedName{Name: name}, &pv); {
	case err != nil:
		return " If its StorageClass retains volumes, the file stays on PersistentVolume " + name + "."
	case pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain:
		return " Its StorageClass retains volumes, so the file stays on PersistentVolume " + name + "."
	default:
		return ""
	}
}

func (u upload) objectMeta(p *cli.Plugin) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: p.Namespace, Name: u.name}
}

// ownedBy returns a reference that does not block the owner's deletion, which would need a further permission.
func ownedBy(apiVersion, kind string, owner client.Object) []metav1.OwnerReference {
	return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: owner.GetName(), UID: owner.GetUID()}}
}

// deleteExpiring deletes the Job or the Pod of an upload. Both expire, so a failure is only a warning.
func deleteExpiring(ctx context.Context, p *cli.Plugin, object client.Object) {
	err := p.Source.Client.Delete(ctx, object, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if client.IgnoreNotFound(err) != nil {
		fmt.Fprintln(p.Err, "Warning:", err)
	}
}
