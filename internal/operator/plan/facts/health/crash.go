package health

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// CrashLoopRestarts is how many container restarts count as a crash loop.
const CrashLoopRestarts = 3

// InCrashLoop reports whether etcd keeps crashing, and is not in the middle of another attempt.
func InCrashLoop(c *state.Cluster, m state.Member) bool {
	return ExitsRepeatedly(c, m) && !m.Pod.Running
}

// ExitsRepeatedly reports whether etcd itself has exited repeatedly (code 1 from its logger, 2 from a panic) while
// another member runs with the same configuration. The exit status comes from the member's kubelet, which is only
// trusted if its node is ready.
func ExitsRepeatedly(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	if p == nil || p.Terminating || p.LastExit == nil {
		return false
	}
	down := !p.Ready && m.Health == state.Unhealthy && !p.NotReadySince.IsZero()
	exitedByItself := p.LastExit.Code == 1 || p.LastExit.Code == 2
	if !down || !exitedByItself || p.Restarts < CrashLoopRestarts || !peerRunsSameConfig(c, m) {
		return false
	}
	n, exists := c.Nodes[p.Node]
	return !exists || n.Ready
}

// peerRunsSameConfig reports whether another member is healthy with the same template and CA bundle, which rules out
// both as the cause of the crash. The CA bundle can crash only a member that must ask its peers for the membership, so
// it need not match if the member has run before or reports corrupt data. That matters because, during a rotation, the
// others wait for a crashing member before they load the new bundle.
func peerRunsSameConfig(c *state.Cluster, m state.Member) bool {
	return slices.ContainsFunc(c.Voters(), func(other state.Member) bool {
		if other.ID == m.ID || other.Health != state.Healthy || other.Pod == nil {
			return false
		}
		bundleRuledOut := other.Pod.Trust == m.Pod.Trust || m.IsRecordedAsStarted() || ExitedOnBadData(*m.Pod)
		return bundleRuledOut && member.Compare(other.Pod.Applied, m.Pod.Applied).None()
	})
}

// CrashesOnBadData reports whether etcd keeps crashing on the member's data, even if another attempt is running.
// Without quorum there is no member to compare with, so an administrator must judge.
func CrashesOnBadData(m state.Member) bool {
	p := m.Pod
	return p != nil && !p.Ready && !m.Probe.Answered && p.Restarts >= CrashLoopRestarts && ExitedOnBadData(*p)
}

// ExitedOnBadData reports whether the Pod's etcd last exited because of its data.
func ExitedOnBadData(p state.Pod) bool {
	return p.LastExit != nil && (p.LastExit.Code == 1 || p.LastExit.Code == 2) && showsBadData(p.LastExit.Message)
}

// damageMessages are the messages, in lower case, with which etcd and its libraries report that the member's own data
// is corrupt or incomplete. A full disk, a certificate or a flag cannot cause any of them.
var damageMessages = []string{
	// The write-ahead log (etcd server/storage/wal/wal.go, walpb/record.go, 3.5: server/wal).
	"walpb: crc mismatch", "wal: crc mismatch", "wal: conflicting metadata found", "wal: file not found",
	"wal: snapshot mismatch", "wal: snapshot not found", "wal: slice bounds out of range",
	// A database that is older than the log's snapshots (etcd server/etcdserver/bootstrap.go, server/storage/backend.go).
	"recover v3 backend from snapshot", "failed to find database snapshot file",
	// The log lacks what the member had acknowledged, or holds less than was applied (raft/v3 log.go, raft.go).
	"was the raft log corrupted, truncated, or lost?", "is out of range [prevapplied(", "is out of range [prevapplying(",
	"is out of range [lastindex(", "is out of bound lastindex(", "cannot use none as id",
	" state.commit ",
	// The database (bbolt errors/errors.go, db.go, internal/common/page.go, internal/freelist).
	"invalid meta pages",
	"freepages: failed to get all reachable pages", "page expected to be: ", "invalid freelist page: ",
	"non-freelist page: ", "misplaced bucket header: ", "unexpected bucket header flag: ", "free page id: ",
}

// damageErrors are signs of corrupt data whose text is so general that they count only at the start of a log line's
// "error" field. Each maps to further words that the line must contain.
var damageErrors = map[string]string{
	"invalid database": "", "checksum error": "",
	"unexpected eof": "cannot be repaired", // not "failed to repair", which a full disk can cause, too
}

func logsDamageError(line string) bool {
	cause, _, _ := strings.Cut(etcdlog.Parse(line).Get("error"), ":")
	words, known := damageErrors[cause]
	return known && strings.Contains(line, words)
}

// damageFrames are functions whose presence in a panic's stack trace shows corrupt data, for when the message did not
// fit in the 2 KiB of log that the kubelet keeps: the database is behind the log's snapshot (etcd
// server/etcdserver/bootstrap.go), or bbolt is walking its pages, as it does on open (db.go, tx_check.go).
var damageFrames = []string{
	"etcdserver.recoversnapshot(",
	"go.etcd.io/bbolt.(*tx).recursivelycheckbucket(", "go.etcd.io/bbolt.(*db).freepages(",
	"go.etcd.io/bbolt.(*db).loadfreelist(",
}

// allGoroutines marks the trace of a Go runtime error, such as running out of memory or threads, which lists whatever
// was running.
const allGoroutines = " fp=0x"

// showsBadData reports whether the end of etcd's log can only mean that its own data is corrupt. Unknown messages do
// not count, because a member that could come back with its data must not be replaced. Neither does a mismatch with a
// peer: etcd refuses to start if a single peer has different data, so one corrupt member would get all the good ones
// removed.
func showsBadData(message string) bool {
	message = strings.ToLower(message)
	says := func(words string) bool { return strings.Contains(message, words) }
	return slices.ContainsFunc(damageMessages, says) ||
		(slices.ContainsFunc(damageFrames, says) && !says(allGoroutines)) ||
		slices.ContainsFunc(strings.Split(message, "\n"), logsDamageError)
}
