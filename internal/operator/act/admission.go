package act

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/steps"
)

// podQuotaCounts is whether a dry run fails if a quota has no room for the Pod.
type podQuotaCounts bool

const (
	// countPodQuota is for a member that comes in addition to the others.
	countPodQuota podQuotaCounts = true
	// ignorePodQuota is for a replacement, because the quota still counts the Pod that it replaces.
	ignorePodQuota podQuotaCounts = false
)

// dryRunReplacementMember checks whether Kubernetes would create a replacement member with at least one of the
// launches, which differ in their template. If it rejects all of them, the result is the rejection of the first.
func (e *Executor) dryRunReplacementMember(
	ctx context.Context, c *state.Cluster, launches []steps.Launch,
) *state.DryRun {
	var first *state.DryRun
	for _, l := range launches {
		answer := e.dryRunMemberStart(ctx, c, l, ignorePodQuota)
		if !answer.Refuses() {
			return answer
		}
		if first == nil {
			first = answer
		}
	}
	return first
}

// dryRunMemberStart creates a member's Pod, and its PVC if that is new, as a dry run. A quota for PVCs always counts,
// because a replaced member's PVC is kept until the new member is a voter.
func (e *Executor) dryRunMemberStart(
	ctx context.Context, c *state.Cluster, l steps.Launch, quota podQuotaCounts,
) *state.DryRun {
	objects := []client.Object{buildMemberPod(c.Object, l)}
	if l.First && l.Volume != "" {
		objects = append(objects, member.Volume(member.WithTemplate(c.Object, l.Start.Template), l.Incarnation))
	}
	for _, obj := range objects {
		err := e.Client.Create(ctx, obj, client.DryRunAll)
		_, isPod := obj.(*corev1.Pod)
		switch answer := dryrun.Classify(err); {
		case answer == dryrun.Accepted, answer == dryrun.Unsupported:
		case answer == dryrun.OverQuota && isPod && quota == ignorePodQuota:
		default:
			unanswered := answer == dryrun.Unavailable || answer == dryrun.Unknown
			return &state.DryRun{Refusal: describeRefusal(err), Unanswered: unanswered}
		}
	}
	return &state.DryRun{}
}

// describeRefusal says why Kubernetes rejected a request: in the operator's own wording if the cause is known, and
// otherwise in the API server's. The text is never empty, is the same for each attempt, and is short enough for a wait
// to quote all of it.
func describeRefusal(err error) string {
	known := reasons.DescribeExceededQuota(err)
	if p := reasons.OfError(err); known == "" && p.Cause != reasons.Failed {
		known = p.Message
	}
	return state.Truncate(
		state.StripVaryingErrorParts(cmp.Or(known, sortedAPIErrorMessage(err), "no reason is given")),
		state.MaxMessage)
}
