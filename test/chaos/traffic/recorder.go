package traffic

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

const (
	// Loyal clients wait long for one member, so that a member with old ideas has requests to answer.
	loyalTimeout = 3 * time.Second
	// The other clients give up soon and ask the next member, so that a gap is the cluster's.
	roamingTimeout = 500 * time.Millisecond
)

// recorder notes the calls of one goroutine. The recording client of etcd's tests speaks no TLS.
type recorder struct {
	traffic *Traffic
	client  int
	etcd    *clientv3.Client
	calls   *model.AppendableHistory
}

func (t *Traffic) recorder(client int) *recorder {
	return &recorder{traffic: t, client: client, calls: model.NewAppendableHistory(t.ids)}
}

func (r *recorder) loyal() bool { return r.client < clients/2 }

func (r *recorder) now() time.Duration { return r.traffic.cluster.Now() }

func (r *recorder) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	if r.loyal() {
		return context.WithTimeout(ctx, loyalTimeout)
	}
	return context.WithTimeout(ctx, roamingTimeout)
}

func (r *recorder) do(ctx context.Context, op clientv3.Op) (clientv3.OpResponse, error) {
	ctx, cancel := r.limit(ctx)
	defer cancel()
	key, from := string(op.KeyBytes()), r.now()
	answer, err := r.etcd.Do(ctx, op)
	to := r.now()
	switch {
	case op.IsGet():
		r.calls.AppendRange(key, string(op.RangeBytes()), op.Rev(), 0, false, from, to, answer.Get(), err)
	case op.IsPut():
		r.calls.AppendPut(key, string(op.ValueBytes()), from, to, answer.Put(), err)
	case op.IsDelete():
		r.calls.AppendDelete(key, from, to, answer.Del(), err)
	default:
		conditions, then, otherwise := op.Txn()
		r.calls.AppendTxn(conditions, then, otherwise, from, to, answer.Txn(), err)
	}
	return answer, err
}

// revoke is recorded as the deletion of the lease's only key, because a watch shows no more of it.
func (r *recorder) revoke(ctx context.Context, lease clientv3.LeaseID, key string) error {
	from, deleted := r.now(), &clientv3.DeleteResponse{Deleted: 1}
	revoked, err := r.etcd.Revoke(ctx, lease)
	if err == nil {
		deleted.Header = revoked.Header
	}
	r.calls.AppendDelete(key, from, r.now(), deleted, err)
	return err
}
