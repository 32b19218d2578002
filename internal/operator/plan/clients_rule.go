package plan

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// aliasPoll is how often an alias that belongs to someone else is checked. No event reports its deletion, and clients
// cannot resolve its name until the operator has created its own Service.
const aliasPoll = 5 * time.Second

// foreignAliases reports aliases that belong to someone else and lead elsewhere. It blocks nothing.
func foreignAliases(w *planner) {
	for _, a := range w.c.Aliases {
		if a.Foreign {
			w.wakeAfter(aliasPoll)
		}
		if a.Switch != "" {
			w.report(reasons.AliasNotSwitched.About(a.Name).
				Do("Remove the alias or, if its clients should use this cluster, run " + a.Switch))
		}
	}
}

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
