package observe

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// maxApplyGap is how far a member's applied index may trail the committed one before the member refuses proposals
// (server/etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex).
const maxApplyGap = 5000

// nudge adds an entry that changes nothing to the raft log while a member runs but does not answer. A member does not
// update its applied index when it receives a snapshot, only when it applies an entry (server/etcdserver/server.go,
// applySnapshot). Until then it refuses its own proposal to announce itself, and so does not serve. If no client
// writes, that never ends. Listing the alarms is such an entry.
func (a *answers) nudge(ctx context.Context, pods []state.Pod, clients map[types.UID]etcd.Client, speaker types.UID) {
	silent := func(p state.Pod) bool {
		listed := slices.ContainsFunc(a.list, func(m etcd.Member) bool { return m.ID == p.MemberID })
		return listed && clients[p.UID] != nil && !p.Terminating && !a.probes[p.UID].Answered
	}
	if a.probes[speaker].Committed > maxApplyGap && slices.ContainsFunc(pods, silent) {
		_, _ = clients[speaker].Alarms(ctx) // the next observation tries again
	}
}
