package etcdmodel

import (
	"context"
	"errors"
	"strings"
)

// MethodUpdatePeerURL is the Client method that changes a member's peer URL.
const MethodUpdatePeerURL Method = "UpdatePeerURL"

// UpdatePeerURL implements Client. Unlike for an addition or a removal, etcd does not check whether the quorum survives
// (etcdserver.EtcdServer.UpdateMember).
func (c modelClient) UpdatePeerURL(ctx context.Context, id uint64, peerURL string) error {
	return c.call(ctx, Call{Method: MethodUpdatePeerURL, ID: id, PeerURL: peerURL}, func(p *process) error {
		err := c.model.configure(p, &entry{kind: entryUpdate, member: listed{id: id, peerURL: peerURL}})
		if errors.Is(err, errIDRemoved) {
			return errMemberNotFound
		}
		return err
	})
}

// dials reports whether the process can connect to a peer with the scheme that its own member list has. One direction
// is enough for raft: the dialer receives through its stream, and sends through the pipeline (rafthttp/peer.go, pick).
func (p *process) dials(peer *process) bool {
	const https = "https://"
	secure := strings.HasPrefix(peer.cfg.PeerURL, https)
	known, found := p.disk.view.find(peer.disk.member)
	return (!secure || !p.cfg.NoCertificates) && (!found || strings.HasPrefix(known.peerURL, https) == secure)
}
