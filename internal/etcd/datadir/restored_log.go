package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

// restoredLog is the log that etcdutl writes, which ends with a snapshot.
type restoredLog struct {
	wal      *wal.WAL
	metadata []byte
	snapshot *walpb.Snapshot
	state    *raftpb.HardState
}

var errNotRestored = errors.New("the write-ahead log is not that of a restored snapshot")

type opener func(*zap.Logger, string, *walpb.Snapshot) (*wal.WAL, error)

func openRestoredLog(dir string, open opener) (*restoredLog, error) {
	quiet, path := zap.NewNop(), filepath.Join(dir, walDir)
	snapshots, err := wal.ValidSnapshotEntries(quiet, path)
	if err != nil || len(snapshots) == 0 {
		return nil, errors.Join(errNotRestored, err)
	}
	l := &restoredLog{snapshot: snapshots[len(snapshots)-1]}
	if l.wal, err = open(quiet, path, l.snapshot); err != nil {
		return nil, fmt.Errorf("open the write-ahead log: %w", err)
	}
	var entries []*raftpb.Entry
	l.metadata, l.state, entries, err = l.wal.ReadAll()
	if err != nil || len(entries) > 0 || l.snapshot.GetIndex() == 0 {
		l.close()
		return nil, errors.Join(errNotRestored, err)
	}
	return l, nil
}

func (l *restoredLog) close() { _ = l.wal.Close() } // what matters was synced before

// ReadIdentity returns the IDs and the voters of a restored data directory on which no etcd has run.
func ReadIdentity(dir string) (podresult.DataReport, error) {
	l, err := openRestoredLog(dir, wal.OpenForRead)
	if err != nil {
		return podresult.DataReport{}, err
	}
	defer l.close()
	var of etcdserverpb.Metadata
	if err := proto.Unmarshal(l.metadata, &of); err != nil {
		return podresult.DataReport{}, fmt.Errorf("read the metadata of the write-ahead log: %w", err)
	}
	applied, err := AppliedIndex(Database(dir))
	if err == nil && applied > l.snapshot.GetIndex() {
		err = errNotRestored
	}
	return podresult.DataReport{
		ClusterID: of.GetClusterID(), MemberID: of.GetNodeID(), Voters: l.snapshot.GetConfState().GetVoters(),
	}, err
}

// commit appends a request as a committed entry.
func (l *restoredLog) commit(request []byte) error {
	index := l.state.GetCommit() + 1
	l.state = &raftpb.HardState{Term: l.state.Term, Vote: l.state.Vote, Commit: &index}
	entry := &raftpb.Entry{Type: raftpb.EntryNormal.Enum(), Term: l.state.Term, Index: &index, Data: request}
	if err := l.wal.Save(l.state, []*raftpb.Entry{entry}); err != nil {
		return fmt.Errorf("write the log for the replay: %w", err)
	}
	return nil
}

// CommitPending appends the pending requests, and then one more, to the log of a temporary directory that etcdutl has
// restored from the source's database. It returns the index of the last entry.
func (s *Source) CommitPending(dir string, last []byte) (uint64, error) {
	l, err := openRestoredLog(dir, wal.Open)
	if err != nil {
		return 0, err
	}
	defer l.close()
	l.wal.SetUnsafeNoFsync()
	for _, place := range s.pending {
		_, request, err := s.log.entry(place)
		if err == nil {
			request, err = keepReads(request)
		}
		if err == nil {
			err = l.commit(request)
		}
		if err != nil {
			return 0, err
		}
	}
	// etcd skips the entries up to the database's index, which must not be the old cluster's.
	err = errors.Join(l.commit(last), l.wal.Sync(), setAppliedIndex(dir, l.snapshot.GetIndex()))
	return l.state.GetCommit(), err
}

// RaiseIndex makes the raft log of a data directory continue after the given index. Use it only on a directory that
// etcdutl has just restored. The result looks like a member that has received a snapshot from its leader: the snapshot
// file, the write-ahead log and the database all record the index (server/etcdserver/raft.go). The caller syncs the
// files.
func RaiseIndex(dir string, index uint64) error {
	l, err := openRestoredLog(dir, wal.Open)
	if err != nil {
		return err
	}
	defer l.close()
	if l.snapshot.GetIndex() >= index {
		return fmt.Errorf("raise the raft index to %d: %w", index, errNotRestored)
	}
	// etcd 3.5 and 3.6 start from the snapshot file that matches the log.
	files := snap.New(zap.NewNop(), filepath.Join(dir, snapDir))
	file, err := files.Load()
	if err != nil {
		return fmt.Errorf("read the raft snapshot: %w", err)
	}
	file.Metadata.Index, l.snapshot.Index, l.state.Commit = &index, &index, &index
	if err := errors.Join(
		files.SaveSnap(file), l.wal.SaveSnapshot(l.snapshot), l.wal.Save(l.state, nil), l.wal.Sync(),
	); err != nil {
		return fmt.Errorf("raise the raft index: %w", err)
	}
	return setAppliedIndex(dir, index)
}

func setAppliedIndex(dir string, index uint64) error {
	return Change(Database(dir), func(tx *bolt.Tx) error {
		return tx.Bucket([]byte(MetaBucket)).Put([]byte(consistentIndexKey), binary.BigEndian.AppendUint64(nil, index))
	})
}
