package archive

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/store"
)

// TestContents_OfferedTimesCanBeRestored uses lineages whose archiver was late or down for some revisions.
func TestContents_OfferedTimesCanBeRestored(t *testing.T) {
	t.Parallel()
	work, offered, untimed := workplace(t), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		storage := memoryStore{}
		drawPast(t, work, 2, day(1)).archive(t, store.Within(storage, NewLineage(1, "", 0, time.Now()).ID))
		listed, err := Contents(t.Context(), storage)
		if err != nil || !listed.Lineages[0].Unchecked.IsZero() {
			t.Fatalf("the listing is %+v, %v", listed, err)
		}
		untimed += len(listed.Lineages[0].Untimed)
		for _, s := range listed.Lineages[0].Stretches {
			middle := s.From.Time.Add(s.To.Time.Sub(s.From.Time) / 2).Truncate(time.Second)
			for _, at := range []time.Time{s.From.Time, middle, s.To.Time} {
				if _, err := Find(t.Context(), storage, Target{Time: at}); err != nil {
					t.Fatalf("%s is offered in %+v, but: %v", at, s, err)
				}
				offered++
			}
		}
	})
	t.Logf("%d times were offered, and %d ranges only by revision", offered, untimed)
}
