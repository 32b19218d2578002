package archive

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// The time bounds of a revision contain its real write time, however late it is delivered.
func TestWitness_BoundsWriteTimes(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		second := func(n int) time.Time { return day(1).Add(time.Duration(n) * time.Second) }
		written := []int{0} // when each revision was written; revision 0 was there before
		w := &witness{}
		w.begin(1, 0, second(0))
		brought, now := 0, 0
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			now++
			switch rapid.SampledFrom([]string{"write", "ask", "bring", "wait"}).Draw(t, "step") {
			case "write":
				written = append(written, now)
			case "ask": // a response shows the revision at some moment during the request
				long := rapid.IntRange(0, 3).Draw(t, "long")
				w.heard(reading{cluster: 1, revision: int64(len(written) - 1), began: second(now), ended: second(now + long)})
				w.heard(reading{cluster: 2, revision: 1 << 40, began: second(now + 9), ended: second(now + 9)})
			case "bring":
				if brought++; brought >= len(written) {
					brought--
					continue
				}
				after, by := w.written(int64(brought), second(now))
				if at := second(written[brought]); at.Before(after) || at.After(by) {
					t.Fatalf("revision %d was written at %v, but is reported between %v and %v", brought, at, after, by)
				}
			}
			if next := brought + 1; next < len(written) && w.complete().After(second(written[next])) {
				t.Fatalf("revision %d is missing, but the log counts as complete past its write time", next)
			}
		}
	})
}
