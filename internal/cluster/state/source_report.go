package state

import "time"

// SourceReport describes a copy of the running etcd that spec.adopt names.
type SourceReport struct {
	ClusterID uint64 `json:"clusterID"`
	Version   string `json:"version"`
	// Size of the database in bytes.
	Size int64 `json:"size"`
	// Revision and AuthRevision are the copy's revisions of keys and of users.
	Revision     int64  `json:"revision"`
	AuthRevision uint64 `json:"authRevision"`
	// Authentication reports whether the source has authentication enabled.
	Authentication bool `json:"authentication,omitempty"`
	// ShortestLease is the shortest TTL of any lease in seconds, or 0 if there are no leases.
	ShortestLease int64          `json:"shortestLease,omitempty"`
	Members       []SourceMember `json:"members"`
	// Took is the time from the start of the download until the data directory was on disk.
	Took time.Duration `json:"took"`
	// Fenced reports whether the copy was taken behind the fence. Otherwise it was a trial, and no data was kept.
	Fenced bool `json:"fenced,omitempty"`
	// FencedAt is when the attempt that made the copy set the fence. An earlier attempt may have set it before.
	FencedAt time.Time `json:"fencedAt,omitzero"`
}

// SourceMember is a member of the etcd that spec.adopt names.
type SourceMember struct {
	Name string `json:"name"`
	// URL leads to this member and to no other. It is empty if the member answered at no such URL.
	URL string `json:"url,omitempty"`
}

// fenceMark is the upper half of every fence's ID. It tells a fence from the alarm of a member that was removed.
const fenceMark = 0xfe9ce000

// FenceID is the ID in whose name a source is fenced. Its lower half comes from the new cluster's ID, which follows
// from the first member.
func FenceID(newMemberID uint64) uint64 {
	return fenceMark<<32 | BootstrapClusterID([]uint64{newMemberID})&(1<<32-1)
}

// IsFence reports whether an alarm with this member ID is the fence of a takeover.
func IsFence(id uint64) bool { return id>>32 == fenceMark }
