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

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// lockPoll is how often Lock checks whether the data is complete.
const lockPoll = 20 * time.Millisecond

// Lock waits until a job has finished the data directory, and then locks its database until the result is closed or the
// process exits. An etcd that starts on the directory meanwhile waits for the lock before it reads or serves anything
// (etcd server/storage/backend.go, OpenBackend).
func Lock(ctx context.Context, target string) (io.Closer, error) {
	var locked io.Closer
	err := wait.PollUntilContextCancel(ctx, lockPoll, true, func(context.Context) (bool, error) {
		file, err := tryLock(target)
		if err != nil && mayPass(err) {
			return false, nil
		}
		locked = file
		return true, err
	})
	if err != nil {
		return nil, fmt.Errorf("lock the database: %w", err)
	}
	return locked, nil
}

// mayPass reports whether the error is a reason to keep waiting. With SELinux, each container that starts relabels the
// volume for its own Pod, so the job takes it away from this process. Exiting would make the kubelet restart this
// container, which takes the volume away from the job.
func mayPass(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, fs.ErrPermission)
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
