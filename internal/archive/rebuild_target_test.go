package archive

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// A time is found unless the clock went back over it. The test writes segments of three revisions.
func TestFind_Time(t *testing.T) {
	t.Parallel()
	minute := func(n int) time.Time { return day(1).Add(time.Duration(n) * time.Minute) }
	for name, tt := range map[string]struct {
		minutes []int // of the revisions from 2 on
		at      int
		want    int64
		problem string
	}{
		"in a segment":                                {minutes: []int{1, 2, 3, 4, 5, 6}, at: 5, want: 6},
		"at the end of a segment":                     {minutes: []int{1, 2, 3, 4, 5, 6}, at: 3, want: 4},
		"between two revisions":                       {minutes: []int{1, 2, 3, 6, 7, 8}, at: 5, want: 4},
		"before the clock went back":                  {minutes: []int{2, 6, 7, 4, 5, 8}, at: 3, want: 2},
		"a time that occurred twice, in one segment":  {minutes: []int{1, 2, 3, 4, 9, 5, 10, 11, 12}, at: 6, problem: "revision 6 and near revision 7"},
		"a time that occurred twice, in two segments": {minutes: []int{1, 6, 7, 8, 9, 10, 4, 5, 11}, at: 7, problem: "revision 5 and near revision 8"},
		"in the future":                               {minutes: []int{1, 2, 3}, at: 4, problem: "the archive ends before it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storage, err := store.NewDirectory(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			idx := LineageIndex{Fulls: []Full{{Revision: 1, Taken: minute(0)}}}
			var open []Revision
			for i, m := range tt.minutes {
				open = append(open, Revision{Number: int64(i + 2), Time: minute(m), Events: []Event{{Record: []byte("x")}}})
				if len(open) < 3 {
					continue
				}
				s, content := sealed(t, open)
				if err := storage.Create(t.Context(), s.Name(), bytes.NewReader(content)); err != nil {
					t.Fatal(err)
				}
				idx.Segments, open = append(idx.Segments, s), nil
			}
			p, err := indexedLineage{LineageIndex: idx, storage: storage}.findPoint(t.Context(), Target{Time: minute(tt.at)})
			switch {
			case tt.problem != "" && (err == nil || !strings.Contains(err.Error(), tt.problem)):
				t.Errorf("the error is %v, want %q", err, tt.problem)
			case tt.problem == "" && (err != nil || p.Path.Revision != tt.want):
				t.Errorf("revision %d is found (%v), want %d", p.Path.Revision, err, tt.want)
			}
		})
	}
}
