package authentication

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckUnauthenticatedClients warns while clients need neither a certificate nor a password. With a NetworkPolicy, the
// user has chosen who those clients are, so the warning is only a notice.
func CheckUnauthenticatedClients(c *state.Cluster, report planner.Reporter) {
	if !c.Etcd.AuthenticationOff || !member.OpenToPlainClients(c) {
		return
	}
	do := reasons.NoAction
	if !metadata.AcceptsPlainClients(c.Object) {
		do = reasons.AwaitHTTPClosed
	}
	cause := reasons.PlainTextOpen
	if c.Object.Spec.NetworkPolicy != nil {
		cause = reasons.PlainTextBehindPolicy
	}
	report(cause.Problem().Do(do))
}
