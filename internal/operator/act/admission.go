package act

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/steps"
)

// admit dry-runs what the launch would create. Quotas count, because the member comes in addition to the others.
func (e *Executor) admit(ctx context.Context, c *state.Cluster, l steps.Launch) *state.DryRun {
	objects := []client.Object{launchedPod(c.Object, l)}
	if l.First && l.Volume != "" {
		objects = append(objects, member.Volume(member.WithTemplate(c.Object, l.Start.Template), l.Incarnation))
	}
	for _, obj := range objects {
		err := e.Client.Create(ctx, obj, client.DryRunAll)
		if answer := dryrun.Classify(err); answer != dryrun.Accepted && answer != dryrun.Unsupported {
			return &state.DryRun{Refusal: state.StripVarying(reasons.OfError(err).Message)}
		}
	}
	return &state.DryRun{}
}
