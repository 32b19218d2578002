//go:build integration

package recorder_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/recorder"
	"github.com/quorate/quorate/test/scope"
)

func stored(t *testing.T, c *clientv3.Client) (values map[string]string, revisions map[string]int64) {
	t.Helper()
	found, err := c.Get(t.Context(), "/", clientv3.WithPrefix())
	if err != nil {
		t.Fatal(err)
	}
	values, revisions = map[string]string{}, map[string]int64{}
	for _, kv := range found.Kvs {
		values[string(kv.Key)], revisions[string(kv.Key)] = string(kv.Value), kv.ModRevision
	}
	return values, revisions
}

func awaitMore(t *testing.T, w *recorder.Writer, n int) {
	t.Helper()
	want := len(w.Record().Acknowledged) + n
	etcdtest.Until(t, "more writes are acknowledged", func() bool { return len(w.Record().Acknowledged) >= want })
}

func TestWriter_RecordsAnOutage(t *testing.T) {
	t.Parallel()
	const pace, timeout = 10 * time.Millisecond, 200 * time.Millisecond
	for name, o := range map[string]recorder.Options{
		"retrying forever":     {Interval: pace, Timeout: timeout, RetryFor: recorder.Forever},
		"retrying for a while": {Interval: pace, Timeout: timeout, RetryFor: 2 * timeout, RetryDelay: pace},
		"without retries":      {Delay: pace, Timeout: timeout},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := etcdtest.NewCluster(t, scope.EtcdMinor())
			c.Bootstrap("a")
			client := c.Client("a")
			o.Prefix, o.ValueSuffix = "/test/", "=value"
			w := recorder.Start(t.Context(), recorder.Through(client), o)
			awaitMore(t, w, 5)
			c.Kill("a")
			killed, before := time.Now(), w.Record()
			etcdtest.Until(t, "requests fail", func() bool { return w.Record().Failed >= before.Failed+4 })
			outage := time.Since(killed)
			c.Start("a")
			awaitMore(t, w, 5)
			r := w.Finish()

			// An answer that was sent before the kill can arrive after it, so the pause may be a little shorter.
			if pause := r.LongestPause(killed, r.LastAcknowledged).Duration(); pause < outage/2 || r.LongestGap < pause {
				t.Errorf("the pause is %s and the longest gap %s, after an outage of %s", pause, r.LongestGap, outage)
			}
			if (r.GivenUp == 0) != (o.RetryFor == recorder.Forever) || o.RetryFor == 0 && r.GivenUp != r.Failed {
				t.Errorf("%d requests failed, and %d writes were given up", r.Failed, r.GivenUp)
			}
			checkSequence(t, r, o)
			values, _ := stored(t, client)
			if lost := recorder.Lost(r.Acknowledged, values); len(lost) > 0 {
				t.Errorf("lost %q", lost)
			}
		})
	}
}

// checkSequence checks that requests do not overlap, and that a key is repeated until it is acknowledged or given up.
func checkSequence(t *testing.T, r recorder.Record, o recorder.Options) {
	t.Helper()
	n, earliest := 0, time.Time{}
	for _, request := range r.Requests {
		key := fmt.Sprintf("%s%08d", o.Prefix, n)
		if request.Key != key || request.Value != key+o.ValueSuffix || request.Start.Before(earliest) {
			t.Fatalf("got %+v, want the key %s, not before %s", request, key, earliest)
		}
		earliest = request.End.Add(o.RetryDelay)
		if request.Err == nil || request.GivenUp {
			n, earliest = n+1, request.End.Add(o.Delay)
		}
	}
}

func TestWriter_FindsALostWrite(t *testing.T) {
	t.Parallel()
	client := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir()).Client()
	w := recorder.Start(t.Context(), recorder.Through(client), recorder.Options{Prefix: "/"})
	awaitMore(t, w, 5)
	r := w.Finish()
	if values, _ := stored(t, client); len(values) != len(r.Acknowledged) || r.Failed > 0 {
		t.Errorf("etcd has %d keys, but %d writes were acknowledged and %d failed", len(values), len(r.Acknowledged), r.Failed)
	}
	deleted, rewritten := r.Requests[1], r.Requests[2]
	if _, err := client.Txn(t.Context()).Then(clientv3.OpDelete(deleted.Key), clientv3.OpPut(rewritten.Key, rewritten.Value)).Commit(); err != nil {
		t.Fatal(err)
	}
	values, revisions := stored(t, client)
	if got := recorder.Lost(r.Acknowledged, values); !slices.Equal(got, []string{deleted.Key}) {
		t.Errorf("by value, %q are lost, want %s", got, deleted.Key)
	}
	if got := recorder.Lost(r.Revisions(), revisions); !slices.Equal(got, []string{deleted.Key, rewritten.Key}) {
		t.Errorf("by revision, %q are lost, want %s and %s", got, deleted.Key, rewritten.Key)
	}
}
