// Package source is the client for the source of a takeover: a running etcd that the operator does not manage. The
// operator asks and watches it through Client, and the Pod that copies it uses a Conn.
package source

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
)

// ErrOtherCluster means that an etcd answers, but not with the expected cluster ID.
var ErrOtherCluster = errors.New("another etcd cluster answers")

// Keys of the Secret that spec.adopt.clientSecret names. All are optional.
const (
	SecretUsername    = "username"
	SecretPassword    = "password"
	SecretCA          = "ca.crt"
	SecretCertificate = "tls.crt"
	SecretKey         = "tls.key"
)

// Access is how to reach a source.
type Access struct {
	// URLs are client URLs. They should include each member's own, because a fenced member fails its readiness probe
	// and drops out of its Service.
	URLs []string
	// Namespace is where short host names, such as etcd-0.etcd, are looked up. If empty, the local resolver decides.
	Namespace string
	// Secret holds the credentials.
	Secret map[string][]byte

	// tokens are shared between connections, or nil.
	tokens *tokenCache
	// limited applies the operator's limits to the answers. The Pod that copies the source has none.
	limited bool
}

// Answer is the state of a source, as a quorum has confirmed it.
type Answer struct {
	ClusterID uint64
	Version   string
	// Revision counts the changes of keys, and AuthRevision the changes of users and roles.
	Revision     int64
	AuthRevision uint64
	// Size of the answering member's database in bytes.
	Size    int64
	Alarms  []etcd.Alarm
	Members []etcd.Member
}

// Fence returns the alarm that stops all writes of keys at a source. Its ID is not the ID of any member.
func Fence(id uint64) etcd.Alarm { return etcd.Alarm{MemberID: id, Type: etcd.AlarmCorrupt} }

// Fenced reports whether the source has the fence with this ID.
func (a Answer) Fenced(fence uint64) bool { return slices.Contains(a.Alarms, Fence(fence)) }

// Presence is what is known about one URL of a source.
type Presence struct {
	URL string
	// Answers reports whether the source may still serve clients there: a watch is open, or a server accepts
	// connections but cannot be identified.
	Answers bool
	// Unidentified reports the second case. Stopping reports whether the watch is open, but the server has closed its
	// listener, as etcd does on SIGTERM.
	Unidentified, Stopping bool
	// Proven reports whether the source has ever identified itself there.
	Proven bool
	// Revision is the highest revision that the source has shown there.
	Revision int64
}

// Client is the operator's narrow interface to sources. Each call names the cluster ID that it expects.
type Client interface {
	// Ask returns the state of the source. It needs a quorum, and adds entries to the raft log. With id 0 any cluster
	// may answer. ErrOtherCluster.
	Ask(ctx context.Context, a Access, id uint64) (Answer, error)
	// Lift disarms the fence and no other alarm. It is not an error if the fence is not set. ErrOtherCluster.
	Lift(ctx context.Context, a Access, id, fence uint64) error
	// Watch returns the presence at each URL, and keeps a watch open on each until Forget. A refused connection would
	// prove too little, because a stopping etcd serves its open streams for several more seconds. Only the first call
	// for a URL waits for the network. It needs neither a password nor a quorum.
	Watch(ctx context.Context, cluster string, a Access, id uint64) []Presence
	// Forget closes the watches of the EtcdCluster ("namespace/name").
	Forget(cluster string)
}
