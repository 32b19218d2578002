package plan

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// plainClients warns while clients need neither a certificate nor a password. It blocks nothing.
func plainClients(w *planner) {
	if !w.c.Etcd.AuthenticationOff || !member.OpenToPlainClients(w.c) {
		return
	}
	do := ""
	if !metadata.AcceptsPlainClients(w.c.Object) {
		do = "Let the rolling restart that closes http finish. If it is waiting, the Progressing condition says why"
	}
	w.report(reasons.PlainTextOpen.Problem().Do(do))
}
