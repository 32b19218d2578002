package source

import (
	"errors"
	"testing"
	"time"
)

func TestCompare_CountsLosses(t *testing.T) {
	start := time.Now()
	a, b, c := write{"a", 1, start}, write{"b", 2, start.Add(time.Second)}, write{"c", 3, start.Add(4 * time.Second)}
	all, stored := []write{a, b, c}, map[string]int64{"a": 1, "b": 2, "c": 3}
	for name, test := range map[string]struct {
		seen                     observations
		stored                   map[string]int64
		lost, missed, unexpected int
		fails                    bool
	}{
		"nothing":                   {seen: observations{writes: all, events: all}, stored: stored},
		"a failed put that applied": {seen: observations{writes: all, events: append(all[:3:3], write{key: "d", revision: 4})}, stored: map[string]int64{"a": 1, "b": 2, "c": 3, "d": 4}},
		"a write":                   {seen: observations{writes: all, events: all}, stored: map[string]int64{"a": 1, "c": 3}, lost: 1, unexpected: 1, fails: true},
		"an event":                  {seen: observations{writes: all, events: []write{a, c}}, stored: stored, missed: 1, fails: true},
		"a repeated event":          {seen: observations{writes: all, events: []write{a, b, b, c}}, stored: stored, unexpected: 1, fails: true},
		"the watch":                 {seen: observations{writes: all, events: all, watchEnded: errors.New("compacted")}, stored: stored, fails: true},
		"the lease":                 {seen: observations{writes: all, events: all, leaseEnd: errors.New("expired")}, stored: stored, fails: true},
	} {
		r := test.seen.compare(test.stored)
		if r.Lost != test.lost || r.Missed != test.missed || r.Unexpected != test.unexpected ||
			(r.Err() != nil) != test.fails || r.Pause() != 3*time.Second {
			t.Errorf("%s: %s (%v)", name, r, r.Err())
		}
	}
}
