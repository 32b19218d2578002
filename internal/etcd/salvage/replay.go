package salvage

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// replayAlarmID is the member ID of the alarm with which a replay ends. It makes etcd refuse all further writes.
// Otherwise leases could expire before etcd has stopped, and two replays would have different results.
const replayAlarmID = 0x5a17a9e0_00000001

// replay has etcd apply the pending requests to the copy. It runs as a new cluster whose log has only those, so it
// needs none of the old member's other files, and contacts none of its peers.
//
// Invariant: the log is left behind only if the database is seen to have all of it.
func (j Job) replay(ctx context.Context, source *datadir.Source) error {
	temporary := Job{
		Work: source.Copy + ".replay", Etcdutl: j.Etcdutl,
		NewName: "replay", NewPeerURL: "http://127.0.0.1:2380", NewToken: "replay",
	}
	s := localetcd.Server{
		Program: j.Etcd, Dir: filepath.Join(temporary.Work, "etcd"), FirstPort: j.FirstPort,
		Flags: []string{
			"--name=replay", "--unsafe-no-fsync", "--heartbeat-interval=10", "--election-timeout=50", "--log-level=error",
		},
	}
	last, err := temporary.restoreWithPending(ctx, source, s.Dir)
	if err != nil {
		return err
	}
	if err := s.Serve(ctx, func(context.Context) error { return nil }); err != nil {
		return err
	}
	if err := datadir.Move(datadir.Database(s.Dir), source.Copy); err != nil {
		return err
	}
	applied, err := datadir.AppliedIndex(source.Copy)
	if err != nil {
		return err
	}
	if applied < last {
		return fmt.Errorf("etcd stopped after it had saved %d of the log's %d entries", applied, last)
	}
	return removeAll(temporary.Work)
}

// restoreWithPending moves the copy into a new data directory, and returns the index at which its log ends.
func (j Job) restoreWithPending(ctx context.Context, source *datadir.Source, dir string) (uint64, error) {
	if err := os.MkdirAll(j.copied(), 0o700); err != nil {
		return 0, fmt.Errorf("create a directory for the replay: %w", err)
	}
	if err := j.restore(ctx, Data{Database: source.Copy}, dir); err != nil {
		return 0, err
	}
	alarm, err := proto.Marshal(&pb.InternalRaftRequest{
		Header: &pb.RequestHeader{},
		Alarm:  &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: replayAlarmID, Alarm: pb.AlarmType_CORRUPT},
	})
	if err != nil {
		return 0, fmt.Errorf("encode the alarm: %w", err)
	}
	return source.CommitPending(dir, alarm)
}

// dropReplayAlarm removes that alarm from a database, where it is a key (etcd server/storage/schema/alarm.go).
func dropReplayAlarm(tx *bolt.Tx) error {
	key, err := proto.Marshal(&pb.AlarmMember{MemberID: replayAlarmID, Alarm: pb.AlarmType_CORRUPT})
	if alarms := tx.Bucket([]byte(datadir.AlarmBucket)); err == nil && alarms != nil {
		return alarms.Delete(key)
	}
	return err
}
