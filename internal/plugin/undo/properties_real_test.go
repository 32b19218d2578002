//go:build integration

package undo

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/test/scope"
)

// fewOperations makes a few keys need several transactions.
const fewOperations = "--max-txn-ops=4"

// Few distinct bytes make keys collide, and put them at the edges of prefixes.
func word(least, most int) *rapid.Generator[string] {
	return rapid.Map(rapid.SliceOfN(rapid.SampledFrom([]byte{0, 'a', 'b', 0xff}), least, most),
		func(b []byte) string { return string(b) })
}

// accident is a random past, followed by random damage.
type accident struct {
	*world
	draw    *rapid.T
	lease   clientv3.LeaseID
	request Request
	// before is all keys before the undo, and want is all keys after it.
	before, want map[string]held
}

func newAccident(t *rapid.T, w *world, lease clientv3.LeaseID) *accident {
	a := &accident{world: w.in(t), draw: t, lease: lease}
	a.request.Keys = under(word(0, 2).Draw(t, "prefix"))
	a.request.Keys.Exact = len(a.request.Keys.Prefix) > 0 && rapid.IntRange(0, 5).Draw(t, "exact") == 5
	a.request.DeleteNew = rapid.Bool().Draw(t, "delete new")
	a.request.Leases = TakeLeases
	a.deletePrefix("")
	a.request.To.Revision = a.scribble(3)
	past := a.keys("", 0)
	if rapid.Bool().Draw(t, "mass deletion") {
		a.deletePrefix(word(0, 1).Draw(t, "deleted"))
	}
	a.scribble(2)
	a.before = a.keys("", 0)
	a.want = maps.Clone(a.before)
	if a.request.DeleteNew {
		maps.DeleteFunc(a.want, func(key string, _ held) bool { return a.selects(key) })
	}
	for key, content := range past {
		if a.selects(key) {
			a.want[key] = content
		}
	}
	return a
}

func (a *accident) selects(key string) bool {
	prefix := string(a.request.Keys.Prefix)
	return key == prefix || !a.request.Keys.Exact && strings.HasPrefix(key, prefix)
}

// key is mostly in the prefix.
func (a *accident) key() *rapid.Generator[string] {
	inside := rapid.Map(word(0, 2), func(rest string) string { return string(a.request.Keys.Prefix) + rest })
	return rapid.OneOf(inside, inside, word(1, 3)).Filter(func(key string) bool { return key != "" })
}

func (a *accident) scribble(transactions int) (revision int64) {
	for range transactions {
		var ops []clientv3.Op
		for _, key := range rapid.SliceOfNDistinct(a.key(), 2, 4, rapid.ID).Draw(a.draw, "keys") {
			value := word(0, 2).Draw(a.draw, "value")
			ops = append(ops, []clientv3.Op{
				clientv3.OpPut(key, value), clientv3.OpPut(key, value), clientv3.OpDelete(key),
				clientv3.OpPut(key, value, clientv3.WithLease(a.lease)),
			}[rapid.IntRange(0, 3).Draw(a.draw, "operation")])
		}
		revision = a.do(ops...)
	}
	return revision
}

// nothingOutsideChanged also notices a write of the same value.
func (a *accident) nothingOutsideChanged(since int64) {
	r, err := a.client.Get(a.t.Context(), "", clientv3.WithPrefix(), clientv3.WithMinModRev(since+1))
	a.must(err)
	for _, kv := range r.Kvs {
		if !a.selects(string(kv.Key)) {
			a.t.Fatalf("%q was written, which is outside the prefix", kv.Key)
		}
	}
}

func check(t *testing.T, minor string, property func(*accident)) {
	t.Parallel()
	w := newWorld(t, minor, fewOperations)
	lease := w.grant()
	rapid.Check(t, func(t *rapid.T) { property(newAccident(t, w, lease)) })
}

func TestUndo_EndsAsItWasAndCanBeUndone(t *testing.T) {
	check(t, "3.5", func(a *accident) {
		p := a.plan(a.request)
		result := a.apply(p)
		if result.Counts != [outcomes]int64{Written: p.Writes()} {
			a.t.Fatalf("got the outcomes %v for %d writes", result.Counts, p.Writes())
		}
		a.holds("", a.want)
		a.nothingOutsideChanged(p.Present)

		if p.Writes() > 0 {
			a.apply(a.plan(p.Reverse(result)))
		}
		a.holds("", a.before)
	})
}

func TestUndo_InterruptedAnywhereAndRunAgain(t *testing.T) {
	check(t, scope.EtcdMinor(), func(a *accident) {
		var left atomic.Int64
		left.Store(rapid.Int64Range(0, 12).Draw(a.draw, "requests before the interrupt"))
		lastArrives := rapid.Bool().Draw(a.draw, "the last request arrives")
		ctx, interrupt := context.WithCancel(a.t.Context())
		defer interrupt()
		first := a.in(a.t)
		first.hook(func(_ any, send func() error) error {
			n := left.Add(-1)
			if n >= 0 {
				return send()
			}
			if n == -1 && lastArrives {
				_ = send() // its response is lost
			}
			interrupt()
			return context.Canceled
		})
		p, err := first.Plan(ctx, a.request)
		if err == nil {
			defer p.Close()
			_, err = first.Apply(ctx, p)
			if rapid.Bool().Draw(a.draw, "repeat the plan") {
				a.request.UnchangedSince = p.Present
			}
		}
		if err != nil && !errors.Is(err, context.Canceled) {
			a.t.Fatalf("the interrupted run: %v", err)
		}
		if result := a.apply(a.plan(a.request)); !result.Complete() {
			a.t.Fatalf("the second run has the outcomes %v", result.Counts)
		}
		a.holds("", a.want)
	})
}

func TestUndo_NeverOverwritesAConcurrentWrite(t *testing.T) {
	check(t, "3.7", func(a *accident) {
		p := a.plan(a.request)
		rivals := rapid.SliceOfNDistinct(a.key(), 1, 4, rapid.ID).Draw(a.draw, "keys of the other writer")
		// The other writer races with every transaction. Whichever is first, its value must be the last.
		writes := make(chan string, len(rivals))
		for _, key := range rivals {
			writes <- key
		}
		close(writes)
		ctx := a.t.Context()
		a.hook(func(_ any, send func() error) error {
			if key, more := <-writes; more {
				if _, err := a.client.Put(ctx, key, "concurrent"); err != nil {
					return err
				}
			}
			return send()
		})
		result := a.apply(p)
		for key := range writes {
			a.put(key, "concurrent")
		}
		for _, key := range rivals {
			a.want[key] = held{Value: "concurrent"}
		}
		a.holds("", a.want)
		for _, key := range result.Examples[Conflict] {
			if !slices.Contains(rivals, string(key)) {
				a.t.Fatalf("%q is reported as a conflict, but no one wrote it", key)
			}
		}
		if result.Counts[Written]+result.Counts[Conflict] != p.Writes() {
			a.t.Fatalf("got the outcomes %v for %d writes", result.Counts, p.Writes())
		}

		a.request.UnchangedSince = p.Present
		a.apply(a.plan(a.request))
		a.holds("", a.want)
	})
}
