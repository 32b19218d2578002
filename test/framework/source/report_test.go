package source

import (
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/test/recorder"
)

func TestCompare_CountsLosses(t *testing.T) {
	start := time.Now()
	written := recorder.NewRecord(start.Add(-time.Minute), []recorder.Request{
		{Key: "a", Revision: 1, End: start}, {Key: "b", Revision: 2, End: start.Add(time.Second)},
		{Key: "c", Revision: 3, End: start.Add(4 * time.Second)},
		{Key: "d", Err: errors.New("timed out"), End: start.Add(time.Minute)},
	})
	a, b, c := write{"a", 1}, write{"b", 2}, write{"c", 3}
	all, stored := []write{a, b, c}, map[string]int64{"a": 1, "b": 2, "c": 3}
	for name, test := range map[string]struct {
		seen                     observations
		stored                   map[string]int64
		lost, missed, unexpected int
		fails                    bool
	}{
		"nothing":                   {seen: observations{events: all}, stored: stored},
		"a failed put that applied": {seen: observations{events: append(all[:3:3], write{key: "d", revision: 4})}, stored: map[string]int64{"a": 1, "b": 2, "c": 3, "d": 4}},
		"a write":                   {seen: observations{events: all}, stored: map[string]int64{"a": 1, "c": 3}, lost: 1, unexpected: 1, fails: true},
		"an event":                  {seen: observations{events: []write{a, c}}, stored: stored, missed: 1, fails: true},
		"a repeated event":          {seen: observations{events: []write{a, b, b, c}}, stored: stored, unexpected: 1, fails: true},
		"the watch":                 {seen: observations{events: all, watchEnded: errors.New("compacted")}, stored: stored, fails: true},
		"the lease":                 {seen: observations{events: all, leaseEnd: errors.New("expired")}, stored: stored, fails: true},
	} {
		r := test.seen.compare(written, test.stored)
		if r.Lost != test.lost || r.Missed != test.missed || r.Unexpected != test.unexpected ||
			(r.Err() != nil) != test.fails || r.Pause() != 3*time.Second {
			t.Errorf("%s: %s (%v)", name, r, r.Err())
		}
	}
}
