//go:build integration

package undo

import (
	"fmt"
	"io"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/scope"
)

func TestSuggestions_FirstRepairsTheWholeAccident(t *testing.T) {
	t.Parallel()
	etcd := newWorld(t, scope.EtcdMinor())
	// For each of 20 keys: o overwrites it, d deletes it, r renames it, and n overwrites it and adds a new one.
	for name, accident := range map[string]string{
		"sync": "oooooooooooooooddddd", "turns": "odododododododododod", "renames": "rrrrrrrrrr",
		"import": "oonoonoonoonoonoonon", "loop": "ddddd",
	} {
		t.Run(name, func(t *testing.T) {
			w, prefix := etcd.in(t), "/"+name+"/"
			want := w.keys(prefix, w.fill(prefix, 20, 1, "good"))
			for i, letter := range accident {
				key := fmt.Sprintf("%s%05d", prefix, i)
				overwrite, remove, add := clientv3.OpPut(key, "bad"), clientv3.OpDelete(key), clientv3.OpPut(key+".new", "good")
				for _, op := range map[rune][]clientv3.Op{'o': {overwrite}, 'd': {remove}, 'r': {add, remove}, 'n': {overwrite, add}}[letter] {
					w.do(op)
				}
			}
			h, err := w.History(t.Context(), under(prefix), Target{}, time.Now())
			w.must(err)
			table := &Table{Out: io.Discard, History: h}
			w.must(h.Read(t.Context(), table.Add))
			suggestions, note := table.Suggestions()
			if len(suggestions) == 0 {
				t.Fatal(note)
			}
			for _, s := range suggestions {
				t.Log(s.Title, s.Revert)
			}
			w.apply(w.plan(suggestions[0].Request))
			w.holds(prefix, want)
		})
	}
}
