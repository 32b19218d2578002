package etcdmodel

import "github.com/quorate/quorate/internal/etcd"

// Delete deletes the key that Overwrite writes, through the member in the Pod. Its value stays as history until a
// compaction. Deletions are accepted even when the quota is reached.
func (m *Model) Delete(podUID string) error {
	p, err := m.serving(podUID)
	if err != nil {
		return err
	}
	if m.raised(p.disk.cluster, etcd.AlarmCorrupt) {
		return errCorrupt
	}
	leader := m.leaderFor(p)
	if leader == nil || !m.propose(leader, &entry{kind: entryOverwrite}) {
		return errTimedOut
	}
	return nil
}

// Space returns the size and quota of the member's database file in bytes, and its latest revision. It returns false if
// no process is running in the Pod.
func (m *Model) Space(podUID string) (file, quota, revision int64, running bool) {
	p := m.pods[podUID]
	if p == nil || p.ended {
		return 0, 0, 0, false
	}
	return p.disk.file, p.quota(), p.disk.view.store.revision(), true
}

// Alarms returns the active alarms of a cluster.
func (m *Model) Alarms(clusterID uint64) []etcd.Alarm { return m.alarms[clusterID] }
