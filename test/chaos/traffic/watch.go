package traffic

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/cluster"
)

// watchTime is how long a watch stays with one member at most.
const watchTime = 20 * time.Second

// watch follows all keys through one member after the other. Each watch goes on where the last one ended.
func (t *Traffic) watch(ctx context.Context, turn int) {
	for next := t.Start.Revision + 1; cluster.Sleep(ctx, t.pace); turn++ {
		etcd, err := t.voter(turn)
		if err != nil {
			continue
		}
		record := model.WatchOperation{
			Request: model.WatchRequest{Key: Prefix, Revision: next, WithPrefix: true, WithProgressNotify: true},
		}
		limited, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), watchTime)
		options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithRev(next), clientv3.WithProgressNotify()}
		for answer := range etcd.Watch(limited, Prefix, options...) {
			if answer.Err() != nil {
				break
			}
			record.Responses = append(record.Responses, client.ToWatchResponse(answer, t.cluster.Epoch))
			if n := len(answer.Events); n > 0 {
				next = answer.Events[n-1].Kv.ModRevision + 1
			}
		}
		cancel()
		if len(record.Responses) > 0 {
			t.mu.Lock()
			t.chapter.Watches = append(t.chapter.Watches, record)
			t.mu.Unlock()
		}
	}
}
