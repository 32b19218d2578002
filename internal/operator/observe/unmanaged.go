package observe

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// askLocalMemberLists asks the voters for their own member lists, which need no quorum.
func (a *etcdResponses) askLocalMemberLists(ctx context.Context, pods []state.Pod, clients map[types.UID]etcd.Client) {
	lists := make([]etcd.MemberList, len(pods))
	var wg sync.WaitGroup
	for i, p := range pods {
		if said := a.probes[p.UID]; said.Answered && !said.Learner && said.MemberID == p.MemberID {
			wg.Go(func() { lists[i], _ = clients[p.UID].OwnMembers(ctx) }) // the next observation asks again
		}
	}
	wg.Wait()
	for _, list := range lists {
		if list.ClusterID == a.etcd.ClusterID {
			a.ownLists = append(a.ownLists, list.Members...)
		}
	}
}

// votersAddedByHand finds the voters that were added by hand while there is no linearizable list, perhaps because of
// them. A member that restarts without a quorum answers nothing, so if no member returns a list, the voters that the
// status reports still count.
func votersAddedByHand(c *state.Cluster, ownLists []etcd.Member) []state.UnmanagedMember {
	if len(ownLists) == 0 {
		return c.ReportedWaits().UnmanagedVoters
	}
	known := slices.Clone(c.Latch.Launched)
	for _, in := range records.LatchMembers(c.Object, *c.Latch) {
		known = append(known, in.MemberID)
	}
	var added []state.UnmanagedMember
	for _, l := range ownLists {
		// The operator promotes only members that have started. A list may be outdated, and name a member that the operator
		// removed.
		ours := l.Started() && slices.ContainsFunc(l.PeerURLs, func(url string) bool {
			_, isSlot := metadata.ParsePeerURL(c.Object, url)
			return isSlot
		})
		if !ours && !l.Learner && !slices.Contains(known, l.ID) && c.MemberByID(l.ID) == nil {
			added, known = append(added, state.UnmanagedMember{ID: l.ID, PeerURLs: l.PeerURLs}), append(known, l.ID)
		}
	}
	slices.SortFunc(added, func(a, b state.UnmanagedMember) int { return cmp.Compare(a.ID, b.ID) })
	return added
}
