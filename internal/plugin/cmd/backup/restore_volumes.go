package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// previewVolumes says how many hand-made PersistentVolumes a restore in place needs, because it keeps the old ones.
func previewVolumes(ctx context.Context, p *cli.Plugin, o restoreOptions, c *v1alpha1.EtcdCluster) error {
	class, err := storageClassOf(ctx, p, c)
	if class == "" {
		return err
	}
	unbound, static, err := diagnosis.New(p.Source.Client).UnboundPVs(ctx, p.Source.Client, class)
	if !static {
		return err
	}
	size, needed := member.StorageSize(c), int(ptr.Deref(c.Spec.Replicas, 3))
	spare := len(slices.DeleteFunc(unbound, func(pv *corev1.PersistentVolume) bool {
		return pv.Spec.ClaimRef != nil || pv.Spec.Capacity.Storage().Cmp(size) < 0
	}))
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
