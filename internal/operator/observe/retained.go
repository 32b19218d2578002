package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

var errNoRecords = errors.New("its annotations are missing: restore them, or remove its label " +
	metadata.LabelCluster + " if it was recreated for a retained PersistentVolume")

// lacksMemberAnnotations reports whether the PVC has none of the operator's records, as when it was created by hand.
func lacksMemberAnnotations(pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.Annotations[metadata.AnnotationToken] == "" && pvc.Annotations[metadata.AnnotationMemberID] == ""
}

// usableVolumesOfRemovedMembers returns the volumes of former members that may still hold usable data.
func usableVolumesOfRemovedMembers(volumes []state.Volume) []state.Volume {
	var kept []state.Volume
	for _, v := range volumes {
		if v.Retired && v.Started && !v.Evidence && v.WhyUnusable() == "" {
			kept = append(kept, v)
		}
	}
	return kept
}

// findUnlabeledPVCs looks for PVCs that are named like a member's, but that the cache lacks because they have no label.
// They matter before a new cluster starts, and while members in the bootstrap record (the latch) cannot be found.
func (o *Observer) findUnlabeledPVCs(ctx context.Context, c *state.Cluster) error {
	unknown := recordedMembersWithoutPVC(c)
	isNew := c.IsNew() && (c.MayStartEmpty() || c.ActiveReseed().Kind() == state.KindQuorumLoss)
	if len(unknown) == 0 && !isNew {
		return nil
	}
	var pvcs corev1.PersistentVolumeClaimList
	if err := o.Live.List(ctx, &pvcs, client.InNamespace(c.Object.Namespace)); err != nil {
		return fmt.Errorf("check for PVCs without the cluster's label: %w", err)
	}
	for i := range pvcs.Items {
		pvc := &pvcs.Items[i]
		switch id, named := metadata.ParseVolumeName(c.Object.Name, pvc.Name); {
		case !named || pvc.Labels[metadata.LabelCluster] == c.Object.Name:
		case slices.Contains(unknown, id) && !lacksMemberAnnotations(pvc):
			addForeignObject(c, "PersistentVolumeClaim", pvc.Name, errLabelLost)
		case pvc.DeletionTimestamp != nil:
		case lacksMemberAnnotations(pvc) || (isNew && !c.Ephemeral()):
			// Otherwise the user has set it aside, as the status advised.
			c.Retained = append(c.Retained, state.Volume{
				Name: pvc.Name, UID: pvc.UID, MemberID: id, PersistentVolume: pvc.Spec.VolumeName,
				Version: pvc.Annotations[metadata.AnnotationVersion],
			})
		}
	}
	return nil
}

// recordedMembersWithoutPVC are the members that are in the bootstrap record (the latch) but have no PVC, while etcd's
// member list is unknown.
func recordedMembersWithoutPVC(c *state.Cluster) []uint64 {
	if c.Ephemeral() || !c.Formed() || c.Etcd.Listed {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.Latch.Launched), func(id uint64) bool { return c.MemberByID(id) != nil })
}
