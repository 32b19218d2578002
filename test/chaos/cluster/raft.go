package cluster

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// Raft logs its voters at each start and each change. Nothing else shows them on every member, and etcd's member list
// stays right when they are wrong.
var loggedVoters = regexp.MustCompile(`switched to configuration voters=\(([\w ]*)\)`)

// raftVoters are IDs as a member logged them.
type raftVoters struct {
	at  time.Time
	ids []string
}

// noteVoters keeps the latest voters in the log lines of the Pod with that UID.
func (c *Cluster) noteVoters(uid string, lines []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for line := range bytes.Lines(lines) {
		if match := loggedVoters.FindSubmatch(line); match != nil {
			stamp, _, _ := bytes.Cut(line, []byte(" "))
			if at, err := time.Parse(time.RFC3339Nano, string(stamp)); err == nil && !at.Before(c.voters[uid].at) {
				c.voters[uid] = raftVoters{at, strings.Fields(string(match[1]))}
			}
		}
	}
}

// CheckRaftVoters fails unless raft on each member that has a Pod counts exactly the voters that etcd lists.
func (c *Cluster) CheckRaftVoters(look history.Look) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range look.Voters() {
		uid, _, hasPod := strings.Cut(m.Pod, " ")
		var counted, listed []string
		for _, id := range c.voters[uid].ids {
			counted = append(counted, nameOfLoggedID(look, id))
		}
		for _, voter := range look.Voters() {
			listed = append(listed, voter.Name)
		}
		if slices.Sort(counted); hasPod && !slices.Equal(counted, listed) {
			return fmt.Errorf("raft on %s counts the voters %v, but etcd lists %v", m.Name, counted, listed)
		}
	}
	return nil
}

// nameOfLoggedID returns an unknown ID as it is. etcd 3.7 logs IDs in hexadecimal, and earlier versions in decimal.
func nameOfLoggedID(look history.Look, id string) string {
	for _, m := range look.Members {
		if id == strconv.FormatUint(m.ID, 10) || strings.TrimLeft(id, "0") == strconv.FormatUint(m.ID, 16) {
			return m.Name
		}
	}
	return id
}
