package observe

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// probeVotersWithReads reads linearizably through the voters that follow the same leader as the speaker, the member
// that was asked about the cluster. Their status proves too little: a member still names its leader while its disk
// hangs, or while it gets heartbeats and no entries.
func (a *etcdResponses) probeVotersWithReads(
	ctx context.Context, pods []state.Pod, clients podClients, speaker types.UID,
) {
	failures := make([]error, len(pods))
	var wg sync.WaitGroup
	for i, p := range pods {
		said := a.probes[p.UID]
		listed := slices.ContainsFunc(a.list, func(m etcd.Member) bool { return m.ID == said.MemberID })
		follows := said.Leader == a.probes[speaker].Leader && a.raftVoters[p.MemberID] != state.VotersStale
		if listed && !said.Learner && follows && !p.Terminating && p.UID != speaker {
			wg.Go(func() { failures[i] = clients[p.UID].Read(ctx) })
		}
	}
	wg.Wait()
	for i, p := range pods {
		if failures[i] != nil && !etcd.Forbidden(failures[i]) {
			said := a.probes[p.UID]
			said.Stalled = true
			a.probes[p.UID] = said
		}
	}
}
