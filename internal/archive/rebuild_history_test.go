package archive

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

// TestChoose_History picks between the history of a lost cluster and those that followed it.
func TestChoose_History(t *testing.T) {
	t.Parallel()
	began := func(id string, n int, first, last int64) history {
		h := history{Lineage: Lineage{ID: id, Created: day(n)}}
		if last > 0 {
			h.Fulls = []Full{{Revision: first, Compacted: first, Size: 1, Taken: day(n)}}
			h.Segments = []Segment{{First: first + 1, Last: last, From: day(n), Until: day(n).Add(time.Hour)}}
		}
		return h
	}
	lost, empty := began("lost", 1, 1, 5000), began("empty", 2, 3, 40)
	restored := began("restored", 3, 5000+2*restoreBump, 5100+2*restoreBump)
	from := func(source history) history {
		h := began("restored", 3, 5000+2*restoreBump, 5100+2*restoreBump)
		h.Fulls[0].Origin = salvage.Origin{Cluster: 7, Lineage: source.ID, Asked: "lineage " + source.ID, At: day(3)}
		return h
	}
	for name, tt := range map[string]struct {
		all  []history
		to   Target
		want string // an ID, or what the refusal says
	}{
		"GitOps made an empty cluster after a disaster":     {[]history{lost, empty}, Target{}, "lost ends at revision 5000"},
		"nothing was stored of the cluster that came after": {[]history{lost, began("new", 2, 0, 0)}, Target{}, "lost"},
		"a restored cluster follows":                        {[]history{lost, restored}, Target{}, "restored"},
		"a restored cluster follows an empty one":           {[]history{lost, empty, restored}, Target{}, "restored"},
		"the data is restored after an empty cluster":       {[]history{lost, empty, from(lost)}, Target{}, "restored"},
		"the empty cluster is rolled back":                  {[]history{lost, empty, from(empty)}, Target{}, "lost ends at revision 5000"},
		"a lineage is named":                                {[]history{lost, empty}, Target{Lineage: "lost"}, "lost"},
		"an unknown lineage":                                {[]history{lost}, Target{Lineage: "x"}, "lineage x does not exist; the archive has lost"},
		"a time before the disaster":                        {[]history{lost, empty}, Target{Time: day(2).Add(-time.Hour)}, "lost"},
		"a time after it":                                   {[]history{lost, empty}, Target{Time: day(2).Add(time.Minute)}, "empty"},
		"a revision that only one had":                      {[]history{lost, empty}, Target{Revision: 300}, "lost"},
		"a revision that both had":                          {[]history{lost, empty}, Target{Revision: 30}, "several lineages"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, err := choose(tt.all, tt.to)
			got := h.ID
			if err != nil {
				got = err.Error()
			}
			if got != tt.want && (err == nil || !strings.Contains(got, tt.want)) {
				t.Errorf("chose %q, want %q", got, tt.want)
			}
		})
	}
}

// A restore that an earlier release may already have run needs consent.
func TestTargetStale_EarlierRelease(t *testing.T) {
	t.Parallel()
	began := func(id string, n int, first int64) history {
		h := history{Lineage: Lineage{ID: id, Created: day(n), Cluster: uint64(n)}}
		h.Fulls = []Full{{Revision: first, Compacted: first, Size: 1, Taken: day(n)}}
		return h
	}
	all := []history{began("original", 1, 5000), began("restored", 2, 5000+2*restoreBump)}
	left := Target{Revision: 5000, Cluster: 0xbeef}
	if err := left.stale(all[0], all); !Refused(err) || !strings.Contains(err.Error(), `replaces to "beef"`) {
		t.Errorf("a restore that was left in the manifest gives the error %v", err)
	}
	if err := left.stale(all[1], all); err != nil {
		t.Errorf("a restore from the last history is refused: %v", err)
	}
	if left.Replaces = left.Cluster; left.stale(all[0], all) != nil {
		t.Error("the restore is refused despite the consent")
	}
}
