package etcd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/quorate/quorate/internal/etcd/metrics"
)

const (
	// peersTimeout bounds a question that a healthy member answers from memory.
	peersTimeout = 2 * time.Second
	// serverIDMetric names the member, so that another process at the address is not mistaken for it.
	serverIDMetric = "etcd_server_id"
	// leadsMetric is 1 while the member leads, and leaderChangesMetric counts the leaders that it has followed or been
	// (etcd server/etcdserver/raft.go).
	leadsMetric         = "etcd_server_is_leader"
	leaderChangesMetric = "etcd_server_leader_changes_seen_total"
	// processMetric is when the process was started, in seconds since 1970.
	processMetric = "process_start_time_seconds"
	// activePeersMetric is above 0 for each peer that the member considers connected (etcd
	// server/etcdserver/api/rafthttp/peer_status.go). It omits peers that the member has not heard from since it started.
	// It may stay above 0 for a dead peer: a member that joined permanently counts the peers that helped it twice
	// (rafthttp/remote.go; seen with 3.7.3).
	activePeersMetric = "etcd_network_active_peers"
	// receivedMetric counts the bytes that came from a peer: it grows with each heartbeat that a follower answers.
	receivedMetric = "etcd_network_peer_received_bytes_total"
	// sentMetric counts the bytes that were sent to a peer, sentFailuresMetric the messages that could not be sent. A
	// connection that was given up is such a failure (rafthttp/stream.go).
	sentMetric         = "etcd_network_peer_sent_bytes_total"
	sentFailuresMetric = "etcd_network_peer_sent_failures_total"
	// sendingMetric is above 0 while a snapshot is on its way to a peer. The other two count those that have ended
	// (rafthttp/snapshot_sender.go).
	sendingMetric         = "etcd_network_snapshot_send_inflights_total"
	sentSnapshotsMetric   = "etcd_network_snapshot_send_success"
	failedSnapshotsMetric = "etcd_network_snapshot_send_failures"
)

var peerMetrics = []string{
	serverIDMetric, leadsMetric, leaderChangesMetric, processMetric, activePeersMetric, receivedMetric, sentMetric,
	sentFailuresMetric, sendingMetric, sentSnapshotsMetric, failedSnapshotsMetric,
}

var (
	errNotTheMember = errors.New("the metrics belong to a different member")
	errNotLeading   = errors.New("the member is no longer the leader")
)

// Leadership identifies one period in which a process is the leader, from one election to the next.
type Leadership struct {
	Member uint64
	// Process is the start time of the process, and Changes is the number of leader changes it has seen since.
	Process, Changes float64
}

// PeerReading is the leader's view of its traffic with its peers.
type PeerReading struct {
	Leadership Leadership
	// Active are the peers that the leader considers connected. It can be wrong in both directions.
	Active map[uint64]bool
	// Received counts the bytes from each peer since the process started. A follower responds to every heartbeat.
	Received map[uint64]float64
	// Sent counts the bytes sent to each peer, and Failures counts the failed sends.
	Sent, Failures map[uint64]float64
	// Snapshots numbers the snapshot that is on its way to a peer, from 1. It changes with each attempt.
	Snapshots map[uint64]int
}

// ReadPeers reads the metrics at the address. They must belong to the member, and the member must be the leader.
func ReadPeers(ctx context.Context, address string, member uint64) (PeerReading, error) {
	families, err := metricsOf(ctx, address, member)
	if err != nil {
		return PeerReading{}, err
	}
	if single(families[leadsMetric]) != 1 {
		return PeerReading{}, fmt.Errorf("metrics at %s: %w", address, errNotLeading)
	}
	return PeerReading{
		Leadership: Leadership{
			Member: member, Process: single(families[processMetric]), Changes: single(families[leaderChangesMetric]),
		},
		Active:    activePeers(families, member),
		Received:  byPeer(families[receivedMetric], "From"),
		Sent:      byPeer(families[sentMetric], "To"),
		Failures:  byPeer(families[sentFailuresMetric], "To"),
		Snapshots: snapshotsInFlight(families),
	}, nil
}

func snapshotsInFlight(families metrics.Samples) map[uint64]int {
	sent, failed := byPeer(families[sentSnapshotsMetric], "To"), byPeer(families[failedSnapshotsMetric], "To")
	numbers := map[uint64]int{}
	for _, m := range families[sendingMetric].GetMetric() {
		if to := labelID(m, "To"); m.GetUntyped().GetValue() > 0 {
			numbers[to] = int(sent[to]+failed[to]) + 1
		}
	}
	return numbers
}

// ReadLinks returns the peers that the member at the address reports as connected. The member may be a follower:
// followers keep streams to each other although no raft messages pass (rafthttp/stream.go, linkHeartbeatMessage).
func ReadLinks(ctx context.Context, address string, member uint64) (map[uint64]bool, error) {
	families, err := metricsOf(ctx, address, member)
	if err != nil {
		return nil, err
	}
	return activePeers(families, member), nil
}

// metricsOf reads the metrics at the address, which have to be the member's.
func metricsOf(ctx context.Context, address string, member uint64) (metrics.Samples, error) {
	ctx, cancel := context.WithTimeout(ctx, peersTimeout)
	defer cancel()
	families, err := metrics.ReadSamples(ctx, "http://"+address+"/metrics", peerMetrics...)
	if err != nil {
		return nil, err
	}
	if self := families[serverIDMetric].GetMetric(); len(self) != 1 || labelID(self[0], "server_id") != member {
		return nil, fmt.Errorf("metrics at %s: %w", address, errNotTheMember)
	}
	return families, nil
}

func activePeers(families metrics.Samples, member uint64) map[uint64]bool {
	active := map[uint64]bool{}
	for _, m := range families[activePeersMetric].GetMetric() {
		if m.GetUntyped().GetValue() > 0 && labelID(m, "Local") == member {
			active[labelID(m, "Remote")] = true
		}
	}
	return active
}

// byPeer are the counters of a metric by the peer that the label names.
func byPeer(f *dto.MetricFamily, label string) map[uint64]float64 {
	counts := map[uint64]float64{}
	for _, m := range f.GetMetric() {
		counts[labelID(m, label)] = m.GetUntyped().GetValue()
	}
	return counts
}

// single is the value of a metric without labels; 0 when there is none.
func single(f *dto.MetricFamily) float64 {
	if len(f.GetMetric()) != 1 {
		return 0
	}
	return f.GetMetric()[0].GetUntyped().GetValue()
}

// labelID is a label's value as an ID; 0 when it is none.
func labelID(m *dto.Metric, name string) uint64 {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			id, _ := strconv.ParseUint(l.GetValue(), 16, 64)
			return id
		}
	}
	return 0
}
