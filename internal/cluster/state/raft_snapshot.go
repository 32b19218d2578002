package state

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/releases"
)

// A raft snapshot that etcd 3.6 saves while it replays its log pairs the voters of that index with today's member list.
// At the next start, etcd rejects the later membership changes, and raft keeps the old voters (releases.StaleVoters;
// server/etcdserver/server.go, snapshot and applyConfChange). A replay saves a snapshot if it meets an older cluster
// version, or if snapshot-count has fallen. So the operator makes the members save snapshots while they serve:
//
//   - The first, before any planned change, drops the old cluster versions and replaces a snapshot that is already bad.
//   - One after each membership change drops that change. Until it is saved, no member gets a lower snapshot-count.

const (
	// maxPadding is the highest snapshot-count at which the operator forces a snapshot by adding empty entries to the raft
	// log. It is etcd's default. Above it, the cluster version is lowered for a few seconds, which also forces a snapshot
	// but needs all members.
	maxPadding = 10000
	// downgradePatience is how long lowering the cluster version may take, before the operator adds log entries instead.
	// etcd's monitor runs every 4 s.
	downgradePatience = time.Minute
	// SnapshotDowngrade is the minor version to which the cluster version is lowered to force a raft snapshot.
	SnapshotDowngrade = "3.5"
)

// RaftSnapshot is the latch ConfigMap's record of the snapshot that all voters must save. Its JSON is a stored format.
type RaftSnapshot struct {
	// Voters identifies the membership that the snapshot must include.
	Voters string `json:"voters"`
	// Index is a raft index at which that membership was in effect. It is 0 once all voters have saved a later snapshot.
	Index uint64 `json:"index,omitempty"`
	// Count is the highest snapshot-count that a member has had since Index.
	Count int64 `json:"count"`
	// FirstSaved reports whether all voters have saved a snapshot at the operator's request before.
	FirstSaved bool `json:"firstSaved,omitempty"`
	// Since is when the operator began to wait for a downgrade, in Unix seconds, and Downgraded whether it asked for one.
	Since      int64 `json:"since,omitempty"`
	Downgraded bool  `json:"downgraded,omitempty"`
}

// SnapshotTask is what to do next, so that all voters save a snapshot.
type SnapshotTask struct {
	// Record is what the latch ConfigMap should hold.
	Record RaftSnapshot
	// Entries is the number of entries to add to the log. Until Record.FirstSaved, a repair adds them before its step.
	Entries uint64
	// Enable asks for a downgrade to SnapshotDowngrade, and Downgrading means that it must not be canceled yet.
	Enable, Downgrading bool
	// Wait means that no member may be added, removed or restarted yet, except in a repair.
	Wait bool
}

// SnapshotTask returns what to do next so that all voters save a raft snapshot. The cluster must have formed.
func (c *Cluster) SnapshotTask() SnapshotTask {
	t := SnapshotTask{Record: c.Latch.RaftSnapshot}
	healthy := c.HealthyVoters()
	switch {
	case !c.Etcd.Listed || len(healthy) == 0:
		return t
	case !c.mayHaveStaleVotersBug(), slices.ContainsFunc(c.Members, c.ExceedsMaxSnapshotCount):
		return SnapshotTask{}
	case t.Record.Voters == "" && !c.isClusterVersionInRaftLog(healthy):
		return t
	}
	t.Record = c.currentSnapshotRecord()
	if t.Record.Index == 0 {
		return t
	}
	unsaved := slices.ContainsFunc(healthy, func(m Member) bool { return !t.Record.isSavedBy(m) })
	switch {
	case !unsaved && c.AllVotersHealthy():
		t.Record = RaftSnapshot{Voters: t.Record.Voters, Count: c.highestSnapshotCount(), FirstSaved: true}
	case !unsaved, t.Record.FirstSaved && c.Learner() != nil: // the promotion will need a new snapshot
	case t.Record.Count > maxPadding:
		c.forceSnapshotByDowngrade(&t)
	default:
		c.requestFillerRaftEntries(&t)
	}
	return t
}

// MinSnapshotCount is the lowest snapshot-count with which a member may start on its data; 0 if any will do.
// Invariant: the count does not fall while a log may hold a membership change.
func (c *Cluster) MinSnapshotCount() int64 {
	if !c.Formed() {
		return 0
	}
	if r := c.Latch.RaftSnapshot; r.Index != 0 || r.Voters != c.formatMembership() {
		return r.Count
	}
	return 0
}

// MaxSnapshotCount is the highest snapshot-count with which a member may start; 0 if any will do. etcd 3.5 has no
// downgrade that forces a snapshot, but can safely get a lower count before its upgrade.
func (c *Cluster) MaxSnapshotCount() int64 {
	upgraded := func(m Member) bool {
		return m.Volume != nil && !releases.Older(m.Volume.Version, releases.Minor(c.Version()))
	}
	if !c.Formed() || c.Latch.RaftSnapshot.FirstSaved || c.Ephemeral() || !releases.StaleVoters.Affects(c.Version()) ||
		slices.ContainsFunc(c.Members, upgraded) {
		return 0
	}
	return maxPadding
}

// ExceedsMaxSnapshotCount reports whether the member must restart with MaxSnapshotCount before an upgrade.
func (c *Cluster) ExceedsMaxSnapshotCount(m Member) bool {
	return m.Pod != nil && m.Pod.SnapshotCount > maxPadding && c.MaxSnapshotCount() != 0
}

// mayHaveStaleVotersBug reports whether a member has a release with the bug releases.StaleVoters, or is about to be
// upgraded to one. A downgrade saves a snapshot by itself.
func (c *Cluster) mayHaveStaleVotersBug() bool {
	affected := releases.StaleVoters.Affects
	return slices.ContainsFunc(c.Members, func(m Member) bool {
		if m.Pod == nil {
			return m.Volume != nil && affected(m.Volume.Version)
		}
		return affected(m.Pod.Version) ||
			(affected(c.Version()) && releases.Older(m.Pod.Version, c.Version()) && !c.Ephemeral())
	})
}

// isClusterVersionInRaftLog reports whether no cluster version below 3.6 is still to come in the log. etcd logs 3.0
// first if a member is late, and only 3.6 reports a storage version.
func (c *Cluster) isClusterVersionInRaftLog(healthy []Member) bool {
	if c.Etcd.ClusterVersion == "3.0" {
		return releases.StaleVoters.Affects(healthy[0].Pod.Version)
	}
	return c.Etcd.ClusterVersion != "" ||
		slices.ContainsFunc(healthy, func(m Member) bool { return m.Probe.StorageVersion != "" })
}

// formatMembership renders the voters' IDs, and then the learner's.
func (c *Cluster) formatMembership() string {
	var voters []uint64
	learner := ""
	for i := range c.Members {
		if m := &c.Members[i]; m.Learner {
			learner = fmt.Sprintf("+%x", m.ID)
		} else {
			voters = append(voters, m.ID)
		}
	}
	slices.Sort(voters)
	return fmt.Sprintf("%x%s", voters, learner)
}

func (c *Cluster) highestSnapshotCount() (count int64) {
	for i := range c.Members {
		if p := c.Members[i].Pod; p != nil {
			count = max(count, p.SnapshotCount)
		}
	}
	return count
}

// currentSnapshotRecord is the latch ConfigMap's record, brought up to date with the voters and their flags.
func (c *Cluster) currentSnapshotRecord() RaftSnapshot {
	r := c.Latch.RaftSnapshot
	if voters := c.formatMembership(); r.Voters != voters {
		r = RaftSnapshot{Voters: voters, Index: c.highestCommitIndex(), FirstSaved: r.FirstSaved}
	}
	r.Count = max(c.MinSnapshotCount(), c.highestSnapshotCount())
	return r
}

// indexThatProvesSnapshot is the applied index that proves a snapshot after Index. etcd saves one at the end of the
// batch that exceeds the count, and the margin covers that batch and what was committed between reading the indexes and
// the member list.
func (r RaftSnapshot) indexThatProvesSnapshot() uint64 {
	const margin = 100
	return r.Index + uint64(r.Count) + margin
}

func (r RaftSnapshot) isSavedBy(m Member) bool {
	return m.Probe.Applied >= r.indexThatProvesSnapshot() ||
		(r.Downgraded && releases.Minor(m.Probe.StorageVersion) == SnapshotDowngrade)
}

// requestFillerRaftEntries asks for as many raft entries as are still missing to trigger a snapshot, after what clients
// have written.
func (c *Cluster) requestFillerRaftEntries(t *SnapshotTask) {
	t.Entries = t.Record.indexThatProvesSnapshot() - min(t.Record.indexThatProvesSnapshot(), c.highestCommitIndex())
	t.Wait = !t.Record.FirstSaved
}

// forceSnapshotByDowngrade lowers the cluster version instead of adding up to a million entries. No member can join
// meanwhile, so only the first snapshot takes priority over scaling.
func (c *Cluster) forceSnapshotByDowngrade(t *SnapshotTask) {
	r, enabled := &t.Record, c.DowngradeTarget() != ""
	otherMinor := func(m Member) bool { return !releases.StaleVoters.Affects(m.Pod.Version) }
	// A downgrade from a later minor version has saved a snapshot, and an upgrade to one needs none.
	later := func(m Member) bool { return otherMinor(m) && releases.Minor(m.Pod.Version) != SnapshotDowngrade }
	unconverted := func(m Member) bool { return releases.Minor(m.Probe.StorageVersion) != releases.Minor(m.Pod.Version) }
	switch {
	case !r.FirstSaved && !c.AllVotersHealthy() && c.VoterCount() > c.Replicas(): // a scale-down does not wait for all
		c.requestFillerRaftEntries(t)
	case !c.AllVotersHealthy() || c.Learner() != nil || (enabled && !r.Downgraded) ||
		slices.ContainsFunc(c.Members, later),
		r.FirstSaved && (c.VoterCount() != c.Replicas() || slices.ContainsFunc(c.Members, otherMinor)):
		r.Since = 0
	case slices.ContainsFunc(c.Members, otherMinor), r.Since != 0 && c.Now.Sub(time.Unix(r.Since, 0)) > downgradePatience:
		c.requestFillerRaftEntries(t)
	default:
		if r.Since == 0 {
			r.Since = c.Now.Unix()
		}
		t.Enable = !enabled && !slices.ContainsFunc(c.Members, unconverted)
		r.Downgraded = r.Downgraded || t.Enable
		t.Downgrading, t.Wait = enabled, true
	}
}
