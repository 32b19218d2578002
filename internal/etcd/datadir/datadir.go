// Package datadir reads the write-ahead log and the database in an etcd data directory, without running etcd, and
// saves snapshots. It never modifies a member's own data, only copies.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/state"
)

// Paths below the data directory (etcd server/storage/datadir).
const (
	walDir   = "member/wal"
	snapDir  = "member/snap"
	database = snapDir + "/db"
)

// Database returns the path of the database in a data directory.
func Database(dir string) string { return filepath.Join(dir, database) }

// Inspect reports which member the data belongs to, where its log ends, and who the voters are. It opens all files
// read-only, so it can run next to an etcd that has no quorum and therefore appends nothing. An error means that the
// directory could not be read at all. Damaged content is described in the report.
func Inspect(dir string) (state.DataReport, error) { return inspect(dir, visit) }

// InspectLog is like Inspect, for callers that read the whole database with Digest anyway.
func InspectLog(dir string) (state.DataReport, error) {
	return inspect(dir, func(*bolt.Tx) error { return nil })
}

func inspect(dir string, visit func(*bolt.Tx) error) (state.DataReport, error) {
	content, damage := readDatabase(Database(dir), visit) // before the log, which etcd may still be writing
	report, err := readLog(filepath.Join(dir, walDir))
	switch {
	case errors.Is(err, fs.ErrPermission):
		return report, err
	case err != nil:
		return state.DataReport{Problem: err.Error()}, nil //nolint:nilerr // what cannot be read is an answer too
	case report.Empty:
		return report, nil
	case damage != nil:
		return state.DataReport{Problem: damage.Error()}, nil //nolint:nilerr // as above
	case content.applied > report.LastIndex:
		// etcd reads a log that was cut short without an error (server/storage/wal/wal.go, ReadAll).
		return state.DataReport{Problem: fmt.Sprintf("its write-ahead log ends with entry %d, but its database has "+
			"applied entries up to %d", report.LastIndex, content.applied)}, nil
	}
	maps.Copy(report.Names, content.names)
	return report, nil
}

func readLog(dir string) (state.DataReport, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil {
		return state.DataReport{}, fmt.Errorf("list the write-ahead log: %w", err)
	}
	if len(files) == 0 {
		if _, err := os.ReadDir(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return state.DataReport{}, fmt.Errorf("read the write-ahead log: %w", err)
		}
		return state.DataReport{Empty: true}, nil
	}
	l, err := openLog(dir, wal.OpenForRead)
	if err != nil {
		return state.DataReport{}, err
	}
	defer l.close()
	return l.report()
}

// log is a write-ahead log that was read to its end.
type log struct {
	wal      *wal.WAL
	snapshot *walpb.Snapshot
	metadata []byte
	state    *raftpb.HardState
	entries  []*raftpb.Entry
}

type opener func(*zap.Logger, string, *walpb.Snapshot) (*wal.WAL, error)

// openLog reads the log from its last snapshot that is committed.
func openLog(dir string, open opener) (*log, error) {
	quiet := zap.NewNop()
	snapshots, err := wal.ValidSnapshotEntries(quiet, dir)
	if err != nil {
		return nil, fmt.Errorf("read the snapshots in the write-ahead log: %w", err)
	}
	l := &log{snapshot: &walpb.Snapshot{}}
	if len(snapshots) > 0 {
		l.snapshot = snapshots[len(snapshots)-1]
	}
	if l.wal, err = open(quiet, dir, l.snapshot); err != nil {
		return nil, fmt.Errorf("open the write-ahead log: %w", err)
	}
	if l.metadata, l.state, l.entries, err = l.wal.ReadAll(); err != nil {
		l.close()
		return nil, fmt.Errorf("read the write-ahead log: %w", err)
	}
	return l, nil
}

func (l *log) close() { _ = l.wal.Close() } // it was opened for reading, or written and synced before

// last is the term and the index of the last entry, by which raft compares logs.
func (l *log) last() (term, index uint64) {
	if n := len(l.entries); n > 0 {
		return l.entries[n-1].GetTerm(), l.entries[n-1].GetIndex()
	}
	return l.snapshot.GetTerm(), l.snapshot.GetIndex()
}

func (l *log) report() (state.DataReport, error) {
	var of etcdserverpb.Metadata
	if err := proto.Unmarshal(l.metadata, &of); err != nil {
		return state.DataReport{}, fmt.Errorf("read the metadata of the write-ahead log: %w", err)
	}
	r := state.DataReport{
		ClusterID: of.GetClusterID(), MemberID: of.GetNodeID(), Term: l.state.GetTerm(), Commit: l.state.GetCommit(),
		Names: map[uint64]string{},
	}
	r.LastTerm, r.LastIndex = l.last()
	if l.snapshot.GetIndex() > 0 && l.snapshot.GetConfState() == nil {
		return r, errors.New("its last snapshot does not list the voters: an etcd older than 3.5 wrote it")
	}
	voters, err := l.voters(r.Names)
	r.Voters = voters
	// The kubelet keeps 4096 bytes of a termination message: too few for the names of all members that ever joined.
	maps.DeleteFunc(r.Names, func(id uint64, _ string) bool { return !slices.Contains(voters, id) })
	return r, err
}

// voters are the snapshot's voters, updated by every later entry, whether or not it is known to be committed. A
// surviving member decides alone, and treats its whole log as committed. The changes name their members.
func (l *log) voters(names map[uint64]string) ([]uint64, error) {
	votes := map[uint64]bool{}
	for _, id := range l.snapshot.GetConfState().GetVoters() {
		votes[id] = true
	}
	for _, e := range l.entries {
		if e.GetType() != raftpb.EntryConfChange {
			continue
		}
		var change raftpb.ConfChange
		if err := proto.Unmarshal(e.Data, &change); err != nil {
			return nil, fmt.Errorf("read the membership change in entry %d: %w", e.GetIndex(), err)
		}
		if len(change.Context) > 0 {
			if err := nameMember(change.Context, names); err != nil {
				return nil, err
			}
		}
		switch change.GetType() {
		case raftpb.ConfChangeAddNode:
			votes[change.GetNodeId()] = true
		case raftpb.ConfChangeRemoveNode, raftpb.ConfChangeAddLearnerNode:
			delete(votes, change.GetNodeId())
		case raftpb.ConfChangeUpdateNode:
		}
	}
	return slices.Sorted(maps.Keys(votes)), nil
}
