package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// pullSecrets warns if the operator's image probably cannot be pulled in the cluster's namespace. Without a backup, the
// first Pod that needs it there is the one that inspects a volume after the quorum is lost.
func pullSecrets(c *state.Cluster, report reporter) {
	image := c.Object.Spec.Image
	if len(c.OperatorPullSecrets) == 0 || image != nil && len(image.PullSecrets) > 0 {
		return
	}
	report(reasons.Note(v1alpha1.ReasonAsSpecified, "backups and recovery run the operator's image, which the "+
		"operator pulls with Secret "+c.OperatorPullSecrets[0]+", but this cluster has no pull Secret").
		Suggest(reasons.CopyPullSecret.With(c.Object.Namespace)))
}
