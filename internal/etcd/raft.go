package etcd

import (
	"context"
	"slices"
	"strconv"
)

// RaftPeers implements Client. Only a leader's raft status has them (raft/status.go, getStatus).
func (c *memberClient) RaftPeers(ctx context.Context) ([]uint64, error) {
	var vars struct {
		Raft struct {
			Progress map[string]struct{} `json:"progress"`
		} `json:"raft.status"`
	}
	if err := c.getJSON(ctx, "/debug/vars", &vars); err != nil {
		return nil, c.failed("raft status", err)
	}
	var ids []uint64
	for hex := range vars.Raft.Progress {
		id, err := strconv.ParseUint(hex, 16, 64)
		if err != nil {
			return nil, c.failed("raft status", err)
		}
		ids = append(ids, id)
	}
	if len(ids) == 0 {
		return nil, c.failed("raft status", ErrNotLeader)
	}
	slices.Sort(ids)
	return ids, nil
}
