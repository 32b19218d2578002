package state

import (
	"fmt"
	"math/bits"
	"time"
)

// UnresponsiveProcess is what the operator found out about a running etcd that does not answer on its client port.
type UnresponsiveProcess struct {
	// HungSince is when etcd began accepting connections without replying to the liveness check; zero if it is not hung.
	HungSince time.Time
	// EmptySince is when etcd became idle without ever having received data; zero otherwise.
	EmptySince time.Time
	// Busy is the long operation that blocks etcd, such as "defragmenting its database"; empty when none is known.
	Busy string
	// Leaderless reports whether etcd's metrics show that it knows no leader.
	Leaderless bool
}

// Hung reports whether the process failed its latest liveness check.
func (p UnresponsiveProcess) Hung() bool { return !p.HungSince.IsZero() }

// ProgressMilestones names each state that the cluster and its parts are in. Reaching a state for the first time is
// progress.
//
// Completed steps do not measure progress: an operator could recreate a crashing Pod every minute forever. So a
// milestone leaves out whatever changes in such a loop: Pod UIDs, restart counts, and the IDs of members that never
// became healthy voters.
func (c *Cluster) ProgressMilestones() []string {
	list := []string{fmt.Sprint("spec ", c.Object.Generation), fmt.Sprint("serving ", c.Etcd.Serving, c.Etcd.Alarms)}
	if l := c.Latch; l != nil {
		list = append(list, fmt.Sprint("latch ", BaseToken(l.Token), l.Formed, l.Version, l.Snapshots))
	}
	committed := c.highestCommitIndex()
	for _, m := range c.Members {
		list = append(list, m.listProgressMilestones(committed)...)
	}
	list = append(list, fmt.Sprint("members ", len(c.Members), c.VoterCount()))
	for _, p := range c.Leftovers.Pods {
		list = append(list, fmt.Sprint("removed ", p.Name, p.Terminating, p.Forced))
	}
	for _, i := range c.Inspections {
		list = append(list, fmt.Sprint("inspection ", i.Volume, i.Confirms, i.Report != nil))
	}
	for _, r := range c.Reseeds {
		list = append(list, fmt.Sprint("recovery ", r.To, r.SeedPod != nil, r.SeedPod != nil && r.SeedPod.Report != nil))
		if t := r.Takeover; t.Trial != nil {
			list = append(list, fmt.Sprint("take-over ", r.To, t.Copy != nil, t.Canceled != "", t.Lifted))
		}
	}
	return list
}

// longestLag is the base-2 logarithm of a lag that no member reaches, because the leader sends a snapshot first.
const longestLag = 32

func (m Member) listProgressMilestones(committed uint64) []string {
	var list []string
	reached := func(what ...any) { list = append(list, fmt.Sprintln(m.Name, what)) }
	for worse := range m.Health + 1 { // include the worse states, so that falling back to one is not progress
		reached("health", m.Learner, worse, m.Process.Busy)
	}
	if p := m.Pod; p != nil {
		reached("pod", p.Applied, p.Trust, p.PeerURL, p.Quota, p.Node != "", p.Running, p.Loading, p.Terminating)
	}
	if v := m.Volume; v != nil {
		reached("volume", v.Request, v.Capacity)
	}
	switch {
	case m.Health == Healthy && !m.Learner:
		reached("voter", m.ID, m.Pod.Applied, m.Pod.Trust, m.Pod.PeerURL, m.Pod.Quota)
		reached("defragmented", m.Defragmentation.Err == "" && !m.Defragmentation.Ended.IsZero())
	case m.Probe.Answered && m.Probe.Applied < committed:
		for worse := bits.Len64(committed - m.Probe.Applied); worse <= longestLag; worse++ {
			reached("lag", worse) // halving the lag reaches a new milestone, but doubling it does not
		}
	}
	return list
}
