package drift

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
)

// FirstNeededChange is the change that the member gets first. A restart that loads certificates or CAs comes first if
// the member is not healthy, because all other changes wait for its health. That restart also comes first if the member
// rejects the certificates of new members, which a relocation adds.
func FirstNeededChange(c *state.Cluster, m state.Member) Need {
	if n := caBundleRestartNeed(c, m); n.Treatment != Untouched &&
		(m.Health != state.Healthy || trust.RejectsNewMembers(c, m)) {
		return relocateIfEphemeral(c, n)
	}
	return NeedOf(c, m)
}

// NextVoterToChange returns all voters that need a change, and the one whose turn it is.
func NextVoterToChange(c *state.Cluster) (next state.Member, changing []state.Member) {
	changing = slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return NeedOf(c, m).Treatment == Untouched })
	if len(changing) == 0 {
		return state.Member{}, nil
	}
	return slices.MinFunc(changing, func(a, b state.Member) int {
		return cmp.Or(cmp.Compare(state.OneIf(health.IsTemporaryExtra(c, a)), state.OneIf(health.IsTemporaryExtra(c, b))),
			CompareRestartOrder(c, a, b))
	}), changing
}

// CompareRestartOrder orders members for a change: unhealthy ones first, then those that would reject a restarted peer
// or cannot be dialed, then slow ones whose clients fail, then those that must be replaced, then the member that tries
// a new spec first (the canary), then from the highest slot down, with the leader last.
func CompareRestartOrder(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(
		cmp.Compare(state.OneIf(a.Health == state.Healthy), state.OneIf(b.Health == state.Healthy)),
		cmp.Compare(state.OneIf(!trust.RejectsNewMembers(c, a)), state.OneIf(!trust.RejectsNewMembers(c, b))),
		cmp.Compare(state.OneIf(!trust.AwaitsTLSRestart(a)), state.OneIf(!trust.AwaitsTLSRestart(b))),
		cmp.Compare(state.OneIf(!traffic.FailsConnectedClients(a)), state.OneIf(!traffic.FailsConnectedClients(b))),
		cmp.Compare(repairNeed(c, b).Treatment, repairNeed(c, a).Treatment),
		cmp.Compare(state.OneIf(templates.IsTryingNewSpec(c, b)), state.OneIf(templates.IsTryingNewSpec(c, a))),
		CompareLeaderLast(c, a, b),
	)
}

// CompareLeaderLast orders members from the highest slot down, and the leader after all others.
func CompareLeaderLast(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(cmp.Compare(state.OneIf(a.ID == c.Etcd.Leader), state.OneIf(b.ID == c.Etcd.Leader)),
		cmp.Compare(b.Slot, a.Slot))
}
