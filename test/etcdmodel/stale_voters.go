package etcdmodel

import (
	"cmp"
	"context"
	"slices"
)

const (
	// staleVotersMinor pairs a snapshot that it saves during a replay with today's member list, and validates the later
	// membership changes against that list at its next start (server v3.6 etcdserver/server.go, snapshot).
	staleVotersMinor     = 6
	defaultSnapshotCount = 10000
)

// The methods of Client that concern raft itself.
const (
	MethodAddEntries Method = "AddEntries"
	MethodRaftPeers  Method = "RaftPeers"
)

// raft returns the members that the member's raft has. Those are the listed ones, unless it has forgotten a change.
func (d *disk) raft() *view { return cmp.Or(d.stale, &d.view) }

// entries counts the raft entries in a part of the log.
func entries(log []*entry) (n int64) {
	for _, e := range log {
		if n++; e.kind == entryPadding {
			n += e.number - 1
		}
	}
	return n
}

// snapshotDue reports whether the member has exceeded its snapshot-count with that many entries applied.
func (p *process) snapshotDue(applied int) bool {
	d := p.disk
	return applied > d.snapshot && entries(d.log[d.snapshot:applied]) > cmp.Or(p.cfg.SnapshotCount, defaultSnapshotCount)
}

// replay does what reading the log does to raft's members and to the snapshot. It assumes the worst case, in which
// every entry is a batch of its own.
func (p *process) replay() {
	d := p.disk
	if p.minor > staleVotersMinor {
		d.stale, d.snapshotList = nil, 0 // it takes the members from its database
	}
	if p.minor != staleVotersMinor {
		return
	}
	if d.snapshot < d.snapshotList && d.forget(d.snapshot, d.snapshotList) {
		p.model.violate(StaleVoters, d.id(), "Pod %s starts without the changes of the voters in entries %d to %d",
			p.cfg.PodUID, d.snapshot+1, d.snapshotList)
	}
	for i, minor := d.snapshot, d.view.minor; i < d.commit; i++ {
		e := d.log[i]
		if e.kind == entryVersion && e.minor < minor || p.snapshotDue(i+1) {
			d.snapshot, d.snapshotList = i+1, d.commit
		}
		if e.kind == entryVersion {
			minor = e.minor
		}
	}
}

// forget takes a part of the log's membership changes from raft, and reports whether that changes its voters.
func (d *disk) forget(from, to int) bool {
	raft := &view{}
	for _, e := range slices.Concat(d.log[:from], d.log[to:d.commit]) {
		raft = raft.configured(e)
	}
	differs := raft.voters() != d.view.voters() ||
		slices.ContainsFunc(raft.members, func(m listed) bool { return !m.learner && !d.view.isVoter(m.id) })
	if differs {
		d.stale = raft
	}
	return differs
}

// configured returns raft's members after an entry. To raft, the promotion of an unknown member adds a voter.
func (v *view) configured(e *entry) *view {
	if !e.kind.changesMembership() || e.err != nil {
		return v
	}
	next := *v
	if _, known := v.find(e.member.id); !known && e.kind == entryPromote {
		next.change(&entry{kind: entryAdd, member: e.member})
	}
	next.change(e)
	return &next
}

// ForgetChanges takes all membership changes since the bootstrap from the raft of the member in the Pod, as two
// restarts without the operator's precautions can. That is no violation.
func (m *Model) ForgetChanges(podUID string) {
	p := m.pods[podUID]
	p.disk.forget(slices.IndexFunc(p.disk.log, func(e *entry) bool { return e.kind != entryAdd }), p.disk.commit)
}

func (c modelClient) AddEntries(ctx context.Context, n uint64) error {
	return c.call(ctx, Call{Method: MethodAddEntries}, func(p *process) error {
		padding := &entry{kind: entryPadding, number: int64(n)}
		if c.model.replicates(p) != nil || !c.model.propose(c.model.leaderFor(p), padding) {
			return errTimedOut
		}
		return nil
	})
}

func (c modelClient) RaftPeers(ctx context.Context) (ids []uint64, err error) {
	err = c.call(ctx, Call{Method: MethodRaftPeers}, func(p *process) error {
		if !p.leading {
			return errNotLeader
		}
		for _, m := range p.disk.raft().members {
			ids = append(ids, m.id)
		}
		return nil
	})
	return ids, err
}
