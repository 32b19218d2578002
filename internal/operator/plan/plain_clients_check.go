package plan

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// plainClients warns while clients need neither a certificate nor a password.
func plainClients(c *state.Cluster, report reporter) {
	if !c.Etcd.AuthenticationOff || !member.OpenToPlainClients(c) {
		return
	}
	do := reasons.NoAction
	if !metadata.AcceptsPlainClients(c.Object) {
		do = reasons.AwaitHTTPClosed
	}
	report(reasons.PlainTextOpen.Problem().Do(do))
}
