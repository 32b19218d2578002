package undo

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/archive/query"
)

func TestRequest_Validate(t *testing.T) {
	t.Parallel()
	into := func(prefix, into string, exact bool) Request {
		return Request{Keys: query.Range{Prefix: []byte(prefix), Exact: exact}, To: Target{Revision: 1}, Into: append([]byte{}, into...)}
	}
	for name, c := range map[string]struct {
		request Request
		valid   bool
	}{
		"all keys":                    {Request{To: Target{Revision: 1}}, true},
		"no target":                   {Request{}, false},
		"two targets":                 {Request{To: Target{Revision: 1, Time: time.Unix(1, 0)}}, false},
		"a negative revision":         {Request{To: Target{Revision: -1}}, false},
		"the empty key":               {Request{Keys: query.Range{Exact: true}, To: Target{Revision: 1}}, false},
		"a copy next to the original": {into("/a/", "/a-old/", false), true},
		"a copy inside the original":  {into("/a", "/a-old", false), false},
		"a copy around the original":  {into("/a/b/", "/a/", false), false},
		"a copy onto the original":    {into("/a/", "/a/", false), false},
		"a copy without a prefix":     {into("/a/", "", false), false},
		"a copy of all keys":          {into("", "/old/", false), false},
		"a copy of one key":           {into("/a", "/a-old", true), true},
		"one key onto itself":         {into("/a", "/a", true), false},
	} {
		if err := c.request.Validate(); (err == nil) != c.valid {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestDivide_PrefersTheArchiveAndHidesNoGap(t *testing.T) {
	t.Parallel()
	span := func(first, last int64) query.Span { return query.Span{First: first, Last: last} }
	for name, c := range map[string]struct {
		logged         []query.Span
		inEtcd, recent int64
		want           []part
	}{
		"no archive":               {nil, 2, 0, []part{{span(10, 50), fromEtcd}}},
		"compacted":                {nil, 21, 0, []part{{span(10, 20), gone}, {span(21, 50), fromEtcd}}},
		"only recent revisions":    {nil, 21, 31, []part{{span(10, 20), gone}, {span(21, 30), skipped}, {span(31, 50), fromEtcd}}},
		"an archive that lags":     {[]query.Span{span(2, 45)}, 2, 0, []part{{span(10, 45), fromArchive}, {span(46, 50), fromEtcd}}},
		"an archive that is ahead": {[]query.Span{span(2, 5), span(8, 60)}, 55, 0, []part{{span(10, 50), fromArchive}}},
		"a hole that etcd has in part": {[]query.Span{span(2, 19), span(40, 50)}, 30, 0, []part{
			{span(10, 19), fromArchive}, {span(20, 29), gone}, {span(30, 39), fromEtcd}, {span(40, 50), fromArchive},
		}},
	} {
		if diff := cmp.Diff(c.want, divide(span(10, 50), c.logged, c.inEtcd, c.recent), cmp.AllowUnexported(part{})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
