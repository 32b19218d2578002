package datadir

import (
	"math"
	"path/filepath"
)

// Owner returns the ID of the member that wrote a data directory's log; 0 if there is no log.
func Owner(dir string) (uint64, error) {
	var log raftLog
	defer log.close()
	if err := log.read(dir, math.MaxUint64); err != nil { // every file repeats the ID
		return 0, err
	}
	if len(log.files) > 0 && log.memberID == 0 {
		return 0, damaged("its write-ahead log names no member")
	}
	return log.memberID, nil
}

// HasData reports whether a data directory has a snapshot, or a database that has applied anything. An etcd that fails
// to join leaves an empty database behind.
func HasData(dir string) (bool, error) {
	snapshots, err := listFiles(filepath.Join(dir, snapDir), ".snap")
	if err != nil || len(snapshots) > 0 || isAbsent(Database(dir)) {
		return len(snapshots) > 0, err
	}
	applied, err := AppliedIndex(Database(dir))
	return applied > 0, err
}
