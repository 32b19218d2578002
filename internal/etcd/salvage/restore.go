package salvage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// restore writes the data directory of the new cluster, with a new cluster ID, a new member ID and no other members.
// etcdutl would copy the database and scan it repeatedly, so it is given only the parts that it changes.
func (j Job) restore(ctx context.Context, data Data, to string) error {
	frame, restored := filepath.Join(j.copied(), "frame.db"), datadir.Database(to)
	if err := writeFrame(data.Database, frame); err != nil {
		return err
	}
	if err := j.recordOrigin(frame, data.Origin); err != nil {
		return err
	}
	drop := dropReplayAlarm
	if data.Source != nil {
		drop = dropAlarms
	}
	prepare := func(tx *bolt.Tx) error { return errors.Join(drop(tx), j.skipMinors(tx)) }
	if err := datadir.Change(frame, prepare); err != nil {
		return err
	}
	if err := j.restoreFrame(ctx, frame, data, to); err != nil {
		return err
	}
	if err := takeFrame(restored, data.Database); err != nil {
		return err
	}
	if err := datadir.Move(data.Database, restored); err != nil {
		return err
	}
	if err := os.Remove(frame); err != nil {
		return fmt.Errorf("remove temporary files: %w", err)
	}
	return nil
}

// skipMinors raises the cluster version of old data to the minor before the new cluster's. etcd only ever raises it by
// one, so the cluster would keep the old one, and no member could join (etcdserver/version/monitor.go).
func (j Job) skipMinors(tx *bolt.Tx) error {
	bucket, key := tx.Bucket([]byte(datadir.ClusterBucket)), []byte(datadir.ClusterVersionKey)
	previous := releases.PreviousMinor(j.Version) // a manual restore has no version
	if bucket == nil || !releases.Older(string(bucket.Get(key)), previous) {
		return nil
	}
	return bucket.Put(key, []byte(previous+".0"))
}

// restoreFrame runs etcdutl. Unless the job is manual, it also sets the authentication and the first raft index.
func (j Job) restoreFrame(ctx context.Context, frame string, data Data, to string) error {
	args := []string{
		"snapshot", "restore", frame,
		"--skip-hash-check", // the file has no hash
		"--data-dir=" + to,
		"--name=" + j.NewName,
		"--initial-cluster=" + j.NewName + "=" + j.NewPeerURL,
		"--initial-advertise-peer-urls=" + j.NewPeerURL,
		"--initial-cluster-token=" + j.NewToken,
	}
	if data.Bump > 0 {
		var has datadir.Revisions
		err := datadir.View(frame, func(tx *bolt.Tx) (err error) { has, err = datadir.ReadRevisions(tx); return err })
		if err != nil {
			return err
		}
		bump := revisionBump(has.Current, data.Bump, time.Now())
		args = append(args, "--bump-revision="+strconv.FormatInt(bump, 10), "--mark-compacted")
	}
	if j.byHand() {
		return localetcd.Run(ctx, j.Etcdutl, args...)
	}
	if err := datadir.Change(frame, j.Authentication.write); err != nil {
		return err
	}
	applied, err := datadir.AppliedIndex(frame)
	if err != nil {
		return err
	}
	if err := localetcd.Run(ctx, j.Etcdutl, args...); err != nil {
		return err
	}
	return datadir.RaiseIndex(to, firstIndex(max(applied, data.inspected.LastIndex), time.Now()))
}

// checkResult checks that the restore changed no key, and gave the data its new identity. It says nothing about whether
// the source was intact.
func (j Job) checkResult(dir string, found podresult.DataDigest) error {
	var restored podresult.DataDigest
	var r podresult.DataReport
	if err := together(
		func() (err error) {
			restored, err = datadir.Digest(datadir.Database(dir))
			return err
		},
		func() (err error) {
			r, err = datadir.ReadIdentity(dir)
			return err
		},
	); err != nil {
		return err
	}
	if restored.Keys != found.Keys || restored.Hash != found.Hash {
		return fmt.Errorf("the restored data differs from the source: %d keys (%s), expected %d (%s)",
			restored.Keys, restored.Hash, found.Keys, found.Hash)
	}
	if j.byHand() {
		return nil
	}
	if r.MemberID != j.NewMemberID || r.ClusterID == j.ClusterID || len(r.Voters) != 1 || r.Voters[0] != j.NewMemberID {
		return fmt.Errorf("the restored data has member %x of %x in cluster %x, expected only %x in a new cluster",
			r.MemberID, r.Voters, r.ClusterID, j.NewMemberID)
	}
	return nil
}
