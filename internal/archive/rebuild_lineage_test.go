package archive

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

// TestChoose_Lineage picks between the lineage of a lost cluster and those that followed it.
func TestChoose_Lineage(t *testing.T) {
	t.Parallel()
	began := func(id string, n int, first, last int64) indexedLineage {
		l := indexedLineage{ID: id, Created: day(n)}
		if last > 0 {
			l.Fulls = []Full{{Revision: first, Compacted: first, Size: 1, Taken: day(n)}}
			l.Segments = []Segment{{First: first + 1, Last: last, From: day(n), Until: day(n).Add(time.Hour)}}
		}
		return l
	}
	lost, empty := began("lost", 1, 1, 5000), began("empty", 2, 3, 40)
	restored := began("restored", 3, 5000+2*restoreBump, 5100+2*restoreBump)
	from := func(source indexedLineage) indexedLineage {
		l := began("restored", 3, 5000+2*restoreBump, 5100+2*restoreBump)
		l.Fulls[0].Origin = salvage.Origin{Cluster: 7, Lineage: source.ID, Asked: "lineage " + source.ID, At: day(3)}
		return l
	}
	for name, tt := range map[string]struct {
		all  []indexedLineage
		to   Target
		want string // an ID, or what the refusal says
	}{
		"GitOps made an empty cluster after a disaster":     {[]indexedLineage{lost, empty}, Target{}, "lost ends at revision 5000"},
		"nothing was stored of the cluster that came after": {[]indexedLineage{lost, began("new", 2, 0, 0)}, Target{}, "lost"},
		"a restored cluster follows":                        {[]indexedLineage{lost, restored}, Target{}, "restored"},
		"a restored cluster follows an empty one":           {[]indexedLineage{lost, empty, restored}, Target{}, "restored"},
		"the data is restored after an empty cluster":       {[]indexedLineage{lost, empty, from(lost)}, Target{}, "restored"},
		"the empty cluster is rolled back":                  {[]indexedLineage{lost, empty, from(empty)}, Target{}, "lost ends at revision 5000"},
		"a lineage is named":                                {[]indexedLineage{lost, empty}, Target{Lineage: "lost"}, "lost"},
		"an unknown lineage":                                {[]indexedLineage{lost}, Target{Lineage: "x"}, "lineage x does not exist; the archive has lost"},
		"a time before the disaster":                        {[]indexedLineage{lost, empty}, Target{Time: day(2).Add(-time.Hour)}, "lost"},
		"a time after it":                                   {[]indexedLineage{lost, empty}, Target{Time: day(2).Add(time.Minute)}, "empty"},
		"a revision that only one had":                      {[]indexedLineage{lost, empty}, Target{Revision: 300}, "lost"},
		"a revision that both had":                          {[]indexedLineage{lost, empty}, Target{Revision: 30}, "several lineages"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, err := chooseLineage(tt.all, tt.to)
			got := l.ID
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
	began := func(id string, n int, first int64) indexedLineage {
		l := indexedLineage{ID: id, Created: day(n), Cluster: uint64(n),
			Fulls: []Full{{Revision: first, Compacted: first, Size: 1, Taken: day(n)}}}
		return l
	}
	all := []indexedLineage{began("original", 1, 5000), began("restored", 2, 5000+2*restoreBump)}
	left := Target{Revision: 5000, Cluster: 0xbeef}
	if err := left.refuseIfStale(all[0], all); !IsRefusal(err) || !strings.Contains(err.Error(), `replaces to "beef"`) {
		t.Errorf("a restore that was left in the manifest gives the error %v", err)
	}
	if err := left.refuseIfStale(all[1], all); err != nil {
		t.Errorf("a restore from the last lineage is refused: %v", err)
	}
	if left.Replaces = left.Cluster; left.refuseIfStale(all[0], all) != nil {
		t.Error("the restore is refused despite the consent")
	}
}

func TestChoose_AmbiguousBackupName(t *testing.T) {
	t.Parallel()
	all := folderOf(t, "bootstrap", "bootstrap", "bootstrap")
	all[0].Backups = []NamedBackup{{Name: "daily", Revision: 90, Time: day(1)}, {Name: "once", Revision: 100, Time: day(1)}}
	all[2].Backups = []NamedBackup{{Name: "daily", Revision: 2, Time: day(3)}, {Name: "daily", Revision: 7, Time: day(4)}}
	for cluster, how := range map[uint64]string{0: "restore with --backup=daily --lineage=", 7: "set spec.restore.to.lineage to "} {
		_, err := chooseLineage(all, Target{Name: "daily", Cluster: cluster})
		for _, want := range []string{
			"2026-01-01T00:00:00Z at revision 90 (lineage: the original data, archived since 2026-01-01T00:00:00Z), " + how + "1;",
			"2026-01-04T00:00:00Z at revision 7 (lineage: started EMPTY at 2026-01-03T00:00:00Z, without the earlier data), " + how + "3",
		} {
			if !IsRefusal(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v, want a refusal with %q", err, want)
			}
		}
	}
	for target, want := range map[Target]string{{Name: "once"}: "1", {Name: "daily", Lineage: "3"}: "3"} {
		if l, err := chooseLineage(all, target); err != nil || l.ID != want {
			t.Errorf("%+v chooses %q, %v", target, l.ID, err)
		}
	}
}
