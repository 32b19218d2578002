package records

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// The record has a key of its own, which format 13 ignores, and drops at its next write.
func TestLatch_HistoryFormat(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "shop", "demo"
	former := Latch(c, NewLatch(c, 1, "token-1", 3, "3.6.16"))
	if text, written := former.Data["history"]; written {
		t.Errorf("a latch without marks has the record %s", text)
	}
	for name, row := range map[string]struct {
		stored string
		want   state.HistoryRecord
	}{
		"marks and a compaction": {
			`{"marks":[{"revision":7,"at":100,"inUse":20},{"revision":9,"at":1900,"inUse":40}],"compacted":5,"compactedAt":50}`,
			state.HistoryRecord{
				Marks:     []state.HistoryMark{{Revision: 7, At: 100, InUse: 20}, {Revision: 9, At: 1900, InUse: 40}},
				Compacted: 5, CompactedAt: 50,
			},
		},
		"only a compaction": {`{"compacted":5,"compactedAt":50}`, state.HistoryRecord{Compacted: 5, CompactedAt: 50}},
		"format 13":         {},
		"unreadable":        {stored: `{"compacted":5,"marks":"x"}`},
		"too many marks":    {stored: `{"marks":[{"revision":1},{"revision":2},{"revision":3},{"revision":4}]}`},
	} {
		t.Run(name, func(t *testing.T) {
			stored, rewritten := former.DeepCopy(), maps.Clone(former.Data)
			if row.stored != "" {
				stored.Data["history"] = row.stored
			}
			if row.want.Compacted > 0 {
				rewritten["history"] = row.stored
			}
			l, err := ParseLatch(stored)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(row.want, l.History) + cmp.Diff(rewritten, Latch(c, l).Data); diff != "" {
				t.Error(diff)
			}
		})
	}
}
