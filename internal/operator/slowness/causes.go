package slowness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/usage"
)

const (
	slowFsync = 50 * time.Millisecond
	// slowPing is a mean delay beyond the member's distance. One retransmission in eight requests causes it.
	slowPing = 25 * time.Millisecond
	// enoughPings show that a follower answers promptly while reads through it are late.
	enoughPings = 2
	// A member often reaches its CPU limit if it uses throttledPercent of it. With busyMillicores, it is not just waiting.
	throttledPercent = 75
	busyMillicores   = 500
)

// figures are what a member's last two readings of the metrics show, if known is true.
type figures struct {
	load usage.Load
	// ignoresPeers means that it leaves most messages of its peers unanswered.
	known, ignoresPeers bool
	// fsync is zero if none has finished.
	fsync      time.Duration
	millicores int64
	// withoutClients is how long the operator has been its only client.
	withoutClients time.Duration
	// ownReads counts the operator's reads since load was read.
	ownReads float64
}

func (f figures) withLoad(load usage.Load) figures {
	before, window, next := f.load, load.At.Sub(f.load.At), figures{load: load}
	if before.At.IsZero() || before.Process != load.Process || window <= 0 {
		return next
	}
	next.known, next.fsync = true, load.Fsyncs.MeanSince(before.Fsyncs)
	next.ignoresPeers = load.Received-before.Received > 2*(load.Sent-before.Sent)
	next.millicores = int64(1000 * (load.CPU - before.CPU) / window)
	if load.Open == 0 && load.Requests-before.Requests <= f.ownReads+3 { // the current observation adds up to 3
		next.withoutClients = f.withoutClients + window
	}
	return next
}

// hasSlowestDisk reports whether the member's fsyncs are slow, and take five times as long as those of a majority.
func (h *History) hasSlowestDisk(id uint64) bool {
	own := h.members[id].figures.fsync
	return own >= slowFsync &&
		h.holdsForMajority(func(m memberHistory) bool { return m.figures.fsync > 0 && 5*m.figures.fsync <= own })
}

// pingDelay returns how much longer than the fastest ping the others took on average, and the slowest ping.
func (m memberHistory) pingDelay() (mean, worst time.Duration) {
	var sum, best, n time.Duration
	for _, r := range m.reads {
		if r.ping > 0 {
			sum, best, worst, n = sum+r.ping, min(r.ping, cmp.Or(best, r.ping)), max(worst, r.ping), n+1
		}
	}
	return sum/max(n, 1) - best, worst
}

func (m memberHistory) countPingsWhileLate() (n int) {
	for _, r := range m.reads {
		n += state.OneIf(r.late && r.ping > 0)
	}
	return n
}

// findCause returns the most likely reason why the member is slow, and the evidence. A lack of CPU comes before the
// disk, because it also stretches the times that etcd measures.
func (h *History) findCause(m state.Member) (v1alpha1.SlowCause, string) {
	f := h.members[m.ID].figures
	delay, worst := h.members[m.ID].pingDelay()
	stuck := f.known && f.fsync == 0 &&
		h.holdsForMajority(func(m memberHistory) bool { return m.figures.fsync > 0 })
	switch {
	case m.Pod != nil && m.Pod.CPULimit > 0 && 100*f.millicores >= throttledPercent*m.Pod.CPULimit:
		return v1alpha1.SlowCPU, fmt.Sprintf("is throttled: it used %dm of CPU, and its limit is %dm", f.millicores,
			m.Pod.CPULimit)
	case f.fsync >= max(slowFsync, 2*delay):
		return v1alpha1.SlowDisk, fmt.Sprintf("has a slow disk: an fsync took %d ms on average", f.fsync.Milliseconds())
	case m.Probe.Answered && m.Probe.Leader == 0:
		return v1alpha1.SlowNetwork, "cannot reach the leader"
	case stuck && f.ignoresPeers:
		return v1alpha1.SlowDisk, "has a hung disk: it finished no fsync while the other members did"
	case f.millicores >= busyMillicores:
		return v1alpha1.SlowCPU, fmt.Sprintf("is busy: it used %dm of CPU", f.millicores)
	case delay >= slowPing:
		return v1alpha1.SlowNetwork, fmt.Sprintf("has a lossy link or a node that is short of CPU: a request that needs "+
			"no disk took up to %d ms", worst.Milliseconds())
	case stuck:
		return v1alpha1.SlowNetwork, "receives no writes from the leader, as with a wrong MTU"
	case f.load.At.IsZero():
		return v1alpha1.SlowUnknown, "shows no cause, because the operator cannot read its metrics on port 2381"
	default:
		return v1alpha1.SlowUnknown, "shows no cause in its metrics"
	}
}

// followersAreFine reports whether the cluster would probably be fast under another leader. Their pings do not involve
// the leader, so prompt ones also show that the delay is not the operator's own.
func (h *History) followersAreFine(c *state.Cluster) bool {
	return len(h.members) > 2 && !slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		cause, _ := h.findCause(m)
		return m.ID != h.leader && !m.Avoided &&
			(!m.Probe.Answered || cause != v1alpha1.SlowUnknown || h.members[m.ID].countPingsWhileLate() < enoughPings)
	})
}

// explainSharedSlowness gives the evidence of one member as an example.
func (h *History) explainSharedSlowness(c *state.Cluster) state.Slowness {
	var s state.Slowness
	for _, m := range c.Voters() {
		cause, evidence := h.findCause(m)
		if known := h.members[m.ID]; known.lateTime() >= sharedShare && (s.Cause == "" || s.Cause == v1alpha1.SlowUnknown) {
			s = state.Slowness{Cause: cause, Detail: known.describeSymptom() + ". For example, " + m.Name + " " + evidence}
		}
	}
	return s
}

func (m memberHistory) describeSymptom() string {
	return fmt.Sprintf("kept clients waiting: requests were late or failed for %.0f of %.0f seconds",
		m.lateTime().Seconds(), lateWindow.Seconds())
}
