package datadir

import (
	"os"
	"syscall"
)

// ReadAhead makes bbolt prefetch the file sequentially, as etcd does. Reading page by page is several times slower.
const ReadAhead = syscall.MAP_POPULATE

// rangeWrite begins to write what has changed, and does not wait for it (linux/fs.h, SYNC_FILE_RANGE_WRITE).
const rangeWrite = 2

func beginFlush(file *os.File) {
	_ = syscall.SyncFileRange(int(file.Fd()), 0, 0, rangeWrite) // without it there is more to sync
}

// reserve gives an empty file its size, and the disk space for it.
func reserve(file *os.File, size int) error {
	return syscall.Fallocate(int(file.Fd()), 0, 0, int64(size))
}
