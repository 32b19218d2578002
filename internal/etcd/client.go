// Package etcd is the operator's narrow interface to etcd: querying a member and changing the membership. Pool
// implements it with clientv3. Package etcdmodel provides a stateful fake for tests.
package etcd

import (
	"context"
	"errors"
)

// Errors returned by membership calls. After any other error the outcome is unknown: list the members again to find
// out.
var (
	// ErrLater means that etcd temporarily rejects the call: members have not been connected long enough
	// (etcdserver.HealthInterval, 5 s), too few have started, a learner has not caught up, or the ID that a new member
	// would get in this second belongs to a removed member. It is never a failure.
	ErrLater = errors.New("etcd temporarily rejects the membership change")
	// ErrNotFound means that the member is not in the member list.
	ErrNotFound = errors.New("member not found")
	// ErrExists means that a member with this peer URL already exists.
	ErrExists = errors.New("a member with this peer URL already exists")
	// ErrNotLearner means that the member to promote is already a voter.
	ErrNotLearner = errors.New("member is not a learner")
	// ErrTooManyLearners means that the cluster already has a learner (--max-learners).
	ErrTooManyLearners = errors.New("too many learners")
	// ErrNotLeader means that the call must go to the leader, and this member is not the leader.
	ErrNotLeader = errors.New("not the leader")
)

// Target identifies the etcd process that a client connects to.
type Target struct {
	// Cluster is "namespace/name" of the EtcdCluster: the key under which connection changes are reported.
	Cluster string
	// PodUID is the client's key: a recreated Pod is a different process and gets a new connection.
	PodUID string
	// Address is the host and port to dial. It uses the Pod's IP, so that the operator does not depend on DNS.
	Address string
	// HTTPAddress is where the member serves HTTP; empty if that is Address.
	HTTPAddress string
	// TLS reports whether the member uses TLS.
	TLS bool
	// ServerName is the member's DNS name; with TLS the certificate must be valid for it.
	ServerName string
	// Starting means that the process probably does not serve yet, so that not even the first Status waits long for a
	// connection. It does not distinguish targets.
	Starting bool
}

// same reports whether one connection serves both targets.
func (t Target) same(other Target) bool {
	t.Starting = other.Starting
	return t == other
}

// Member is an entry of etcd's member list.
type Member struct {
	ID         uint64
	Name       string
	PeerURLs   []string
	ClientURLs []string
	Learner    bool
}

// Started reports whether the member has published itself: only then are its client URLs in the list. A name proves
// nothing: bootstrap writes names (etcd server/etcdserver/api/membership).
func (m Member) Started() bool { return len(m.ClientURLs) > 0 }

// Status is what a member reports about itself. It needs no quorum, but a member that started without quorum does not
// respond.
type Status struct {
	ClusterID      uint64
	MemberID       uint64
	Version        string
	Leader         uint64 // 0 when the member knows no leader
	Term           uint64
	Committed      uint64 // raft index committed, as this member knows it
	Applied        uint64 // raft index applied
	Revision       int64  // latest revision of its data
	Learner        bool
	DBSize         int64 // bytes
	DBSizeInUse    int64 // bytes
	DBSizeQuota    int64 // bytes; 0 before etcd 3.6, which does not report it
	Errors         []string
	StorageVersion string
	// DowngradeTarget is the minor version of an enabled downgrade, such as "3.6", or empty.
	DowngradeTarget string
}

// MemberList is a linearizable member list, with the cluster ID from the response header.
type MemberList struct {
	ClusterID uint64
	Members   []Member
}

// AlarmType is the kind of an alarm.
type AlarmType string

// The alarms that etcd raises; state.AlarmMeaning explains each.
const (
	AlarmNoSpace AlarmType = "NOSPACE"
	AlarmCorrupt AlarmType = "CORRUPT"
)

// Alarm is an alarm raised by a member. MemberID 0 means that etcd could not determine which member is corrupt.
type Alarm struct {
	MemberID uint64
	Type     AlarmType
}

// Client talks to one member. Every call has its own deadline, within the context's. Membership changes are never
// retried. After an error that this package does not define, the outcome is unknown.
type Client interface {
	// Status returns the member's own status. It is the only call that a learner serves.
	Status(ctx context.Context) (Status, error)
	// Members lists the members linearizably: it needs a quorum and fails on a learner.
	Members(ctx context.Context) (MemberList, error)
	// Read does one linearizable read: a success proves that a majority serves.
	Read(ctx context.Context) error
	// MayChange checks whether the operator may change the membership. It may not if Forbidden is true for the error. With
	// etcd's authentication enabled, the calls above succeed with a certificate of any name. A learner rejects the call.
	MayChange(ctx context.Context) error
	// Alarms lists the active alarms. It requires a quorum, and every call adds an entry to etcd's log, so call it only
	// when Status.Errors mentions an alarm.
	Alarms(ctx context.Context) ([]Alarm, error)
	// HashKV hashes the member's own data up to a revision that it has, or up to its latest for 0. It costs a full
	// read of the database.
	HashKV(ctx context.Context, revision int64) (Hash, error)
	// HashWrite hashes the first write of a recent revision that the member has. It reads only the revisions since.
	HashWrite(ctx context.Context, revision int64) (uint32, error)
	// AddEntries adds entries to the raft log that change no key and no revision. It stops early, without an error, if
	// that takes too long.
	AddEntries(ctx context.Context, entries uint64) error
	// RaftPeers returns the sorted IDs of the voters and learners in the member's raft, or ErrNotLeader.
	RaftPeers(ctx context.Context) ([]uint64, error)
	// RaiseCorrupt raises the CORRUPT alarm for a member, or for none with the ID 0. It requires a quorum.
	RaiseCorrupt(ctx context.Context, id uint64) error
	// Disarm clears an alarm. It requires a quorum. Clearing an alarm that is not raised is not an error.
	Disarm(ctx context.Context, a Alarm) error
	// AddLearner adds a learner with this peer URL and returns its ID. ErrExists, ErrTooManyLearners, ErrLater.
	AddLearner(ctx context.Context, peerURL string) (uint64, error)
	// Promote makes a learner a voter. ErrNotLearner, ErrNotFound, ErrLater.
	Promote(ctx context.Context, id uint64) error
	// Remove removes a member permanently: raft never lets its ID vote again. ErrNotFound, ErrLater.
	Remove(ctx context.Context, id uint64) error
	// UpdatePeerURL changes the URL at which the other members dial a member. Its ID stays. ErrNotFound.
	UpdatePeerURL(ctx context.Context, id uint64, peerURL string) error
	// MoveLeader transfers leadership to another voter, and returns once that voter is the leader. It returns ErrNotLeader
	// unless this member is the leader. After any other error the leader is unknown.
	MoveLeader(ctx context.Context, to uint64) error
	Maintenance
	Versions
	Downgrader
}

// Dialer provides clients. Client never blocks on the network (the first call does), and fails for a target without an
// address. A client stays valid until its Pod's address changes or Retain drops it, so request it again in every
// reconcile.
type Dialer interface {
	Client(t Target) (Client, error)
	// Retain closes the clients of the cluster whose Pods are not among keep; with no keep, all of them.
	Retain(cluster string, keep []string)
}
