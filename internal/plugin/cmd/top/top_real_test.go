//go:build integration

package top

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/test/etcdtest"
)

func TestTopData_RealEtcd(t *testing.T) {
	for _, minor := range releases.Minors() {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			etcd := etcdtest.Start(t, minor, t.TempDir()+"/data").Client()
			put := func(key string, size int) int64 {
				r, err := etcd.Put(t.Context(), key, strings.Repeat("x", size))
				if err != nil {
					t.Fatal(err)
				}
				return r.Header.Revision
			}
			read := func(prefix string) writes {
				w, err := recentWrites(t.Context(), etcd, topOptions{prefix: prefix, depth: 2})
				if err != nil {
					t.Fatal(err)
				}
				return w
			}
			if w := read(""); w.read.writes != 0 {
				t.Errorf("an empty database has the writes %+v", w)
			}
			var last int64
			for i := range 30 {
				put(fmt.Sprint("/quiet/", i), 1)
				last = put("/app/hot", 100)
			}
			if w := read(""); w.keys["/app/hot"].writes != 30 || w.prefixes["/quiet/"].writes != 30 {
				t.Errorf("got %+v, want 30 writes each of /app/hot and under /quiet/", w)
			}
			groups, err := groupsOf(t.Context(), etcd, &topOptions{depth: 2}, view.Member{})
			if err != nil || len(groups) != 2 || groups[0].prefix != "/app/hot" || groups[1].keys != 30 {
				t.Errorf("the groups are %v (%v), want /app/hot, and the 30 keys under /quiet/ as one", groups, err)
			}
			if _, err := etcd.Compact(t.Context(), last-19, clientv3.WithCompactPhysical()); err != nil {
				t.Fatal(err)
			}
			if w := read("/app/"); w.revisions != 20 || w.shown.writes != 10 {
				t.Errorf("after a compaction: %+v, want 10 writes under /app/ in 20 revisions", w)
			}
			for range 20 {
				put("/app/large", 1<<20)
			}
			if w := read(""); w.read.bytes > mostBytes || w.keys["/app/large"].writes == 0 {
				t.Errorf("large values: %d bytes were read, want some and at most %d", w.read.bytes, mostBytes)
			}
		})
	}
}
