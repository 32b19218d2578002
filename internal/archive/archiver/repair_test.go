package archiver

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/archive/report"
)

func TestWithoutPending(t *testing.T) {
	t.Parallel()
	old, end := report.Hole{First: 2, Last: 3}, report.Hole{First: 6, Last: 9}
	both := []report.Hole{old, end}
	for name, tt := range map[string]struct {
		stored int64
		lost   []report.Hole
		gaps   int
	}{
		"just started":            {0, []report.Hole{old}, 2},
		"the end is pending":      {5, []report.Hole{old}, 1},
		"part of the end is lost": {7, []report.Hole{old, {First: 6, Last: 7}}, 2},
		"the end is lost":         {9, both, 2},
	} {
		listed := report.Report{Revision: 9, Lost: both, Holes: both}
		r := withoutPending(listed, report.State{Revision: tt.stored})
		if !slices.Equal(r.Lost, tt.lost) || len(r.Holes) != tt.gaps {
			t.Errorf("%s: lost %+v, gaps %+v", name, r.Lost, r.Holes)
		}
	}
}
