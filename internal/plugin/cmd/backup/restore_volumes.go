package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// previewVolumes says how many hand-made PersistentVolumes a restore in place needs, because it keeps the old ones.
func previewVolumes(ctx context.Context, p *cli.Plugin, o restoreOptions, c *v1alpha1.EtcdCluster) error {
	class, err := storageClassOf(ctx, p, c)
	if class == "" {
		return err
	}
	volumes, static, err := spareVolumes(ctx, p, c, class)
	if !static {
		return err
	}
	size, needed, spare := member.StorageSize(c), int(ptr.Deref(c.Spec.Replicas, 3)), len(volumes)
	fmt.Fprintf(p.Out, "The restore needs %s with at least %s, and StorageClass %s has %d.\n",
		state.Count(needed, "spare PersistentVolume"), &size, class, spare)
	if o.file != "" {
		fmt.Fprintln(p.Out, "The upload needs one more, and comes first.")
		spare--
	}
	if spare <= 0 {
		fmt.Fprintln(p.Out, "No member stops until you add one.")
	}
	if spare < needed && needed > 1 {
		fmt.Fprintln(p.Out, "The restored cluster has fewer members until you add the rest, or free the old volumes.")
	}
	return nil
}

// spareVolumes returns the free volumes that fit a member, if static shows that the class has no provisioner.
func spareVolumes(
	ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, class string,
) (spare []*corev1.PersistentVolume, static bool, err error) {
	unbound, static, err := diagnosis.New(p.Source.Client).UnboundPVs(ctx, p.Source.Client, class)
	return slices.DeleteFunc(unbound, func(pv *corev1.PersistentVolume) bool {
		return pv.Spec.ClaimRef != nil || pv.Spec.Capacity.Storage().Cmp(member.StorageSize(c)) < 0
	}), static, err
}

// checkRoomForUpload returns an error if the restore's Pod is known to lack its two hand-made volumes: the upload and
// the first member's. What the user may not read does not stop the restore.
func checkRoomForUpload(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) error {
	class, classErr := storageClassOf(ctx, p, c)
	spare, static, _ := spareVolumes(ctx, p, c, class) // static is false after an error
	if classErr == nil && static && !nodeMayMountTwo(spare) {
		return fmt.Errorf("the StorageClass has no provisioner, and the upload and the first member need two free "+
			"PersistentVolumes of at least %s that one node can mount. Add them, or restore without an upload: kubectl "+
			"quorate explain restore/restore-a-file-from-storage", new(member.StorageSize(c)))
	}
	return nil
}

func nodeMayMountTwo(volumes []*corev1.PersistentVolume) bool {
	hosts := sets.New[string]()
	for _, pv := range volumes {
		hosts.Insert(onlyHost(pv))
	}
	return len(volumes) > 1 && (hosts.Has("") || hosts.Len() < len(volumes))
}

// onlyHost returns the host that a volume is pinned to; empty if its affinity may allow several.
func onlyHost(pv *corev1.PersistentVolume) string {
	terms := ptr.Deref(scheduling.VolumeAffinity(pv), corev1.NodeSelector{}).NodeSelectorTerms
	if len(terms) != 1 {
		return ""
	}
	for _, r := range terms[0].MatchExpressions {
		if r.Key == corev1.LabelHostname && r.Operator == corev1.NodeSelectorOpIn && len(r.Values) == 1 {
			return r.Values[0]
		}
	}
	return ""
}

func storageClassOf(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) (string, error) {
	class := ptr.Deref(c.Spec.Storage.StorageClassName, "")
	if class != "" || len(c.Status.Members) == 0 || c.Status.Members[0].Volume == nil {
		return class, nil
	}
	var pvc corev1.PersistentVolumeClaim
	err := p.Source.Client.Get(ctx, p.Key(*c.Status.Members[0].Volume), &pvc)
	return ptr.Deref(pvc.Spec.StorageClassName, ""), err
}

// printFormerVolumes names the PVCs that the cluster had before a restore in place. Nothing deletes them.
func printFormerVolumes(p *cli.Plugin, before *v1alpha1.EtcdCluster) {
	var names []string
	for _, m := range before.Status.Members {
		if m.Volume != nil {
			names = append(names, *m.Volume)
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(p.Err, "The data from before the restore stays on these PVCs until you delete them: %s\n",
			strings.Join(names, " "))
	}
}
