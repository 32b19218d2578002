//go:build integration

package etcd_test

import (
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// etcd 3.5 has other names for both flags, and 3.6 has two for each.
func TestRealEtcd_CompactionPace(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors("3.5", "3.6") {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			if batches, _ := compactWith(t, minor); batches != 11 {
				t.Errorf("the operator's flags give %d batches, want 11", batches)
			}
			batches, took := compactWith(t, minor, v1alpha1.ExtraArg{Name: "compaction-batch-limit", Value: "500"},
				v1alpha1.ExtraArg{Name: "compaction-sleep-interval", Value: "1s"})
			if batches != 3 || took < 2*time.Second {
				t.Errorf("the spec's flags give %d batches in %s, want 3 in at least 2s", batches, took)
			}
		})
	}
}

// compactWith compacts 1,050 keys on a server with the operator's flags for the pace.
func compactWith(t *testing.T, minor string, extra ...v1alpha1.ExtraArg) (batches int, took time.Duration) {
	t.Helper()
	c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Etcd: &v1alpha1.EtcdOptions{ExtraArgs: extra}}}
	flags := slices.DeleteFunc(member.Flags(c, state.Incarnation{Version: releases.Of(minor)}, state.Start{}),
		func(flag string) bool { return !strings.Contains(flag, "-compaction-") })
	server := etcdtest.Start(t, minor, t.TempDir(), flags...)
	client, revision := server.Client(), int64(0)
	for keys := range slices.Chunk(make([]clientv3.Op, 1050), 50) {
		for i := range keys {
			keys[i] = clientv3.OpPut(strconv.Itoa(i), "value")
		}
		written, err := client.Txn(t.Context()).Then(keys...).Commit()
		if err != nil {
			t.Fatal(err)
		}
		revision = written.Header.Revision
	}
	began := time.Now()
	if _, err := client.Compact(t.Context(), revision, clientv3.WithCompactPhysical()); err != nil {
		t.Fatal(err)
	}
	return compactionBatches(t, server.URL()), time.Since(began)
}

func compactionBatches(t *testing.T, url string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	page, err := io.ReadAll(response.Body)
	count := regexp.MustCompile(`mvcc_db_compaction_pause_duration_milliseconds_count (\d+)`).FindSubmatch(page)
	if err != nil || count == nil {
		t.Fatalf("the metrics count no batches (%v)", err)
	}
	batches, _ := strconv.Atoi(string(count[1])) // it has only digits
	return batches
}
