package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// askVoters reads linearizably through the voters that follow the speaker's leader. Their status proves too little: a
// member still names its leader while its disk hangs, or while it gets heartbeats and no entries.
func (a *answers) askVoters(
	ctx context.Context, pods []state.Pod, clients map[types.UID]etcd.Client, speaker types.UID,
	hurried func(state.Pod) bool,
) {
	failures := make([]error, len(pods))
	var wg sync.WaitGroup
	for i, p := range pods {
		said := a.probes[p.UID]
		listed := slices.ContainsFunc(a.list, func(m etcd.Member) bool { return m.ID == said.MemberID })
		if listed && !said.Learner && said.Leader == a.probes[speaker].Leader && !p.Terminating && p.UID != speaker {
			wg.Go(func() { failures[i] = readThrough(ctx, clients[p.UID], hurried(p)) })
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

const (
	// closingPatience bounds a read through a slow member that is about to be restarted. Its clients are waiting for that
	// restart, which takes several observations and does not depend on its health.
	closingPatience = 500 * time.Millisecond
	// closingTime is how long that bound applies. A restart that takes longer waits for something else, such as a rollout
	// or a new member, which may in turn wait for this member to be healthy.
	closingTime = 15 * time.Second
)

// restartIsNear reports whether the Pod was marked for a restart within closingTime.
func (p pace) restartIsNear(now time.Time, pod state.Pod) bool {
	since := p.members[pod.MemberID].closing
	return pod.Clients == state.ClientsClosing && pod.Volume != "" && (since.IsZero() || now.Sub(since) < closingTime)
}

func readThrough(ctx context.Context, client etcd.Client, hurried bool) error {
	if !hurried {
		return client.Read(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, closingPatience)
	defer cancel()
	return client.Read(ctx)
}
