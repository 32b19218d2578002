package archive

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
)

// The copy of revision 3 finished after revisions 4 to 7 had arrived. It must not hide them.
func TestFind_TimeDuringSlowCopy(t *testing.T) {
	t.Parallel()
	minute := func(n int) time.Time { return day(1).Add(time.Duration(n) * time.Minute) }
	storage := memoryStore{}
	idx := LineageIndex{Fulls: []Full{{Revision: 1, Taken: minute(0)}, {Revision: 3, Taken: minute(7)}}}
	for first := int64(2); first < 8; first += 2 {
		var open []Revision
		for n := first; n < first+2; n++ {
			open = append(open, Revision{Number: n, Time: minute(int(n)), Events: []Event{{Record: []byte("x")}}})
		}
		s, content := sealed(t, open)
		if err := storage.Create(t.Context(), s.Name(), bytes.NewReader(content)); err != nil {
			t.Fatal(err)
		}
		idx.Segments = append(idx.Segments, s)
	}
	for at, from := range map[int]int64{2: 1, 5: 3, 6: 3, 7: 3} {
		p, err := indexedLineage{LineageIndex: idx, storage: storage}.findPoint(t.Context(), Target{Time: minute(at)})
		path := p.Path
		if err != nil || path.Revision != int64(at) || path.Full.Revision != from {
			t.Errorf("minute %d: got revision %d (%v) from the copy of revision %d, want the copy of %d", at, path.Revision, err,
				path.Full.Revision, from)
		}
	}
}

func TestFind_NoSnapshotFallbackInLogGap(t *testing.T) {
	t.Parallel()
	hour := func(n int) time.Time { return day(1).Add(time.Duration(n) * time.Hour) }
	idx := LineageIndex{
		Fulls:   []Full{{Revision: 10, Taken: hour(0)}, {Revision: 20, Taken: hour(6)}, {Revision: 50, Taken: hour(20)}},
		Moments: []report.Moment{{Revision: 10, Time: hour(0)}, {Revision: 20, Time: hour(6)}},
		// One archiver ran from the second snapshot to revision 30, and another started at revision 50.
		Segments: []Segment{{First: 21, Last: 30, From: hour(7), Until: hour(8)}},
	}
	l := indexedLineage{LineageIndex: idx, storage: memoryStore{}}
	p, err := l.findPoint(t.Context(), Target{Time: hour(3)})
	path, at := p.Path, p.Time
	if err != nil || path.Revision != 10 || !path.Snapshot || !at.Equal(hour(0)) {
		t.Errorf("between two snapshots: got revision %d of %s (%v), want the first snapshot", path.Revision, at, err)
	}
	if _, err := l.findPoint(t.Context(), Target{Time: hour(12)}); err == nil || !strings.Contains(err.Error(), "cannot be restored") {
		t.Errorf("a time in a gap of the log gives the error %v", err)
	}
}
