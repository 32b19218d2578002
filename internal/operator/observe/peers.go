package observe

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// silenceWindow is how long, at least, nothing must come from a peer before it counts as silent.
const silenceWindow = time.Second

// A leader keeps writing to a hung machine until the connection's buffer is full, and gives up 5 seconds later. The
// second of its two connections then does the same (etcd server/etcdserver/api/rafthttp/stream.go).
const (
	// stuckTime is the longest that both connections to a hung peer take to time out, unless the leader has almost nothing
	// to send.
	stuckTime = 30 * time.Second
	// stuckPoll is how often to check whether the leader has closed the connections.
	stuckPoll = time.Second
	// connectionsPerPeer is the number of streams from the leader to each peer.
	connectionsPerPeer = 2
	// idleTime is how long two blocked connections take to time out. idleBytes is too little traffic to block one,
	// because Linux gives each a buffer of 46 KiB or more.
	idleTime  = 10 * time.Second
	idleBytes = 16 << 10
)

// readLeaderViewOfPeers asks the leader for its active peers when a listed member does not answer, so that a running
// member that the operator cannot reach is not considered dead. It must run after Cluster.AssessMemberHealth,
// and calls that again.
func (o *Observer) readLeaderViewOfPeers(ctx context.Context, c *state.Cluster) {
	suspects := listUnresponsiveMembers(c)
	if !c.Formed() || !c.Etcd.Listed || c.Etcd.Leader == 0 || len(suspects) == 0 {
		o.memoryOf(c).trafficByPeer = nil
		return
	}
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || leader.Pod == nil || leader.Pod.IP == "" || !leader.Probe.Answered {
		c.Etcd.PeersErr = "the leader does not respond"
		return
	}
	begun := o.Now()
	r, err := o.Prober.ReadPeers(ctx, net.JoinHostPort(leader.Pod.IP, fmt.Sprint(metadata.MetricsPort)), leader.ID)
	if err != nil {
		c.Etcd.PeersErr = etcd.Reason(err)
		return
	}
	taken := leaderMetricsReading{PeerReading: r, begun: begun, ended: o.Now(), window: peerSilenceThreshold(c)}
	verdicts, kept := classifyPeerActivity(o.memoryOf(c).trafficByPeer, suspects, taken)
	o.memoryOf(c).trafficByPeer = kept
	o.trackSnapshotTransfer(c, r)
	for id, v := range verdicts {
		m := c.MemberByID(id)
		if isShuttingDownForRemoval(*m) {
			v.again, m.ShutDown = shutdownPoll, !r.Active[id]
			if m.ShutDown {
				v = peerActivity{peer: state.PeerInactive}
			}
		}
		m.Peer, m.PeerStuck = v.peer, v.stuck
		if v.again > 0 && (c.Etcd.ListenAgain == 0 || v.again < c.Etcd.ListenAgain) {
			c.Etcd.ListenAgain = v.again
		}
	}
	c.AssessMemberHealth()
}

// snapshotTransfer identifies one attempt of a leader to send its data to a learner.
type snapshotTransfer struct {
	leadership etcd.Leadership
	to         uint64
	number     int
}

// trackSnapshotTransfer records when the leader was first seen sending its current snapshot to the learner.
func (o *Observer) trackSnapshotTransfer(c *state.Cluster, r etcd.PeerReading) {
	l, mem := c.Learner(), o.memoryOf(c)
	if l == nil || r.Snapshots[l.ID] == 0 {
		return
	}
	if now := (snapshotTransfer{r.Leadership, l.ID, r.Snapshots[l.ID]}); now != mem.snapshot {
		mem.snapshot, mem.snapshotSince = now, c.Now
	}
	l.SnapshotSince = mem.snapshotSince
}

// shutdownPoll is how often the leader is asked about a member that is shutting down.
const shutdownPoll = 200 * time.Millisecond

// isShuttingDownForRemoval reports whether a member that is stopped for its removal has closed its client port. That
// shows that its machine is not hung. etcd leaves raft only after its last request has ended (server/embed/etcd.go,
// Close).
func isShuttingDownForRemoval(m state.Member) bool {
	return m.Retiring() && m.Pod != nil && m.Pod.Terminating && m.Probe.Refused
}

// listUnresponsiveMembers returns the listed members that do not answer, except those that are known to be stopped or
// have just joined.
func listUnresponsiveMembers(c *state.Cluster) []uint64 {
	var ids []uint64
	for _, m := range c.Members {
		if m.Listed && !m.Probe.Answered && !isKnownStopped(c, m) && !isJustStartedLearner(m) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// isJustStartedLearner reports whether the member is a learner that has only just started. Nothing depends on whether
// the leader hears it, and it is checked many times a second.
func isJustStartedLearner(m state.Member) bool {
	return m.Learner && m.Pod != nil && m.Pod.Running && stillStarting(m)
}

// isKnownStopped reports whether the member never had a process, or the kubelet of a ready node reports none. Asking
// the leader as well would only delay the member's new Pod.
func isKnownStopped(c *state.Cluster, m state.Member) bool {
	node := ""
	switch {
	case m.Pod != nil && m.Pod.Running:
		return false
	case m.Pod == nil && m.Volume == nil: // nothing names its node
		return (!m.Launched && !m.Started) || m.CleanStop != ""
	case m.Pod != nil && m.Pod.Node != "":
		node = m.Pod.Node
	case m.Volume != nil:
		node = m.Volume.Node
	}
	neverPlaced := node == "" && m.Pod != nil && m.Pod.VolumeWasNew
	return neverPlaced || c.Nodes[node].Ready
}

// peerSilenceThreshold returns how long the leader must hear nothing from a peer before the peer counts as silent. The
// time covers several heartbeats, at the longest interval in the spec or in any Pod's flags.
func peerSilenceThreshold(c *state.Cluster) time.Duration {
	heartbeat := member.HeartbeatInterval(c.Object)
	for _, p := range c.Pods() {
		heartbeat = max(heartbeat, member.GivenHeartbeat(p.Args))
	}
	return max(silenceWindow, 3*heartbeat)
}

// leaderMetricsReading is one reading of the leader's metrics, and when it was taken.
type leaderMetricsReading struct {
	etcd.PeerReading
	begun, ended time.Time
	window       time.Duration
}

// peerTraffic is how much a leader had received from a peer, and when that last increased.
type peerTraffic struct {
	leadership etcd.Leadership
	connected  bool
	received   float64
	since      time.Time
	// sent and failures are the leader's counters of bytes sent to the peer and of failed sends, at that time.
	sent, failures float64
}

func (r leaderMetricsReading) trafficWith(id uint64) peerTraffic {
	// After one failed request, etcd reports a peer with working streams as inactive until another request succeeds
	// (rafthttp/peer_status.go). That never happens while a snapshot hangs.
	connected := r.Active[id] || r.Snapshots[id] > 0
	return peerTraffic{
		leadership: r.Leadership, connected: connected, received: r.Received[id], since: r.ended,
		sent: r.Sent[id], failures: r.Failures[id],
	}
}

// isSameConnection reports whether both readings come from the same leader and term, with the connection in the same
// state.
func (h peerTraffic) isSameConnection(now peerTraffic) bool {
	return h.leadership == now.leadership && h.connected == now.connected && h.received <= now.received
}

// estimateLeaderBlockTime returns how much longer, at most, the leader can block on its connections to a silent peer.
func (h peerTraffic) estimateLeaderBlockTime(now peerTraffic, silence time.Duration) time.Duration {
	gaveUp := now.failures-h.failures >= connectionsPerPeer
	idle := silence >= idleTime && now.sent-h.sent < idleBytes
	if gaveUp || idle {
		return 0
	}
	return max(stuckTime-silence, 0)
}

// trafficByPeer is how much the leader had received, by the IDs of peers that do not answer. It is remembered, so that
// no observation has to wait to prove a silence: each compares its reading with an earlier reading.
type trafficByPeer map[uint64]peerTraffic

// peerActivity is whether the leader hears from a peer that does not answer the operator.
type peerActivity struct {
	peer state.LeaderConnection
	// again is the time until another reading could change the verdict; zero if there is no need for one.
	again time.Duration
	stuck time.Duration
}

// classifyPeerActivity decides which peers the leader hears from. A connection that the leader reports as lost counts
// as lost. If that report is wrong, the traffic still marks the peer as one whose removal could block the leader
// (stuck), so the peer is not removed. If the leader reports a connection, the peer is silent only if nothing has
// arrived from it during the window up to this reading, within one leadership (peers respond only to a leader). A peer
// that is not proven to be silent counts as active.
func classifyPeerActivity(
	last trafficByPeer, suspects []uint64, now leaderMetricsReading,
) (verdicts map[uint64]peerActivity, kept trafficByPeer) {
	verdicts, kept = map[uint64]peerActivity{}, trafficByPeer{}
	for _, id := range suspects {
		latest := now.trafficWith(id)
		before, known := last[id]
		spoke := known && before.isSameConnection(latest) && before.received < latest.received
		if !known || !before.isSameConnection(latest) || spoke {
			before = latest
		}
		kept[id] = before
		silence := max(now.begun.Sub(before.since), 0)
		switch {
		case latest.connected && spoke:
			verdicts[id] = peerActivity{peer: state.PeerActive}
		case latest.connected && silence < now.window:
			verdicts[id] = peerActivity{peer: state.PeerActive, again: now.window - silence}
		default:
			v := peerActivity{peer: state.PeerInactive, stuck: before.estimateLeaderBlockTime(latest, silence)}
			if v.stuck > 0 {
				v.again = stuckPoll
			}
			verdicts[id] = v
		}
	}
	return verdicts, kept
}
