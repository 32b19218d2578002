package archiver

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive"
)

const testCluster = 7

func answer(revision int64, events ...*mvccpb.Event) *etcdserverpb.WatchResponse {
	return &etcdserverpb.WatchResponse{
		Header: &etcdserverpb.ResponseHeader{ClusterId: testCluster, Revision: revision}, Events: events,
	}
}

func put(revision int64, key string) *mvccpb.Event {
	return &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte(key), ModRevision: revision, Version: 1}}
}

// A revision stays complete however many others share its response.
func TestFollower_GroupsEvents(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var written [][]*mvccpb.Event
		want := map[int64]int{}
		last := rapid.Int64Range(2, 9).Draw(t, "last")
		for r := int64(2); r <= last; r++ {
			want[r] = rapid.IntRange(1, 5).Draw(t, "events")
			written = append(written, slices.Repeat([]*mvccpb.Event{put(r, "key")}, want[r]))
		}
		f := &follower{cluster: testCluster, last: archive.Revision{Number: 1}}
		got := map[int64]int{}
		for batch := range slices.Chunk(written, rapid.IntRange(1, len(written)).Draw(t, "batch")) {
			revisions, err := f.addResponse(answer(last, slices.Concat(batch...)...))
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range revisions {
				got[r.Number] = len(r.Events)
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("events of each revision are %v, want %v", got, want)
		}
	})
}

func TestFollower_DetectsGapsAndDivergence(t *testing.T) {
	t.Parallel()
	known, err := archive.NewEvent(put(5, "a"))
	if err != nil {
		t.Fatal(err)
	}
	compacted, other := answer(9), answer(9)
	compacted.CompactRevision, other.Header.ClusterId = 8, testCluster+1
	for name, tt := range map[string]struct {
		answer *etcdserverpb.WatchResponse
		want   error
	}{
		"a missing revision":                   {answer(7, put(5, "a"), put(7, "b")), errGap},
		"the newest revision is missing":       {answer(6), errGap},
		"etcd has compacted":                   {compacted, errGap},
		"the same revision with other content": {answer(5, put(5, "b")), errDiverged},
		"another cluster":                      {other, errDiverged},
		"the same revision again":              {answer(6, put(5, "a"), put(6, "b")), nil},
		"nothing new":                          {answer(5), nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &follower{cluster: testCluster, last: archive.Revision{Number: 5, Events: []archive.Event{known}}}
			if _, err := f.addResponse(tt.answer); !errors.Is(err, tt.want) {
				t.Errorf("the error is %v, want %v", err, tt.want)
			}
		})
	}
}
