package archiver

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/writetime"
)

func TestDated_ClockSetForward(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, offset := &Archiver{witness: &writetime.Witness{}}, time.Duration(0)
		ctx := clock.With(t.Context(), func() time.Time { return time.Now().Add(offset) })
		for i, jump := range []time.Duration{0, 0, 5 * time.Minute, 0} {
			time.Sleep(time.Hour)
			offset += jump
			a.witness.Observe(writetime.Reading{Revision: a.last.Number, Began: clock.Now(ctx)})
			a.last = a.addWriteTimes(ctx, archive.Revision{Number: a.last.Number + 1})
			if unsure := a.last.Time.Sub(a.last.After); (unsure > 0) != (jump > 0) {
				t.Errorf("after a jump of %s, the time of write %d is uncertain by %s", jump, i, unsure)
			}
		}
	})
}
