package backup

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// checkNotRetained refuses the name of a deleted cluster whose data is still there. The operator would resume from that
// data, and restore nothing. What the user may not read does not stop the restore.
func checkNotRetained(ctx context.Context, p *cli.Plugin, name string) error {
	retained, err := findRetained(ctx, p, name)
	if len(retained) > 0 {
		return fmt.Errorf("nothing was created: a deleted cluster named %[1]s has left %[2]s, so a new one would continue "+
			"with that data instead of the backup.\nChoose another name, such as %[3]s. The data that was left may be newer "+
			"than any backup. Only if you no longer need it:\n  kubectl delete pvc,configmap -n %[4]s -l %[5]s=%[1]s",
			name, state.Abbreviate(retained), findFreeName(ctx, p, name), p.Namespace, metadata.LabelCluster)
	}
	if err != nil {
		fmt.Fprintf(p.Err, "If a deleted cluster named %s has left its volumes, their data is served instead of the "+
			"backup. That was not checked: %s.\n", name, gather.Why(err))
	}
	return nil
}

// findRetained names the objects from which a new cluster with this name would resume. After an error, the list may be
// incomplete.
func findRetained(ctx context.Context, p *cli.Plugin, name string) ([]string, error) {
	var latch corev1.ConfigMap
	latchErr := p.Source.Client.Get(ctx, p.Key(metadata.LatchName(name)), &latch)
	hasLatch := latchErr == nil && latch.Labels[metadata.LabelCluster] == name && isRetained(&latch)
	if hasLatch && neverLaunched(&latch) {
		return nil, nil // an earlier restore failed before any member started, and may be tried again
	}
	var pvcs corev1.PersistentVolumeClaimList
	pvcErr := p.Source.Client.List(ctx, &pvcs, client.InNamespace(p.Namespace),
		client.MatchingLabels{metadata.LabelCluster: name})
	var found []string
	for i := range pvcs.Items {
		retired := pvcs.Items[i].Annotations[metadata.AnnotationRetired] != "" // no cluster starts from it again
		if isRetained(&pvcs.Items[i]) && !retired {
			found = append(found, "PVC "+pvcs.Items[i].Name)
		}
	}
	if hasLatch {
		found = append(found, "ConfigMap "+latch.Name)
	}
	return found, errors.Join(client.IgnoreNotFound(latchErr), pvcErr)
}

// isRetained reports whether an object of a deleted cluster stays. One that has an owner is garbage-collected, which
// the operator waits for.
func isRetained(object client.Object) bool {
	return object.GetDeletionTimestamp() == nil && len(object.GetOwnerReferences()) == 0
}

func neverLaunched(cm *corev1.ConfigMap) bool {
	latch, err := records.ParseLatch(cm)
	return err == nil && latch.NeverLaunchedMembers()
}
