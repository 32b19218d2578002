package datadir

import (
	"bytes"
	"cmp"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// answer is ordered so that min is "and", and max is "or".
type answer int

const (
	no answer = iota
	maybe
	yes
)

func answerOf(b bool) answer {
	if b {
		return yes
	}
	return no
}

// maxScans bounds the passes over all keys for the range deletions at the end of a log.
const maxScans = 8

// operations returns a request's operations on keys.
func operations(r *pb.InternalRaftRequest) []*pb.RequestOp {
	switch {
	case r.Put != nil:
		return []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: r.Put}}}
	case r.DeleteRange != nil:
		return []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: r.DeleteRange}}}
	case r.Txn != nil:
		return []*pb.RequestOp{{Request: &pb.RequestOp_RequestTxn{RequestTxn: r.Txn}}}
	default:
		return nil
	}
}

// resolve replaces transactions with the branches that they take at a revision. If it cannot tell, it takes both, and
// the result is not exact. Nested conditions also see the state before the request (etcd server/etcdserver/txn).
func (w *witness) resolve(ops []*pb.RequestOp, revision int64) (flat []*pb.RequestOp, exact bool) {
	exact = true
	for _, op := range ops {
		txn := op.GetRequestTxn()
		if txn == nil {
			flat = append(flat, op)
			continue
		}
		holds := yes
		for _, c := range txn.Compare {
			holds = min(holds, w.holds(c, revision))
		}
		var branches []*pb.RequestOp
		if holds != no {
			branches = append(branches, txn.Success...)
		}
		if holds != yes {
			branches = append(branches, txn.Failure...)
		}
		inner, innerExact := w.resolve(branches, revision)
		flat, exact = append(flat, inner...), exact && innerExact && holds != maybe
	}
	return flat, exact
}

func (w *witness) holds(c *pb.Compare, revision int64) answer {
	if len(c.RangeEnd) > 0 {
		return maybe
	}
	kv := w.at(c.Key, revision)
	order, knownTarget := map[pb.Compare_CompareTarget]int{
		pb.Compare_VALUE:   bytes.Compare(kv.value, c.GetValue()),
		pb.Compare_VERSION: cmp.Compare(kv.version, c.GetVersion()),
		pb.Compare_CREATE:  cmp.Compare(kv.created, c.GetCreateRevision()),
		pb.Compare_MOD:     cmp.Compare(kv.modified, c.GetModRevision()),
		pb.Compare_LEASE:   cmp.Compare(kv.lease, c.GetLease()),
	}[c.Target]
	result, knownResult := map[pb.Compare_CompareResult]bool{
		pb.Compare_EQUAL: order == 0, pb.Compare_NOT_EQUAL: order != 0, pb.Compare_LESS: order < 0,
		pb.Compare_GREATER: order > 0,
	}[c.Result]
	if !knownTarget || !knownResult {
		return maybe
	}
	return answerOf(result && (kv.version > 0 || c.Target != pb.Compare_VALUE))
}

// changesKeys reports whether a request writes a new revision when it is applied at this one.
func (w *witness) changesKeys(r *pb.InternalRaftRequest, revision int64) answer {
	ops, exact := w.resolve(operations(r), revision)
	changes := no
	if r.LeaseRevoke != nil {
		changes = w.hasLeasedKeys(r.LeaseRevoke.ID, revision)
	}
	for _, op := range ops {
		if op.GetRequestPut() != nil {
			changes = yes
		}
		if d := op.GetRequestDeleteRange(); d != nil && changes != yes {
			changes = max(changes, w.hasKeys(d.Key, d.RangeEnd, revision))
		}
	}
	if changes == yes && (!exact || !w.admission.admits(r)) {
		return maybe
	}
	return changes
}

// hasKeys searches a range only at the last revision. Before it, a lost deletion would show as a missing revision.
func (w *witness) hasKeys(key, end []byte, revision int64) answer {
	if len(end) == 0 {
		return answerOf(w.at(key, revision).version > 0)
	}
	if revision < w.Current || w.scans == maxScans {
		return maybe
	}
	w.scans++
	found := false
	w.eachLive(func(kv keyValue) { found = found || inRange(kv.key, key, end) })
	return answerOf(found)
}

func (w *witness) hasLeasedKeys(lease, revision int64) answer {
	if revision < w.Current {
		return maybe
	}
	if w.leasesInUse == nil {
		w.leasesInUse = map[int64]bool{}
		w.eachLive(func(kv keyValue) { w.leasesInUse[kv.lease] = kv.lease != 0 })
	}
	return answerOf(w.leasesInUse[lease])
}

// openEnd is the end of a range that includes all keys from its first on.
const openEnd = "\x00"

func inRange(key, first, end []byte) bool {
	if len(end) == 0 {
		return bytes.Equal(key, first)
	}
	return bytes.Compare(key, first) >= 0 && (string(end) == openEnd || bytes.Compare(key, end) < 0)
}

// wrote reports whether the records of a revision are what the request writes when it is applied to the one before.
func (w *witness) wrote(r *pb.InternalRaftRequest, revision int64) bool {
	cursor := w.records.Cursor()
	id, record := cursor.Seek(recordID{main: revision}.bytes())
	take := func(matches func(keyValue) bool) bool {
		if kv, _ := parseKeyValue(record); RevisionOf(id) != revision || !matches(kv) {
			return false
		}
		id, record = cursor.Next()
		return true
	}
	takeDeletions := func(matches func(key []byte) bool) {
		for take(func(kv keyValue) bool { return kv.version == 0 && matches(kv.key) }) {
			steps.Add(1)
		}
	}
	if revoke := r.LeaseRevoke; revoke.GetID() != 0 {
		takeDeletions(func(key []byte) bool { return w.at(key, revision-1).lease == revoke.ID })
	}
	ops, exact := w.resolve(operations(r), revision-1)
	for _, op := range ops {
		if d := op.GetRequestDeleteRange(); d != nil {
			takeDeletions(func(key []byte) bool { return inRange(key, d.Key, d.RangeEnd) })
		}
		if put := op.GetRequestPut(); put != nil && !take(func(kv keyValue) bool { return w.isResult(kv, put) }) && exact {
			return false
		}
	}
	return RevisionOf(id) != revision
}

func (w *witness) isResult(kv keyValue, put *pb.PutRequest) bool {
	if kv.version == 0 || !bytes.Equal(kv.key, put.Key) {
		return false
	}
	value, lease := put.Value, put.Lease
	if put.IgnoreValue {
		value = w.at(kv.key, kv.modified-1).value
	}
	if put.IgnoreLease {
		lease = w.at(kv.key, kv.modified-1).lease
	}
	return bytes.Equal(kv.value, value) && kv.lease == lease
}
