package archive

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
)

func TestUnusualPauses(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		tests     []int
		now, want int
	}{
		"no test yet":                   {now: 5},
		"daily tests":                   {tests: []int{1, 2, 3}, now: 4},
		"weekly tests":                  {tests: []int{1, 8, 15}, now: 22},
		"the schedule became weekly":    {tests: []int{1, 2, 3, 4, 5, 6, 7, 14, 21}, now: 28},
		"the clock has jumped":          {tests: []int{1, 2, 3}, now: 104, want: 101},
		"it stays wrong":                {tests: []int{1, 2, 3, 104, 105}, now: 106, want: 101},
		"it has jumped twice":           {tests: []int{1, 2, 3, 100}, now: 110, want: 107},
		"no tests at weekends":          {tests: []int{1, 2, 5, 6}, now: 7},
		"it was corrected":              {tests: []int{1, 2, 3, 104}, now: 4},
		"the pause has left the window": {tests: []int{1, 100, 110, 120}, now: 130},
	} {
		var tests []time.Time
		for _, n := range tt.tests {
			tests = append(tests, day(n))
		}
		if got := unusualPauses(tests, day(tt.now), 720*time.Hour); got != time.Duration(tt.want)*24*time.Hour {
			t.Errorf("%s: got %s, want %d days", name, got, tt.want)
		}
	}
}

func TestLineageIndex_FirstNeededWithWrongDates(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		taken, tested []int
		want          int64
	}{
		"the archiver was behind": {[]int{1, -300}, []int{1, 15}, 1},
		"both clocks were behind": {[]int{1, 12, -300}, []int{1, 12, -300}, 1},
		"both were ahead":         {[]int{1, 300, 3}, []int{1, 300, 3}, 3},
	} {
		var idx LineageIndex
		var proofs []report.Proof
		for i, n := range tt.taken {
			idx.Fulls = append(idx.Fulls, Full{Revision: int64(i + 1), Taken: day(n)})
			proofs = append(proofs, report.Proof{Full: idx.Fulls[i].Name(), At: day(tt.tested[i])})
		}
		if got := idx.firstNeeded(proofs, day(10), day(20)); got.Revision != tt.want {
			t.Errorf("%s: the oldest copy that stays is number %d, want %d", name, got.Revision, tt.want)
		}
	}
}

func TestLineageIndex_IdleMarksExpire(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{Fulls: []Full{{Revision: 7, Taken: day(1)}}}
	var proofs []report.Proof
	for _, n := range []int{1, 2, 4} {
		idx.Moments = append(idx.Moments, report.Moment{Revision: 7, Time: day(n)})
		proofs = append(proofs, report.Proof{Full: idx.Fulls[0].Name(), Revision: 7, At: day(n)})
	}
	want := []string{proofName(proofs[0]), logname.Mark(momentDir, 7, day(1))}
	if got := idx.expiredObjects(proofs, day(3), day(5)); !slices.Equal(got, want) {
		t.Errorf("%v would be deleted, want %v", got, want)
	}
	if got := idx.expiredObjects(proofs, day(0), day(3)); !slices.Equal(got, []string{proofName(proofs[2])}) {
		t.Errorf("%v would be deleted, want the proof from the future", got)
	}
}

func TestLineageIndex_HeadBeforeGap(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{Fulls: []Full{{Revision: 5, Taken: day(1)}, {Revision: 9, Taken: day(6)}}}
	for _, h := range [][2]int{{5, 2}, {5, 4}, {9, 7}} {
		idx.addMark(logname.HeadDir, logname.Mark(logname.HeadDir, int64(h[0]), day(h[1])))
	}
	if got := idx.outdatedHeads(5); !slices.Equal(got, idx.heads[:1]) {
		t.Errorf("%v would be deleted, want only the first head", got)
	}
	idx.Fulls = append(idx.Fulls, Full{Revision: 12, Taken: day(-300)}) // a later wrong clock does not matter
	for n, want := range map[int]bool{3: true, 5: false} {
		if got := (timeline{LineageIndex: idx, t: day(n)}).isCompleteAt(5); got != want {
			t.Errorf("revision 5 is known to be the newest on day %d: %t", n, got)
		}
	}
}

func TestLineageIndex_UnreadableNameSparesEveryCopy(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{Fulls: []Full{{Revision: 5, Taken: day(1)}, {Revision: 9, Taken: day(2)}}}
	proofs := []report.Proof{{Full: idx.Fulls[1].Name(), Revision: 9, At: day(2)}}
	for object, expires := range map[string]bool{NamedBackup{Name: "before-upgrade", ID: "1"}.objectName(): false, "other": true} {
		idx.Unreadable = []*Damaged{{Object: object}}
		if got := idx.expiredObjects(proofs, day(5), day(6)); slices.Contains(got, idx.Fulls[0].Name()) != expires {
			t.Errorf("while %s is unreadable, %v would be deleted", object, got)
		}
	}
}
