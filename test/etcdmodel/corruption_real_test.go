//go:build integration

package etcdmodel_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
)

// The model says the same (TestModel_CorruptAlarmMemberID).
func TestRealEtcd_CorruptAlarmMemberID(t *testing.T) {
	t.Parallel()
	for minor, flags := range map[string][]string{
		"3.5": {"--experimental-compact-hash-check-enabled=true", "--experimental-compact-hash-check-time=1s"},
		"3.6": {"--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=1s"},
		"3.7": {"--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=1s"},
	} {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			w := newRealWorld(t, minor)
			w.flags = flags
			for _, name := range []string{"a", "b", "c"} {
				w.start(name, false, "a", "b", "c")
			}
			etcdtest.Until(t, "a write succeeds", func() bool { return w.put("a", "truth") == nil })
			etcdtest.Until(t, "b answers", func() bool { return w.commit("b") == nil })
			id := memberID(t, w, "b")
			want := etcd.Alarm{Type: etcd.AlarmCorrupt, MemberID: id}
			if minor == "3.5" {
				want.MemberID = 0
			}
			var compacted time.Time
			etcdtest.Until(t, "an alarm is raised", func() bool {
				// Both are repeated. A commit that is under way can write an intact copy of the page. And the leader
				// checks a compaction only once, and ignores a member that has not finished it by then.
				if time.Since(compacted) > 5*time.Second && w.commit("b") == nil {
					falsify(t, w, "b", "truth")
					if w.put("a", "filler") == nil && compact(w) == nil {
						compacted = time.Now()
					}
				}
				return raised(t, w, want)
			})
			etcdtest.Until(t, "b is removed", func() bool { return w.client("a").Remove(t.Context(), id) == nil })
			etcdtest.Until(t, "the alarm is disarmed", func() bool { return w.client("a").Disarm(t.Context(), want) == nil })
			etcdtest.Until(t, "etcd accepts writes", func() bool { return w.put("a", "again") == nil })
		})
	}
}

// raised reports whether want is the only alarm. A check that comes before an intact member has finished the
// compaction finds no majority of equal hashes, and names no member. That alarm is disarmed, and the next check decides.
func raised(t *testing.T, w *realWorld, want etcd.Alarm) bool {
	t.Helper()
	alarms, err := w.client("a").Alarms(t.Context())
	for _, alarm := range alarms {
		switch alarm {
		case want:
		case etcd.Alarm{Type: etcd.AlarmCorrupt}:
			t.Logf("disarming an alarm that names no member: %v", w.client("a").Disarm(t.Context(), alarm))
		default:
			t.Fatalf("the alarms are %v, want %v", alarms, want)
		}
	}
	return err == nil && slices.Equal(alarms, []etcd.Alarm{want})
}

// falsify corrupts the text in a running member's database file.
func falsify(t *testing.T, w *realWorld, name, text string) {
	t.Helper()
	path := filepath.Join(w.cluster.Dir, name, "member", "snap", "db")
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	changed := bytes.ReplaceAll(content, []byte(text), bytes.ToUpper([]byte(text)))
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	for at := range content {
		if content[at] != changed[at] {
			if _, err := file.WriteAt(changed[at:at+1], int64(at)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func memberID(t *testing.T, w *realWorld, name string) uint64 {
	t.Helper()
	s, err := w.client(name).Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s.MemberID
}

// compact compacts the history, which makes all members hash their data.
func compact(w *realWorld) error {
	return w.kv("a", func(ctx context.Context, c *clientv3.Client) error {
		r, err := c.Get(ctx, "truth")
		if err == nil {
			_, err = c.Compact(ctx, r.Header.Revision)
		}
		return err
	})
}
