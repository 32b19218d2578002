package observe

import (
	"context"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"
)

// The process is stopped during the call, as by a CPU limit.
func TestTimeCall_LeavesOutTheOperatorsDelay(t *testing.T) {
	began := time.Now()
	took, err := timeCall(t.Context(), 0, func(ctx context.Context) error {
		script := "kill -STOP $0; sleep 1; kill -CONT $0"
		return exec.CommandContext(ctx, "sh", "-c", script, strconv.Itoa(os.Getpid())).Run()
	})
	if left := time.Since(began) - took; err != nil || left < 900*time.Millisecond {
		t.Errorf("it left out %s of a stop of 1 s, with the error %v", left, err)
	}
}
