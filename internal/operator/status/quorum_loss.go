package status

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// maxLossText bounds the texts of status.quorumLoss, in bytes.
const maxLossText = 1000

// quorumLossStatus shows a proven loss, or the loss from which the cluster is being recovered; nil without a loss.
func quorumLossStatus(c *state.Cluster) *v1alpha1.QuorumLossStatus {
	loss := plan.QuorumLoss(c)
	if loss == nil {
		return nil
	}
	s := &v1alpha1.QuorumLossStatus{
		ID: loss.ID, Plan: plan.LossPlan(c, *loss), MayBeLost: state.Truncate(plan.MayBeLost(*loss), maxLossText),
	}
	if r := c.Underway(); r.Kind() == state.KindQuorumLoss {
		s.Recovering = ptr.To(true)
	}
	if loss.Rebound() {
		s.Rebound = ptr.To(true)
	}
	for _, survivor := range loss.Survivors {
		if loss.Uninspected {
			break
		}
		if survivor.MemberID == loss.Chosen {
			s.Chosen = ptr.To(survivor.Name)
		}
		s.Survivors = append(s.Survivors, v1alpha1.SurvivorStatus{
			Name: survivor.Name, MemberID: metadata.FormatID(survivor.MemberID), Volume: survivor.Volume,
			Term: indexNumber(survivor.LastTerm), Index: indexNumber(survivor.LastIndex),
			Committed: indexNumber(survivor.Commit),
		})
	}
	for _, missing := range loss.Missing {
		s.Missing = append(s.Missing, v1alpha1.MissingStatus{
			Name: missing.Name, MemberID: metadata.FormatID(missing.MemberID), Node: nilWhenEmpty(missing.Node),
			Fenced: ptr.To(missing.Fenced), Reason: state.Truncate(missing.Why, maxLossText),
		})
	}
	return s
}

// indexNumber converts a raft term or index. They are unsigned, but no cluster lives long enough to overflow an int64.
func indexNumber(n uint64) *int64 { return ptr.To(int64(n)) } //nolint:gosec // see above
