package salvage

import "time"

const (
	// indexEpoch is 2025-01-01 in Unix time, and indexRate is more raft entries per second than etcd can commit.
	indexEpoch = 1_735_689_600
	indexRate  = 100_000
	// indexBump keeps the index above the data's own when the node's clock is wrong.
	indexBump = 1_000_000_000
)

// Restored revisions have 14 digits until 2072. Lua's cjson, through which APISIX sends them, rounds longer numbers.
const (
	// revisionBase keeps them above those that restores up to format 8, at a million per second, give until April 2027.
	revisionBase = 70_000_000_000_000
	// revisionRate only has to exceed a cluster's average revisions per second since it was restored.
	revisionRate = 20_000
)

// revisionBump is what a restore adds to the revision of its data. The result must be above any revision that an
// earlier cluster has given out, also one that was restored from the same backup and has left no trace. So it follows
// the clock, unless that is behind the highest known revision.
func revisionBump(revision, fallback int64, now time.Time) int64 {
	byClock := revisionBase + (now.Unix()-indexEpoch)*revisionRate - revision
	if known := fallback - RevisionBump; byClock > known+revisionRate {
		return byClock
	}
	return fallback
}

// firstIndex is the raft index at which the new cluster begins. It must be above any that an earlier cluster has
// reached. A password client's token ends with a raft index, and etcd does not answer until it has applied that index
// (server/auth/simple_token.go, isValidSimpleToken). Only then does it reject the token, which makes the client
// authenticate again. The data does not show how far earlier clusters got, because the same backup may have been
// restored before, so the index follows the clock.
func firstIndex(applied uint64, now time.Time) uint64 {
	return max(applied+indexBump, uint64(max(0, now.Unix()-indexEpoch))*indexRate)
}
