//go:build integration

package undo

import (
	"maps"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/scope"
)

func revert(prefix string, first, last int64) Request {
	return Request{Keys: under(prefix), Revert: Revisions{{First: first, Last: last}}}
}

// The model is a second store that gets every write except for those of the mistake. A revert must end just like it.
func TestRevert_DiscardsNoOtherWrite(t *testing.T) {
	t.Parallel()
	shared := newWorld(t, scope.EtcdMinor(), fewOperations)
	leases := []clientv3.LeaseID{0, 0, 0, 0, shared.grant(), shared.grant()}
	keys := rapid.SampledFrom([]string{"/a/1", "/a/2", "/a/3", "/a/4", "/a/5", "/a/\xff", "/a0"})
	rapid.Check(t, func(t *rapid.T) {
		w, model := shared.in(t), map[string]held{}
		w.deletePrefix("")
		r := Request{Keys: under("/a/"), OnlyDeletions: rapid.Bool().Draw(t, "only deletions")}
		for range rapid.IntRange(4, 14).Draw(t, "transactions") {
			var ops []clientv3.Op
			selected, mistaken, now := rapid.Bool().Draw(t, "selected"), false, w.keys("", 0)
			for _, key := range rapid.SliceOfNDistinct(keys, 1, 4, rapid.ID).Draw(t, "keys") {
				_, exists := now[key]
				deletes := exists && rapid.Bool().Draw(t, "delete")
				value, lease := word(0, 1).Draw(t, "value"), rapid.SampledFrom(leases).Draw(t, "lease")
				if ops = append(ops, clientv3.OpPut(key, value, clientv3.WithLease(lease))); deletes {
					ops[len(ops)-1] = clientv3.OpDelete(key)
				}
				switch {
				case selected && key != "/a0" && (deletes || !r.OnlyDeletions):
					mistaken = true
				case deletes:
					delete(model, key)
				default:
					model[key] = held{value, int64(lease)}
				}
			}
			if revision := w.do(ops...); mistaken {
				r.Revert = append(r.Revert, query.Span{First: revision, Last: revision}).merged()
			}
		}
		if r.Revert == nil {
			t.Skip("no mistake")
		}
		before := w.keys("", 0)
		for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(model)) {
			if now, exists := before[key]; now.Lease != 0 || model[key].Lease != 0 { // these stay as they are
				if delete(model, key); exists {
					model[key] = now
				}
			}
		}
		write := func(when string) {
			key := keys.Draw(t, when)
			w.put(key, when)
			model[key], before[key] = held{Value: when}, held{Value: when}
		}
		p := w.plan(r)
		write("after the preview")
		result := w.apply(p)
		w.holds("", model)

		if write("after the undo"); result.Revisions != nil {
			w.apply(w.plan(p.Reverse(result)))
		}
		w.holds("", before)
	})
}
