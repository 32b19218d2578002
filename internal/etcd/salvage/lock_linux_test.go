package salvage_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

func TestLock_OutwaitsPermissionError(t *testing.T) {
	volume := filepath.Join(t.TempDir(), "volume")
	if err := os.Mkdir(volume, 0); err != nil {
		t.Fatal(err)
	}
	target := filepath.Join(volume, "data")
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	var denied, err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		// Root ignores file modes, so this thread gives that up. It ends with the goroutine.
		runtime.LockOSThread()
		_ = syscall.Setfsuid(65532) // the effect is checked below
		_, denied = os.Stat(target)
		_, err = salvage.Lock(ctx, target)
	}()
	<-done
	if !errors.Is(denied, fs.ErrPermission) {
		t.Fatalf("the volume is not denied: %v", denied)
	}
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the error is %v, want that it waits", err)
	}
}
