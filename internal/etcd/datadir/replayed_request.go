package datadir

import (
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

// keepReads nests each read of a transaction in a transaction of its own. Before 3.7, etcd drops the reads on the top
// level if no client waits for them (server/etcdserver/server.go, removeNeedlessRangeReqs). A transaction that was
// rejected for a read, such as of a compacted revision, would then write during the replay.
func keepReads(request []byte) ([]byte, error) {
	var r pb.InternalRaftRequest
	if readable := proto.Unmarshal(request, &r) == nil; !readable || r.Txn == nil {
		return request, nil
	}
	for _, op := range slices.Concat(r.Txn.Success, r.Txn.Failure) {
		if op.GetRequestRange() != nil {
			nested := &pb.TxnRequest{Success: []*pb.RequestOp{{Request: op.Request}}}
			op.Request = &pb.RequestOp_RequestTxn{RequestTxn: nested}
		}
	}
	return proto.Marshal(&r)
}
