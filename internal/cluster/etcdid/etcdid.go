// Package etcdid derives the IDs that etcd gives to members and clusters, and the ID of a takeover's fence.
package etcdid

import (
	"crypto/sha1"
	"encoding/binary"
	"slices"
)

// BootstrapMemberID is the member ID that etcd gives a member at bootstrap: it depends on the peer URL and the token
// only (etcd server/etcdserver/api/membership/member.go, computeMemberID without a time).
func BootstrapMemberID(peerURL, token string) uint64 {
	return hashToID([]byte(peerURL + token))
}

// BootstrapClusterID is the cluster ID that etcd derives from the members that bootstrap it
// (etcd server/etcdserver/api/membership/cluster.go, genID).
func BootstrapClusterID(memberIDs []uint64) uint64 {
	sorted := slices.Sorted(slices.Values(memberIDs))
	b := make([]byte, 0, 8*len(sorted))
	for _, id := range sorted {
		b = binary.BigEndian.AppendUint64(b, id)
	}
	return hashToID(b)
}

func hashToID(b []byte) uint64 {
	sum := sha1.Sum(b)
	return binary.BigEndian.Uint64(sum[:8])
}

// fenceMark is the upper half of every fence's ID. It distinguishes a fence from the alarm of a removed member.
const fenceMark = 0xfe9ce000

// FenceID is the member ID of the alarm that fences a source. Its lower half comes from the new cluster's ID, which is
// derived from the first member's.
func FenceID(newMemberID uint64) uint64 {
	return fenceMark<<32 | BootstrapClusterID([]uint64{newMemberID})&(1<<32-1)
}

// IsFence reports whether an alarm with this member ID is the fence of a takeover.
func IsFence(id uint64) bool { return id>>32 == fenceMark }
