package hashing

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
)

// hashDuringAlarm has all members hash their data at once while an alarm reports corrupt data. etcd accepts no writes
// then, so the hashes stay valid. Only a new alarm shows that a process's data has changed, so the alarms are in the
// key.
func (s *Scheduler) hashDuringAlarm(c *state.Cluster, read Readings) {
	if !slices.ContainsFunc(c.Members, func(m state.Member) bool { return !m.Learner && m.Probe.Leader != 0 }) {
		return // the alarms are unknown, perhaps because hashing keeps the members busy
	}
	wanted := []string{sampleKey, comparisonKey}
	for i := range c.Members {
		m := &c.Members[i]
		if asked := m.Probe.Answered || m.Probe.Err != ""; !asked || !c.DataDiffers() {
			continue
		}
		task := alarmTask(c, *m)
		wanted = append(wanted, task.Key)
		last := read.Operation(task.Key)
		if h, done := s.hashesOf(task.Key)[processOf(*m)]; !done {
			c.Etcd.Hashing = s.request(c, task, last, retryTime) || c.Etcd.Hashing
		} else if m.Probe.MemberID == m.ID {
			m.Hash = &h
		}
	}
	maps.DeleteFunc(s.results, func(key string, _ *result) bool { return !slices.Contains(wanted, key) })
}

func alarmTask(c *state.Cluster, m state.Member) state.HashTask {
	task := state.HashTask{Method: state.HashAllData, Members: []uint64{m.ID}, Revision: commonRevision(c)}
	task.Key = fmt.Sprintf("hash of %s %s %d %v", m.Pod.UID, m.Pod.ContainerID, task.Revision, reportedCorrupt(c))
	// For a compacted revision, only the members that have not restarted return a cached hash. That hash is needed to
	// find a member that the alarm does not name.
	if c.HasCorruptAlarmWithoutMember() || m.Probe.Revision != task.Revision {
		task.Method = state.HashOrUseCache
	}
	return task
}

// commonRevision is the latest revision that all responding members have, excluding those reported as corrupt.
func commonRevision(c *state.Cluster) (common int64) {
	for _, m := range c.Members {
		if p := m.Probe; p.Answered && !c.HasCorruptAlarm(p.MemberID) && (common == 0 || p.Revision < common) {
			common = p.Revision
		}
	}
	return common
}

// reportedCorrupt returns the IDs in the corruption alarms that the members report, even if those cannot be listed.
func reportedCorrupt(c *state.Cluster) (ids []uint64) {
	for _, m := range c.Members {
		for _, e := range m.Probe.Errors {
			if alarm, is := state.ParseAlarm(e); is && alarm.Meaning().DataDiffers {
				ids = append(ids, alarm.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
