package judge

import (
	"slices"

	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/history"
)

// removeJump lowers the revisions of a restored or preloaded cluster, so that they follow the first revision. It
// works on copies.
func (c *chapter) removeJump() {
	c.Calls = edited(c.Calls, func(call *history.Call) {
		c.lowerRequest(&call.Request)
		c.lowerAnswer(&call.Answer.EtcdResponse)
	})
	c.Watches = edited(c.Watches, func(watch *model.WatchOperation) {
		c.lower(&watch.Request.Revision)
		watch.Responses = edited(watch.Responses, func(answer *model.WatchResponse) {
			c.lower(&answer.Revision)
			answer.Events = edited(answer.Events, func(event *model.WatchEvent) { c.lower(&event.Revision) })
		})
	})
}

// lower makes a revision of the replaced cluster negative, so that nothing fits it.
func (c *chapter) lower(revision *int64) {
	if *revision > c.first {
		*revision -= c.jump
	}
}

func (c *chapter) lowerRequest(r *model.EtcdRequest) {
	if r.Range != nil {
		r.Range = new(*r.Range)
		c.lower(&r.Range.Revision)
	}
	if r.Txn != nil {
		r.Txn = new(*r.Txn)
		r.Txn.Conditions = edited(r.Txn.Conditions, func(cond *model.EtcdCondition) { c.lower(&cond.ExpectedRevision) })
	}
}

func (c *chapter) lowerAnswer(a *model.EtcdResponse) {
	lowerKey := func(kv *model.KeyValue) { c.lower(&kv.ModRevision) }
	c.lower(&a.Revision)
	if a.Range != nil {
		a.Range = new(*a.Range)
		a.Range.KVs = edited(a.Range.KVs, lowerKey)
	}
	if a.Txn != nil {
		a.Txn = new(*a.Txn)
		a.Txn.Results = edited(a.Txn.Results, func(r *model.EtcdOperationResult) { r.KVs = edited(r.KVs, lowerKey) })
	}
}

func edited[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
