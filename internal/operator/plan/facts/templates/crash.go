package templates

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// CrashAdvice is the advice for a member that keeps crashing while it is the first to try a new spec; NoAction for any
// other problem.
func CrashAdvice(c *state.Cluster, m state.Member, p reasons.Problem) reasons.Action {
	if p.Reason != reasons.CrashLoop.Reason || p.Cause == reasons.FlagRejected ||
		!member.Unproven(c) || !c.Latch.Canaries.Has(m.Name) || c.Latch.Canaries.Rescued {
		return reasons.NoAction
	}
	return reasons.CorrectTemplate.And(p.Advice())
}
