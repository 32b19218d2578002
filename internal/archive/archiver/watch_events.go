package archiver

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/archive"
)

// errGap stops a watch after which etcd can no longer provide the next revisions.
var errGap = errors.New("the log has a gap")

// errDiverged means that the responding cluster does not continue the lineage: it is another cluster, or was rolled
// back.
var errDiverged = errors.New("the cluster's history differs from the archived one")

// follower assembles the events of a watch on all keys into whole revisions, and detects missing ones. The watch starts
// at the last archived revision, not after it. This detects a compaction that reached the next revision, which etcd
// does not report otherwise, and it proves that the cluster still continues the lineage.
type follower struct {
	cluster uint64
	last    archive.Revision // without events when they are not known
}

// addResponse returns the revisions in a response.
func (f *follower) addResponse(r *etcdserverpb.WatchResponse) ([]archive.Revision, error) {
	switch {
	case r.GetHeader().GetClusterId() != f.cluster:
		return nil, fmt.Errorf("%w: the cluster ID is %x", errDiverged, r.GetHeader().GetClusterId())
	case r.GetCompactRevision() != 0:
		return nil, fmt.Errorf("%w: etcd has compacted up to revision %d, but the last archived revision is %d",
			errGap, r.GetCompactRevision(), f.last.Number)
	case r.GetCanceled():
		return nil, fmt.Errorf("etcd canceled the watch: %s", r.GetCancelReason())
	case r.GetCreated():
		return nil, nil
	}
	if at := r.GetHeader().GetRevision(); len(r.GetEvents()) == 0 && at > f.last.Number {
		return nil, fmt.Errorf("%w: etcd reports progress up to revision %d, but the last one received is %d", errGap, at,
			f.last.Number)
	}
	return f.groupEvents(r.GetEvents())
}

// groupEvents groups the events of a response. The events of one revision arrive together and in order.
func (f *follower) groupEvents(events []*mvccpb.Event) ([]archive.Revision, error) {
	var done []archive.Revision
	for len(events) > 0 {
		r := archive.Revision{Number: events[0].GetKv().GetModRevision()}
		n := slices.IndexFunc(events, func(e *mvccpb.Event) bool { return e.GetKv().GetModRevision() != r.Number })
		if n < 0 {
			n = len(events)
		}
		for _, e := range events[:n] {
			event, err := archive.NewEvent(e)
			if err != nil {
				return nil, err
			}
			r.Events = append(r.Events, event)
		}
		events = events[n:]
		switch {
		case r.Number == f.last.Number && len(f.last.Events) > 0 && !sameEvents(r, f.last):
			return nil, fmt.Errorf("%w: revision %d has different content", errDiverged, r.Number)
		case r.Number == f.last.Number:
			continue
		case r.Number != f.last.Number+1:
			return nil, fmt.Errorf("%w: revision %d came after revision %d", errGap, r.Number, f.last.Number)
		}
		f.last = r
		done = append(done, r)
	}
	return done, nil
}

func sameEvents(a, b archive.Revision) bool {
	return slices.EqualFunc(a.Events, b.Events, func(x, y archive.Event) bool {
		return x.Deleted == y.Deleted && bytes.Equal(x.Record, y.Record)
	})
}
