package salvage

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWithProgress_EndsWorkThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk, began := make(chan int), time.Now()
		defer close(disk)
		_, err := WithProgress(t.Context(), func(context.Context) (int, error) { return <-disk, nil })
		if took := time.Since(began); !Refused(err) || took != patience+stopTime {
			t.Errorf("it ended after %s with %v, want a refusal", took, err)
		}
	})
}

func TestAwaitStall_FollowsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		err := awaitStall(t.Context(), func() (step, bytes int64) {
			minutes := min(60, int64(time.Since(began).Minutes()))
			return minutes, minutes * slowestDisk
		})
		if took := time.Since(began); !Refused(err) || took != time.Hour+patience+time.Minute {
			t.Errorf("work that made progress for an hour ended after %s with %v", took, err)
		}
	})
}

func TestAttempts_ThirdFailureIsFinal(t *testing.T) {
	failing, killed := t.TempDir(), t.TempDir()
	for i := 1; i <= 4; i++ {
		a, err := beginAttempt(failing)
		if ended := a.end(errors.New("disk full")); err != nil || Refused(ended) != (i >= 3) {
			t.Errorf("failure %d is final: %t, %v", i, Refused(ended), err)
		}
		if _, err := beginAttempt(killed); Refused(err) != (i == 4) {
			t.Errorf("after %d kills, the error is %v", i-1, err)
		}
	}
}
