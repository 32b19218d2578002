package datadir

import (
	"bytes"
	"encoding/binary"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

// maxLeaseSeconds is the longest lease that etcd grants (server/lease/lessor.go, MaxLeaseTTL).
const maxLeaseSeconds = 9_000_000_000

// admission knows which requests etcd cannot have rejected. The log also has those that it did reject, for an alarm, a
// permission or a missing lease (server/etcdserver/apply). The database has only the last state of these, which
// applies back to the request that changed it.
type admission struct {
	tx            *bolt.Tx
	authenticated bool
	authRevision  uint64
	// unknown means that there is an alarm, or that a later request changed the alarms or switched authentication.
	unknown bool
	// changedLeases were granted or revoked by a later request.
	changedLeases map[int64]bool
}

func newAdmission(h *history) admission {
	alarms := h.tx.Bucket([]byte(AlarmBucket))
	return admission{
		tx: h.tx, authenticated: bytes.Equal(get(h.tx, AuthBucket, []byte(AuthEnabledKey)), []byte{1}),
		authRevision: h.Authentication, unknown: alarms != nil && alarms.Stats().KeyN > 0, changedLeases: map[int64]bool{},
	}
}

// stepBack takes the next older request, and reports whether the leases of the database agree with it.
func (a *admission) stepBack(r *pb.InternalRaftRequest) bool {
	a.unknown = a.unknown || r.Alarm != nil || r.AuthEnable != nil || r.AuthDisable != nil
	lease := r.LeaseGrant.GetID() | r.LeaseRevoke.GetID()
	if lease == 0 || a.changedLeases[lease] {
		return true
	}
	a.changedLeases[lease] = true
	return !a.admits(r) || a.hasLease(lease) == (r.LeaseGrant != nil)
}

func (a *admission) hasLease(id int64) bool {
	return get(a.tx, LeaseBucket, binary.BigEndian.AppendUint64(nil, uint64(id))) != nil
}

// admits reports whether a request was certainly carried out.
func (a *admission) admits(r *pb.InternalRaftRequest) bool {
	if a.unknown || r.LeaseGrant.GetTTL() > maxLeaseSeconds ||
		(a.authenticated && r.Header.GetAuthRevision() != a.authRevision) {
		return false
	}
	user := access{all: true}
	if a.authenticated {
		user = readAccess(a.tx, r.Header.GetUsername())
	}
	return (r.LeaseRevoke == nil || user.all) && a.admitsAll(operations(r), user)
}

func (a *admission) admitsAll(ops []*pb.RequestOp, user access) bool {
	return !slices.ContainsFunc(ops, func(op *pb.RequestOp) bool { return !a.admitsOperation(op, user) })
}

func (a *admission) admitsOperation(op *pb.RequestOp, user access) bool {
	switch op := op.Request.(type) {
	case *pb.RequestOp_RequestPut:
		put := op.RequestPut
		return user.covers(put.Key, nil) && !put.IgnoreValue && !put.IgnoreLease &&
			(put.Lease == 0 || (user.all && a.hasLease(put.Lease) && !a.changedLeases[put.Lease]))
	case *pb.RequestOp_RequestDeleteRange:
		return user.covers(op.RequestDeleteRange.Key, op.RequestDeleteRange.RangeEnd)
	case *pb.RequestOp_RequestRange:
		return user.covers(op.RequestRange.Key, op.RequestRange.RangeEnd) && op.RequestRange.Revision == 0
	case *pb.RequestOp_RequestTxn:
		txn := op.RequestTxn
		return a.admitsAll(txn.Success, user) && a.admitsAll(txn.Failure, user) &&
			!slices.ContainsFunc(txn.Compare, func(c *pb.Compare) bool { return !user.covers(c.Key, c.RangeEnd) })
	default:
		return false
	}
}

// access is what a user is known to be allowed.
type access struct {
	all         bool
	permissions []*authpb.Permission
}

func readAccess(tx *bolt.Tx, name string) access {
	var user authpb.User
	if proto.Unmarshal(get(tx, userBucket, []byte(name)), &user) != nil {
		return access{}
	}
	a := access{all: slices.Contains(user.Roles, "root")}
	for _, name := range user.Roles {
		var role authpb.Role
		if proto.Unmarshal(get(tx, roleBucket, []byte(name)), &role) == nil {
			a.permissions = append(a.permissions, role.KeyPermission...)
		}
	}
	return a
}

// covers reports whether a single permission allows reading and writing a whole range.
func (a access) covers(key, end []byte) bool {
	return a.all || slices.ContainsFunc(a.permissions, func(p *authpb.Permission) bool {
		return p.PermType == authpb.Permission_READWRITE && inRange(key, p.Key, p.RangeEnd) &&
			(len(end) == 0 || (bytes.Compare(key, end) < 0 && (bytes.Equal(end, p.RangeEnd) || inRange(end, p.Key, p.RangeEnd))))
	})
}
