package writetime

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// The time bounds of a revision contain its real write time, however late it is delivered.
func TestWitness_BoundsWriteTimes(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		second := func(n int) time.Time {
			return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(n) * time.Second)
		}
		Written := []int{0} // when each revision was written; revision 0 was there before
		w := &Witness{}
		w.Begin(1, 0, second(0))
		brought, now := 0, 0
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			now++
			switch rapid.SampledFrom([]string{"write", "ask", "bring", "wait"}).Draw(t, "step") {
			case "write":
				Written = append(Written, now)
			case "ask": // a response shows the revision at some moment during the request
				long := rapid.IntRange(0, 3).Draw(t, "long")
				w.Observe(Reading{Cluster: 1, Revision: int64(len(Written) - 1), Began: second(now), Ended: second(now + long)})
				w.Observe(Reading{Cluster: 2, Revision: 1 << 40, Began: second(now + 9), Ended: second(now + 9)})
			case "bring":
				if brought++; brought >= len(Written) {
					brought--
					continue
				}
				after, by := w.BoundWriteTime(int64(brought), second(now))
				if at := second(Written[brought]); at.Before(after) || at.After(by) {
					t.Fatalf("revision %d was written at %v, but is reported between %v and %v", brought, at, after, by)
				}
			}
			if next := brought + 1; next < len(Written) && w.CompleteUntil().After(second(Written[next])) {
				t.Fatalf("revision %d is missing, but the log counts as complete past its write time", next)
			}
		}
	})
}
