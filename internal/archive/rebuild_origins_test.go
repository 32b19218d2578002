package archive

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// beginning is a way in which a lineage can begin after another.
type beginning struct {
	// origin is the stored record without the cluster and the time, or "" if there is none. In it, $ID, $CLUSTER and
	// $END describe the previous lineage.
	origin string
	// bump is how far above the previous lineage the revisions begin. With 0, they start over.
	bump       int64
	supersedes bool
}

const clockBump = 1e12

var beginnings = map[string]beginning{
	"bootstrap":                    {},
	"empty start by ifEmpty":       {origin: `{}`},
	"takeover":                     {origin: `{"replaces":99}`},
	"recovery":                     {`{"replaces":$CLUSTER,"recovered":true}`, clockBump, true},
	"recovery of another cluster":  {`{"replaces":99,"recovered":true}`, clockBump, false},
	"file":                         {`{}`, clockBump, false},
	"file in place":                {`{"replaces":$CLUSTER}`, clockBump, true},
	"file over another cluster":    {`{"replaces":99}`, clockBump, false},
	"newest state":                 {`{"lineage":"$ID","supersedes":{"$ID":$END}}`, clockBump, true},
	"older lineage":                {`{"lineage":"1","asked":"revision 5","supersedes":{"$ID":$END}}`, clockBump, true},
	"another folder":               {`{"lineage":"x","supersedes":{"x":$END}}`, clockBump, false},
	"another folder in place":      {`{"lineage":"x","replaces":$CLUSTER,"supersedes":{"x":5}}`, clockBump, true},
	"first of two archives":        {`{"lineage":"x","sourceCluster":$CLUSTER,"supersedes":{"x":$END}}`, clockBump, true},
	"archive that had less":        {`{"lineage":"x","sourceCluster":$CLUSTER,"supersedes":{"x":5}}`, clockBump, false},
	"archive of another cluster":   {`{"lineage":"x","sourceCluster":99,"supersedes":{"x":$END}}`, clockBump, false},
	"lagging copy of the folder":   {`{"lineage":"$ID","supersedes":{"$ID":5}}`, clockBump, false},
	"copy that lacks a lineage":    {`{"lineage":"1","asked":"revision 5","supersedes":{"1":100}}`, clockBump, false},
	"99d21290: newest state":       {`{"lineage":"$ID"}`, clockBump, true},
	"99d21290: older lineage":      {`{"lineage":"1","asked":"revision 5"}`, clockBump, true},
	"99d21290: another folder":     {`{"lineage":"x"}`, clockBump, false},
	"99d21290: point elsewhere":    {`{"lineage":"x","asked":"revision 5"}`, clockBump, false},
	"99d21290: old copy of folder": {`{"lineage":"1"}`, clockBump, false},
	"3c7c93cb: newest state":       {`{"lineage":"$ID"}`, salvage.RevisionBump, true},
	"3c7c93cb: another folder":     {`{"lineage":"x"}`, salvage.RevisionBump, false},
	"a415592: any restore":         {"", salvage.RevisionBump, true},
}

// folderOf returns lineages named 1, 2 and so on, each of which stopped before the next began.
func folderOf(t *testing.T, names ...string) (all []indexedLineage) {
	t.Helper()
	var previous indexedLineage
	for i, name := range names {
		b, known := beginnings[name]
		if !known {
			t.Fatalf("no beginning is named %q", name)
		}
		l := indexedLineage{ID: fmt.Sprint(i + 1), Cluster: uint64(i + 1), Created: day(i + 1)}
		f := Full{Revision: 100, Size: 1, Taken: l.Created}
		if b.bump > 0 {
			f.Revision = previous.lastRevision() + b.bump
		}
		if f.Compacted = f.Revision; b.origin != "" {
			f.Origin = salvage.Origin{Cluster: l.Cluster, At: l.Created}
			record := strings.NewReplacer("$ID", previous.ID, "$CLUSTER", fmt.Sprint(previous.Cluster),
				"$END", fmt.Sprint(previous.lastRevision())).Replace(b.origin)
			if err := json.Unmarshal([]byte(record), &f.Origin); err != nil {
				t.Fatal(err)
			}
		}
		l.Fulls = []Full{f}
		all, previous = append(all, l), l
	}
	return all
}

func isSuperseded(id string, all []indexedLineage) bool {
	return !slices.ContainsFunc(findCandidates(all), func(l indexedLineage) bool { return l.ID == id })
}

func TestCandidates_AllPairsOfOrigins(t *testing.T) {
	t.Parallel()
	for earlier := range beginnings {
		for later, b := range beginnings {
			for circumstance, tt := range map[string]struct {
				change func(earlier, later *indexedLineage)
				want   bool
			}{
				"has stopped":               {func(_, _ *indexedLineage) {}, b.supersedes},
				"is still written":          {func(e, _ *indexedLineage) { e.Head, e.HeadRevision = day(9), e.lastRevision() }, false},
				"never had a key":           {func(e, _ *indexedLineage) { e.Fulls[0].Revision, e.Fulls[0].Compacted = 1, 0 }, true},
				"is the last with a backup": {func(_, l *indexedLineage) { l.Fulls = nil }, false},
			} {
				all := folderOf(t, "bootstrap", earlier, later)
				tt.change(&all[1], &all[2])
				if got := isSuperseded("2", all); got != tt.want {
					t.Errorf("%q after %q, which %s: superseded is %t, want %t", later, earlier, circumstance, got, tt.want)
				}
			}
		}
	}
}

func TestCandidates_RevertedVolumesSupersedeNothing(t *testing.T) {
	t.Parallel()
	for name := range beginnings {
		all := folderOf(t, "bootstrap", name)
		reverted := all[1]
		reverted.ID, reverted.Created = "3", day(3)
		if isSuperseded("2", append(all, reverted)) {
			t.Errorf("%s: the lineage from before the revert is superseded", name)
		}
	}
}

func TestPointOrigin_SupersedesWhatTheRestoreChoseFrom(t *testing.T) {
	t.Parallel()
	for _, rival := range []string{"bootstrap", "file", "another folder"} {
		// Rolling the rival back leaves the original data on offer.
		for lineage, want := range map[string]string{"1": "3", "2": "1, 3"} {
			all, target := folderOf(t, "bootstrap", rival, "file"), Target{Lineage: lineage}
			p, err := findIn(t.Context(), all[:2], target)
			if err != nil {
				t.Fatal(err)
			}
			origin := p.Origin(target, day(3))
			if want := map[string]int64{"1": 100, "2": all[1].lastRevision()}; !maps.Equal(origin.Supersedes, want) {
				t.Errorf("%s: the origin supersedes %v, want %v", rival, origin.Supersedes, want)
			}
			origin.Cluster = 3
			all[2].Fulls[0].Origin = origin
			if got := idsOf(findCandidates(all)); got != want {
				t.Errorf("%s: after a restore of %s, the candidates are %s, want %s", rival, lineage, got, want)
			}
		}
	}
}

func TestRivals_SourceTurnsOutToHaveMore(t *testing.T) {
	t.Parallel()
	all := folderOf(t, "bootstrap", "lagging copy of the folder")
	all[1].Fulls[0].Origin.Revision = 5
	r, err := rivalsIn(t.Context(), all, "2", nil, day(9))
	if err != nil || len(r.Rivals) != 1 || !strings.HasSuffix(r.Rivals[0].Began, "after revision 5") {
		t.Errorf("got %+v (%v), want the source with the revision at which the cluster left it", r.Rivals, err)
	}
}

func TestCandidates_DescriptionsExpired(t *testing.T) {
	t.Parallel()
	storage, last := memoryStore{}, ""
	for _, l := range folderOf(t, "file", "recovery", "recovery") {
		f := l.Fulls[0]
		f.Sum, last = "a", l.Created.Format(lineageTime)+"-a"
		storage[last+"/"+f.Name()] = []byte("a copy")
		if err := writeJSON(t.Context(), store.Within(storage, last), f.descriptionName(), f); err != nil {
			t.Fatal(err)
		}
	}
	if all, err := readLineages(t.Context(), storage); err != nil || idsOf(findCandidates(all)) != last {
		t.Errorf("the candidates are %s (%v), want only %s", idsOf(findCandidates(all)), err, last)
	}
}

// One cluster backs up to two folders, and comes back from the first.
func TestCandidates_SecondArchiveAfterRestoreFromFirst(t *testing.T) {
	t.Parallel()
	folder := func(name string, ends ...int64) (all []indexedLineage) {
		for i, end := range ends {
			l := indexedLineage{ID: fmt.Sprint(name, i+1), Cluster: 1, Created: day(1 + i)}
			l.Fulls = []Full{{Revision: 50, Size: 1, Taken: l.Created}}
			l.Segments = []Segment{{First: 51, Last: end, From: l.Created, Until: l.Created}}
			all = append(all, l)
		}
		return all
	}
	for name, tt := range map[string]struct {
		first, second []int64
		to            Target
		gap           bool
		want          string
	}{
		"both have everything":                {first: []int64{100}, second: []int64{100}, want: "new"},
		"the second has an older snapshot":    {first: []int64{100}, second: []int64{80}, want: "new"},
		"an earlier state is restored":        {first: []int64{100}, second: []int64{100}, to: Target{Revision: 60}, want: "new"},
		"the first has a gap before its end":  {first: []int64{100}, second: []int64{100}, gap: true, to: Target{Revision: 60}, want: "b1, new"},
		"the second has one more write":       {first: []int64{100}, second: []int64{101}, want: "b1, new"},
		"only the first has seen a rollback":  {first: []int64{90, 100}, second: []int64{90}, to: Target{Lineage: "a2"}, want: "b1, new"},
		"only the second has seen a rollback": {first: []int64{100}, second: []int64{100, 70}, want: "b1, b2, new"},
	} {
		source := folder("a", tt.first...)
		if tt.gap {
			source[0].Segments = []Segment{{First: 51, Last: 60}, {First: 70, Last: 100}}
		}
		p, err := findIn(t.Context(), source, tt.to)
		if err != nil {
			t.Fatal(name, err)
		}
		restored := indexedLineage{ID: "new", Cluster: 2, Created: day(6),
			Fulls: []Full{{Revision: clockBump, Compacted: clockBump, Size: 1, Taken: day(6), Origin: p.Origin(tt.to, day(5))}}}
		restored.Fulls[0].Origin.Cluster = 2
		if got := idsOf(findCandidates(append(folder("b", tt.second...), restored))); got != tt.want {
			t.Errorf("%s: the candidates are %s, want %s", name, got, tt.want)
		}
	}
}
