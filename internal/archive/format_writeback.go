package archive

import (
	"os"
	"syscall"
)

// writtenOut is a file that is flushed to disk as it grows, so that the final sync waits only for the remainder.
type writtenOut struct {
	*os.File
	pending int
}

// rangeWrite begins to write what has changed, and does not wait for it (linux/fs.h, SYNC_FILE_RANGE_WRITE).
const rangeWrite = 2

func (w *writtenOut) Write(b []byte) (int, error) {
	n, err := w.File.Write(b)
	if w.pending += n; w.pending >= batchBytes {
		w.pending = 0
		_ = syscall.SyncFileRange(int(w.Fd()), 0, 0, rangeWrite) // without it there is more to sync
	}
	return n, err //nolint:wrapcheck // it stands for the file
}
