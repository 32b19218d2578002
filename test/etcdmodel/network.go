package etcdmodel

import (
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/etcd"
)

// Partition disconnects the member in the Pod from all other members, or reconnects it. It also applies to the Pod's
// later processes.
func (m *Model) Partition(podUID string, isolated bool) {
	m.isolated[podUID] = isolated
	m.reconnect()
}

// Separate cuts the link between the members in two Pods, or restores it. Both keep their links to all others.
func (m *Model) Separate(a, b string, separated bool) {
	m.separated[[2]string{a, b}], m.separated[[2]string{b, a}] = separated, separated
	m.reconnect()
}

// Misreport has the process in the first Pod count the one in the second as disconnected, although raft messages pass
// (rafthttp.peerStatus). That lasts until either ends, or until the next call.
func (m *Model) Misreport(by, peer string) { m.misreported = [2]*process{m.pods[by], m.pods[peer]} }

// Unreachable disconnects the operator from the Pod, or reconnects it. Put is not affected.
func (m *Model) Unreachable(podUID string, unreachable bool) { m.unreachable[podUID] = unreachable }

// linked reports whether two processes of one cluster can speak to each other over the network.
func (m *Model) linked(a, b *process) bool {
	return a != b && a.disk.cluster == b.disk.cluster && !a.shadowed && !b.shadowed && (a.dials(b) || b.dials(a)) &&
		!m.isolated[a.cfg.PodUID] && !m.isolated[b.cfg.PodUID] && !m.separated[[2]string{a.cfg.PodUID, b.cfg.PodUID}]
}

// connected reports whether raft messages pass: a member does not hear one that it knows to be removed
// (etcdserver.EtcdServer.Process, rafthttp).
func (m *Model) connected(a, b *process) bool {
	return a == b || m.linked(a, b) && !a.disk.view.hasRemoved(b.disk.member) && !b.disk.view.hasRemoved(a.disk.member)
}

// peerTimeout is how long a member takes to notice that nothing comes from a peer any more (rafthttp.ConnReadTimeout).
// The end of a process is noticed at once.
const peerTimeout = 5 * time.Second

// connection is a peer that a member holds for active (rafthttp's ActiveSince).
type connection struct {
	peer  *process
	since time.Time
	cut   time.Time // since when nothing arrives; zero when all is well
}

// reconnect brings the connections of all processes up to date with the network.
func (m *Model) reconnect() {
	now := m.opts.Now()
	for _, p := range m.running {
		p.active = slices.DeleteFunc(p.active, func(c connection) bool {
			if c.peer.ended || c.peer.shadowed || p.disk.view.hasRemoved(c.peer.disk.member) {
				return true
			}
			return !m.connected(p, c.peer) && !c.cut.IsZero() && now.Sub(c.cut) >= peerTimeout
		})
		for i := range p.active {
			c := &p.active[i]
			if m.connected(p, c.peer) {
				c.cut = time.Time{}
			} else if c.cut.IsZero() {
				c.cut = now
			}
		}
		for _, peer := range m.running {
			if peer != p && m.connected(p, peer) && p.activeSince(peer.disk.member).IsZero() {
				p.active = append(p.active, connection{peer: peer, since: now})
			}
		}
	}
}

// activeSince is when the connection to a member was made; zero when there is none.
func (p *process) activeSince(id uint64) time.Time {
	for _, c := range p.active {
		if c.peer.disk.member == id {
			return c.since
		}
	}
	return time.Time{}
}

// reportsActive reports whether the process counts a member as connected.
func (p *process) reportsActive(id uint64) bool {
	return slices.ContainsFunc(p.active, func(c connection) bool {
		return c.peer.disk.member == id && p.model.misreported != [2]*process{p, c.peer}
	})
}

// at returns the process that answers at a peer URL when a Pod asks.
func (m *Model) at(peerURL, askingPod string) *process {
	if m.isolated[askingPod] {
		return nil
	}
	for _, p := range slices.Backward(m.running) {
		if p.cfg.PeerURL == peerURL && p.cfg.PodUID != askingPod {
			if m.isolated[p.cfg.PodUID] {
				return nil
			}
			return p
		}
	}
	return nil
}

// member returns the running process of a member, as the process p reaches it.
func (m *Model) member(p *process, id uint64) *process {
	if p.disk.member == id {
		return p
	}
	for _, c := range p.active {
		if c.peer.disk.member == id && m.connected(p, c.peer) {
			return c.peer
		}
	}
	return nil
}

// leaderFor returns the leader that a process forwards proposals to; nil when it knows or reaches none.
func (m *Model) leaderFor(p *process) *process {
	if p.lead == 0 {
		return nil
	}
	if leader := m.member(p, p.lead); leader != nil && leader.leading {
		return leader
	}
	return nil
}

// hasQuorum reports whether a leader is connected to a majority of the voters.
func (m *Model) hasQuorum(leader *process) bool {
	n := 0
	for _, member := range leader.disk.raft().members {
		if !member.learner && m.member(leader, member.id) != nil {
			n++
		}
	}
	return n >= leader.disk.raft().quorum()
}

var errNotLeading = errors.New("the member is no longer the leader")

// ReadPeers models etcd.ReadPeers for the process in the Pod.
func (m *Model) ReadPeers(podUID string) (etcd.PeerReading, error) {
	p := m.pods[podUID]
	if p == nil || p.ended || m.unreachable[podUID] {
		return etcd.PeerReading{}, errUnreachable
	}
	if !p.leading {
		return etcd.PeerReading{}, errNotLeading
	}
	r := etcd.PeerReading{
		Leadership: etcd.Leadership{Member: p.disk.member, Changes: float64(p.disk.term)},
		Active:     map[uint64]bool{}, Received: map[uint64]float64{}, Failures: map[uint64]float64{},
	}
	for _, peer := range p.disk.view.members {
		if p.activeSince(peer.id).IsZero() { // each heartbeat fails
			r.Failures[peer.id] = float64(m.opts.Now().UnixMilli()) / 100
		}
	}
	for _, c := range p.active {
		heard := m.opts.Now()
		if !c.cut.IsZero() {
			heard = c.cut
		}
		id := c.peer.disk.member
		r.Active[id], r.Received[id] = p.reportsActive(id), heard.Sub(c.since).Seconds()
	}
	return r, nil
}

// ReadLinks models etcd.ReadLinks for the process in the Pod.
func (m *Model) ReadLinks(podUID string) (map[uint64]bool, error) {
	p := m.pods[podUID]
	if p == nil || p.ended || m.unreachable[podUID] {
		return nil, errUnreachable
	}
	links := map[uint64]bool{}
	for _, c := range p.active {
		links[c.peer.disk.member] = p.reportsActive(c.peer.disk.member)
	}
	return links, nil
}
