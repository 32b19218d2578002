package datadir

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// member is what etcd records about a member, in JSON.
type member struct {
	ID        uint64   `json:"id"`
	PeerURLs  []string `json:"peerURLs"`
	IsLearner bool     `json:"isLearner"`
}

// members are the members of a cluster by their IDs.
type members map[uint64]member

// change applies an entry that changes the membership.
func (all members) change(entry []byte) error {
	var change raftpb.ConfChange
	if err := proto.Unmarshal(entry, &change); err != nil {
		return fmt.Errorf("read a membership change: %w", err)
	}
	m := all[change.GetNodeId()]
	if len(m.PeerURLs) == 0 && len(change.Context) > 0 {
		if err := json.Unmarshal(change.Context, &m); err != nil {
			return fmt.Errorf("read a membership change: %w", err)
		}
	}
	switch kind := change.GetType(); kind {
	case raftpb.ConfChangeAddNode, raftpb.ConfChangeAddLearnerNode:
		m.IsLearner = kind == raftpb.ConfChangeAddLearnerNode
		all[change.GetNodeId()] = m
	case raftpb.ConfChangeRemoveNode:
		delete(all, change.GetNodeId())
	case raftpb.ConfChangeUpdateNode:
	}
	return nil
}

// describe takes the names from the peer URLs, because a member that never ran has no name.
func (all members) describe() (voters []uint64, names map[uint64]string) {
	names = map[uint64]string{}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if !all[id].IsLearner {
			voters = append(voters, id)
		}
		for _, peer := range all[id].PeerURLs {
			if u, err := url.Parse(peer); err == nil {
				names[id], _, _ = strings.Cut(u.Hostname(), ".")
			}
		}
	}
	return voters, names
}
