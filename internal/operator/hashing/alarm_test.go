package hashing

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// alarmed has four members. The alarm names the third, and the fourth cannot hash.
type alarmed struct {
	*world
	alarm     string
	errors    []string
	container string // of the first member
	busy      bool
	reads     int
}

func (a *alarmed) observe(t *testing.T) *state.Cluster {
	t.Helper()
	c, clients := statetest.Formed(4).Build(), map[string]etcd.Client{}
	c.Etcd.Alarms, c.Etcd.Serving = []state.Alarm{{Type: a.alarm, ID: c.Members[2].ID}}, false
	c.Members[0].Pod.ContainerID = a.container
	for i, revision := range []int64{9, 8, 5, 9} {
		m := &c.Members[i]
		if m.Probe.Revision, m.Probe.Errors = revision, a.errors; a.busy {
			m.Probe, c.Etcd.Alarms = state.Probe{Err: "request timed out"}, nil
		}
		clients[string(m.Pod.UID)] = watchedReplica{&replica{revision: revision}, func() error {
			if a.reads++; i == 3 {
				return errors.New("lost")
			}
			return nil
		}}
	}
	a.reconcile(t, c, clients)
	return c
}

// expect takes the slots that have a hash with its revision, and the number of times that a database has been read.
func (a *alarmed) expect(t *testing.T, what, hashed string, hashing bool, reads int) {
	t.Helper()
	c, got := a.observe(t), ""
	for _, m := range c.Members {
		if m.Hash != nil {
			got += fmt.Sprintf("%d@%d ", m.Slot, m.Hash.Revision)
		}
	}
	if got != hashed || c.Etcd.Hashing != hashing || a.reads != reads {
		t.Errorf("%s: got %q, hashing %t, %d reads; want %q, %t, %d", what, got, c.Etcd.Hashing, a.reads, hashed, hashing, reads)
	}
}

func TestUpdate_DuringCorruptAlarm(t *testing.T) {
	const all = "0@8 1@8 2@8 "
	a := &alarmed{world: newWorld(), alarm: "CORRUPT", errors: []string{"memberID:3 alarm:CORRUPT "}}
	a.expect(t, "the first observation does not wait", "", true, 0)
	a.expect(t, "the second neither waits nor starts new hashes", "", true, 0)
	a.busy = true
	a.expect(t, "members that are too busy to answer lose no work", "", false, 0)
	a.busy = false
	a.finish()
	a.expect(t, "all members hashed up to the revision of the intact ones", all, false, 4)
	a.finish()
	a.expect(t, "known hashes are reused, and failures are not retried at once", all, false, 4)
	a.now = a.now.Add(retryTime)
	a.expect(t, "failures are retried later", all, true, 4)
	a.finish()
	a.container = "another"
	a.expect(t, "a process that was restarted may read other data from its volume", "1@8 2@8 ", true, 5)
	a.finish()
	a.errors = append(a.errors, "memberID:0 alarm:CORRUPT ")
	a.expect(t, "a new alarm invalidates the hashes", "", true, 6)
	a.finish()
	a.alarm = "NOSPACE"
	a.expect(t, "without such an alarm nothing is hashed", "", false, 10)
	a.alarm = "CORRUPT"
	a.expect(t, "and nothing is remembered", "", true, 10)
}

func TestUpdate_HashesClearMembersOfAnAlarmThatNamesNone(t *testing.T) {
	w := newWorld()
	for _, want := range []int{0, 3} {
		c, clients := statetest.Formed(3).Build(), map[string]etcd.Client{}
		c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT"}}
		for i, m := range c.Members {
			c.Members[i].Probe.Errors, clients[string(m.Pod.UID)] = []string{"memberID:0 alarm:CORRUPT "}, &replica{}
		}
		c.AssessMemberHealth()
		w.reconcile(t, c, clients)
		if w.finish(); len(c.HealthyVoters()) != want {
			t.Errorf("%d voters are healthy, want %d", len(c.HealthyVoters()), want)
		}
	}
}
