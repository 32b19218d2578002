//go:build integration

package undo

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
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
		p := rapid.SampledFrom([]func(Request) *Plan{w.plan, w.planLikeAScan}).Draw(t, "way to plan")(r)
		write("after the preview")
		result := w.apply(p)
		w.holds("", model)

		if write("after the undo"); result.Revisions != nil {
			w.apply(w.plan(p.Reverse(result)))
		}
		w.holds("", before)
	})
}

// planLikeAScan returns a plan that read its keys by name, and checks that scanning their prefix gives the same steps.
func (w *world) planLikeAScan(r Request) *Plan {
	w.t.Helper()
	r.ShowAll = true
	scanner := w.in(w.t)
	scanner.fewKeys = 0
	named, scanned := w.plan(r), scanner.plan(r)
	defer scanned.Close()
	if named.only == nil || scanned.only != nil {
		w.t.Fatalf("the plans read %d and %d keys by name, want some and none", len(named.only), len(scanned.only))
	}
	steps := func(p *Plan) (all []step) {
		w.must(p.steps.read(func(s step) error { all = append(all, s); return nil }))
		// Keys that exist in neither state come in any order.
		slices.SortFunc(all, func(a, b step) int { return slices.Compare(a.Key, b.Key) })
		return all
	}
	if want, got := steps(scanned), steps(named); !reflect.DeepEqual(want, got) || named.Counts != scanned.Counts {
		w.t.Fatalf("the counts are %v, want %v. The steps (-scanned +named):\n%.2000s", named.Counts, scanned.Counts, cmp.Diff(want, got))
	}
	return named
}

func TestRevert_ReadsOnlyTheMistake(t *testing.T) {
	t.Parallel()
	shared := newWorld(t, scope.EtcdMinor())
	shared.fill("/shop/large/", 20, 10, strings.Repeat("v", 100<<10))
	for _, c := range []struct{ keys, requests, leastBytes, mostBytes int64 }{
		{1, 7, 1, 1 << 10},
		{10_000, 200, 1, 1 << 20},
		{10_001, 30, 4 << 20, 5 << 20},
	} {
		t.Run(fmt.Sprint(c.keys, " keys"), func(t *testing.T) {
			w := shared.in(t)
			w.fill("/shop/small/", int(c.keys), batchKeys, "v")
			deleted, sent := w.deletePrefix("/shop/small/"), w.count()
			p := w.plan(revert("/shop/", deleted, deleted))
			defer p.Close()
			if p.Counts != [actions]int64{Create: c.keys} {
				t.Fatalf("planned %v", p.Counts)
			}
			requests, bytes := sent.requests.Load(), sent.bytes.Load()
			t.Logf("%d requests, %d bytes", requests, bytes)
			if requests > c.requests || bytes < c.leastBytes || bytes > c.mostBytes {
				t.Errorf("want at most %d requests, and %d to %d bytes", c.requests, c.leastBytes, c.mostBytes)
			}
		})
	}
	t.Run("a compaction between two pages is refused with the oldest revision", func(t *testing.T) {
		w := shared.in(t)
		w.fill("/shop/small/", 2*firstPage, firstPage, "v")
		deleted := w.deletePrefix("/shop/small/")
		w.compactAfterFirstPage(deleted)
		w.refuses(revert("/shop/", deleted, deleted), fmt.Sprint("--revision ", deleted), "no EtcdArchive")
	})
}

func TestRevert_ShrinksRejectedReads(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor(), "--max-txn-ops=5", "--max-request-bytes=300000")
	w.fill("/a/", 200, 5, "v")
	w.fill("/b/"+strings.Repeat("k", 250_000), 20, 1, "v") // four such names exceed a request
	deleted := w.deletePrefix("/")
	w.planLikeAScan(revert("/", deleted, deleted)).Close()
}
