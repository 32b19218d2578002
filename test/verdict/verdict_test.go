package verdict

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

func TestAnErrorIsATimeoutOnlyIfAllOfItIs(t *testing.T) {
	timeout := Timeout(context.DeadlineExceeded)
	for err, want := range map[error]bool{
		timeout:                                        true,
		fmt.Errorf("wait: %w", timeout):                true,
		errors.Join(timeout, timeout):                  true,
		errors.Join(timeout, errors.New("wrong data")): false,
		context.DeadlineExceeded:                       false,
	} {
		if onlyTimeouts(err) != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}
