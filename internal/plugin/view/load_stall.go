package view

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Progress is a member's part in Raft while its load was measured.
type Progress struct {
	Span time.Duration
	// Committed and Applied are its Raft indexes at the start.
	Committed, Applied int64
	// Pending is how many writes were waiting both at the start and at the end.
	Pending int64
	// Unanswered reports whether it knew a leader throughout, and received far more from its peers than it
	// answered, but no snapshot.
	Unanswered bool
}

// setStalls marks the members that had entries to write, and finished no fsync. etcd measures only finished ones, so a
// hung disk otherwise looks idle. A member with a broken link also writes nothing, but it answers the heartbeats that
// reach it, or loses its leader.
func setStalls(k Known, obj *v1alpha1.EtcdCluster, list []Member) {
	for i := range list {
		a := answerOf(k, obj, list[i].Name)
		if a == nil || a.Load == nil || a.Load.Fsync > 0 || a.Committed != a.Progress.Committed {
			continue
		}
		behind := slices.ContainsFunc(list, func(m Member) bool { return m.progress.Committed > a.Committed })
		// A single member's writes wait for nothing else, once it has applied the earlier ones.
		alone := len(list) == 1 && a.Progress.Pending > 0 && a.Progress.Applied == a.Committed
		list[i].DiskStalled = (behind && a.Progress.Unanswered) || alone
	}
}
