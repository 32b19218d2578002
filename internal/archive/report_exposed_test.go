package archive

import (
	"context"
	"io"
	"testing"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// tieredStore treats an object as its content says: "cold", "exposed", or anything else for a clean one.
type tieredStore struct{ memoryStore }

type exposedObject struct{ io.ReadCloser }

func (exposedObject) Exposed() bool { return true }

func (s tieredStore) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := s.memoryStore.Open(ctx, name)
	switch string(s.memoryStore[name]) {
	case "cold":
		return nil, store.ErrUnreadable
	case "exposed":
		return exposedObject{object}, nil
	default:
		return object, err
	}
}

func TestFindExposed_UnopenedIsNotClean(t *testing.T) {
	t.Parallel()
	copies := []Full{{Revision: 1, Sum: "a", Size: 1}, {Revision: 5, Sum: "b", Size: 1}, {Revision: 9, Sum: "c", Size: 1}}
	oldest, named, newest := copies[0].Name(), copies[1].Name(), copies[2].Name()
	hidden := Segment{First: 1, Last: 1, From: day(1), Until: day(1), Sum: "d"}
	summary, other := hidden, Segment{First: 2, Last: 2, From: day(1), Until: day(1), Sum: "e"}.Name()
	summary.Sum = summarySum + "1"
	all := report.Exposed{Expiring: true, Backups: report.Group{First: "kept", Count: 1}}
	for name, tt := range map[string]struct {
		objects map[string]string
		want    report.Exposed
	}{
		"old copies are cold":               {map[string]string{oldest: "cold", named: "cold"}, all},
		"a new copy would not help":         {map[string]string{oldest: "cold", named: "cold", newest: "cold"}, all},
		"a cold copy follows a clean one":   {map[string]string{named: "cold"}, report.Exposed{}},
		"a summary hides an exposed log":    {map[string]string{hidden.Name(): "exposed"}, report.Exposed{Expiring: true}},
		"a summary hides a cold log":        {map[string]string{hidden.Name(): "cold"}, report.Exposed{Expiring: true}},
		"a summary hides a clean log":       {map[string]string{hidden.Name(): "clean"}, report.Exposed{}},
		"the log behind a summary has gone": {map[string]string{other: "exposed"}, report.Exposed{}},
	} {
		storage := tieredStore{memoryStore{oldest: nil, named: nil, newest: nil}}
		for object, content := range tt.objects {
			storage.memoryStore[object] = []byte(content)
		}
		l := indexedLineage{storage: storage,
			Fulls: copies, described: copies, Segments: []Segment{summary},
			Backups: []NamedBackup{{Name: "kept", Full: named, Revision: 5}}}
		if got, err := l.findExposed(t.Context(), KeyChecks{}); err != nil || got != tt.want {
			t.Errorf("%s: got %+v (%v), want %+v", name, got, err, tt.want)
		}
	}
}
