package salvage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// lockPoll is how often Lock checks whether the data is complete.
const lockPoll = 20 * time.Millisecond

// Lock waits until a job has finished the data directory, and then locks its database until the result is closed or the
// process exits. An etcd that starts on the directory meanwhile waits for the lock before it reads or serves anything
// (etcd server/storage/backend.go, OpenBackend).
func Lock(ctx context.Context, target string) (io.Closer, error) {
	for {
		file, err := tryLock(target)
		if err == nil {
			return file, nil
		}
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, fmt.Errorf("lock the database: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the database: %w", ctx.Err())
		case <-time.After(lockPoll):
		}
	}
}

// tryLock takes a shared lock, which needs no write access, and keeps out the exclusive lock of etcd.
func tryLock(target string) (*os.File, error) {
	if _, err := os.Stat(Job{Target: target}.mark()); err != nil {
		return nil, fmt.Errorf("find the completion marker: %w", err)
	}
	file, err := os.Open(datadir.Database(target))
	if err != nil {
		return nil, fmt.Errorf("open it: %w", err)
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}
