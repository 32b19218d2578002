package judge

import (
	"testing"

	"github.com/quorate/quorate/test/chaos/history"
)

func TestJudge_Usage(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(u *history.Usage, step float64)
		want   []Kind
	}{
		"warming up is no leak":     {func(u *history.Usage, n float64) { u.Resident += min(n, 10) * 4 * mib }, nil},
		"a goroutine for each step": {func(u *history.Usage, n float64) { u.Goroutines += n }, []Kind{Leak}},
		"a growing heap":            {func(u *history.Usage, n float64) { u.Heap += n * mib / 4 }, []Kind{Leak}},
		"growing memory":            {func(u *history.Usage, n float64) { u.Resident += n * mib }, []Kind{Leak}},
		"a restart":                 {func(u *history.Usage, n float64) { u.Started += 60 * min(n, 1) }, []Kind{Unfinished}},
		"nothing to compare":        {func(u *history.Usage, _ float64) { u.Members = 5 }, []Kind{Unfinished}},
	} {
		t.Run(name, func(t *testing.T) {
			h := saved(t, "sample")
			for n := range 40 {
				u := history.Usage{Members: 3, Goroutines: 300, Heap: 10 * mib, Resident: 60 * mib}
				tc.change(&u, float64(n))
				h.Usages = append(h.Usages, u)
			}
			requireFindings(t, h, tc.want...)
		})
	}
}
