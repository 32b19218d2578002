package etcdmodel

import (
	"cmp"
	"context"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
)

// Corrupt silently makes the data of the member in the Pod differ from the data of all other members.
func (m *Model) Corrupt(podUID string) {
	if p := m.pods[podUID]; p != nil && p.disk != nil {
		m.corrupt[p.disk] = true
	}
}

// SkipRevision corrupts the member in the Pod as a transaction does that only this member rejects: the others write
// one more revision (etcd-io/etcd#18667).
func (m *Model) SkipRevision(podUID string) {
	p := m.pods[podUID]
	m.propose(m.leaderFor(p), &entry{kind: entryOverwrite, number: modelOverhead})
	p.disk.view.store.written--
	m.Corrupt(podUID)
}

// Corrupted reports whether the data that the member last ran on is corrupt.
func (m *Model) Corrupted(clusterID, memberID uint64) bool {
	return m.corrupt[m.ran[identity{clusterID, memberID}]]
}

// FindCorrupt raises the alarm for the member in the Pod, whose data differs from the majority's, as the leader does
// when it compares all members after a compaction. etcd 3.5 does not identify the member; later versions do
// (server/etcdserver/corrupt.go, CompactHashCheck).
func (m *Model) FindCorrupt(podUID string) {
	p := m.pods[podUID]
	if p == nil || p.disk == nil {
		return
	}
	leader := m.leaderFor(p)
	if leader == nil {
		return
	}
	alarm := etcd.Alarm{MemberID: p.disk.member, Type: etcd.AlarmCorrupt}
	if leader.minor == 5 {
		alarm.MemberID = 0
	}
	m.raise(p.disk.cluster, alarm)
}

func (m *Model) raise(clusterID uint64, alarm etcd.Alarm) {
	if raised := m.alarms[clusterID]; !slices.Contains(raised, alarm) {
		m.alarms[clusterID] = append(slices.Clone(raised), alarm)
	}
}

// MethodRaiseCorrupt is the method of Client that raises the corruption alarm.
const MethodRaiseCorrupt Method = "RaiseCorrupt"

func (c modelClient) RaiseCorrupt(ctx context.Context, id uint64) error {
	return c.call(ctx, Call{Method: MethodRaiseCorrupt, ID: id}, func(p *process) error {
		if err := c.model.linearizable(p); err != nil {
			return err
		}
		c.model.raise(p.disk.cluster, etcd.Alarm{MemberID: id, Type: etcd.AlarmCorrupt})
		return nil
	})
}

// differs reports whether a responding peer has different data than a member that is about to start. The member then
// does not start, regardless of which data is correct (server/etcdserver/corrupt.go, InitialCheck).
func (m *Model) differs(p *process) bool {
	return slices.ContainsFunc(p.disk.view.members, func(member listed) bool {
		peer := m.at(member.peerURL, p.cfg.PodUID)
		return peer != nil && peer.disk.cluster == p.disk.cluster && (m.corrupt[p.disk] || m.corrupt[peer.disk])
	})
}

// raised reports whether an alarm of the type is active for any member. While a corruption alarm is active, etcd
// neither writes nor compacts (server/etcdserver/apply/corrupt.go).
func (m *Model) raised(clusterID uint64, alarm etcd.AlarmType) bool {
	return slices.ContainsFunc(m.alarms[clusterID], func(a etcd.Alarm) bool { return a.Type == alarm })
}

// MethodHashKV is the method of Client that reads a member's own data.
const MethodHashKV Method = "HashKV"

func (c modelClient) HashKV(ctx context.Context, revision int64) (h etcd.Hash, err error) {
	err = c.call(ctx, Call{Method: MethodHashKV}, func(p *process) error {
		if revision = cmp.Or(revision, p.disk.view.store.revision()); revision > p.disk.view.store.revision() {
			return errFutureRevision
		}
		h = etcd.Hash{Value: uint32(revision), Revision: revision, Compacted: p.disk.view.store.compacted}
		if c.model.corrupt[p.disk] {
			h.Value += uint32(p.disk.member) | 1
		}
		return nil
	})
	if err != nil {
		return etcd.Hash{}, err
	}
	return h, nil
}

// MethodHashWrite is the method of Client that reads one revision.
const MethodHashWrite Method = "HashWrite"

// HashWrite stands for the write by its place in the log, which differs on a member that has skipped a revision.
func (c modelClient) HashWrite(ctx context.Context, revision int64) (sum uint32, err error) {
	err = c.call(ctx, Call{Method: MethodHashWrite}, func(p *process) error {
		at := p.disk.view.store.revision()
		for i, e := range slices.Backward(p.disk.log[:p.disk.commit]) {
			if e.kind != entryPut && e.kind != entryOverwrite {
				continue
			}
			if at == revision {
				sum = uint32(i)
				return nil
			}
			at--
		}
		return errCompacted
	})
	return sum, err
}
