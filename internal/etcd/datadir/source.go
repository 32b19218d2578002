package datadir

import (
	"fmt"
	"path/filepath"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

// Source is a member's data directory: a copy of its database, and the part of its log that continues the database.
type Source struct {
	// Dir is the data directory, which is only read. Copy is the path for the copy of its database.
	Dir, Copy string
	// Kept means that the copy will be synced, so that it is flushed to disk as it grows.
	Kept bool
	// TailOnly skips the files of the log that the database has applied, which only Check needs.
	TailOnly bool

	// Report describes the log and the members, as far as Open got. It has no fingerprint.
	Report podresult.DataReport
	// Revision is that of the database, without the pending requests.
	Revision int64
	// Uncommitted is how many of the pending requests the member did not know to be committed.
	Uncommitted int64

	log     raftLog
	content databaseContent
	// before are the entries up to the last that the database has applied, and pending the requests after it.
	before, pending []entryPlace
	connected       bool
}

// Open copies the database and reads the log. It takes no lock, so it can run next to an etcd that has no quorum. The
// caller closes the source, even after an error.
func (s *Source) Open() error {
	var failed error
	missing := isAbsent(Database(s.Dir))
	if !missing {
		failed = s.takeDatabase(Database(s.Dir)) // before the log, which etcd may still be writing
	}
	if err := s.readLog(); err != nil {
		return err
	}
	received, err := s.receivedDatabase()
	switch {
	case err != nil:
		return err
	case received != "":
		failed = s.takeDatabase(received)
	case missing && len(s.log.files) > 0:
		failed = damaged("the file %s is missing", database)
	}
	if failed != nil {
		return failed
	}
	if len(s.log.files) == 0 && s.Revision <= 1 && s.content.Authentication <= 1 {
		s.Report = podresult.DataReport{Empty: true}
		return nil
	}
	return s.connect()
}

// Close closes the files of the log.
func (s *Source) Close() { s.log.close() }

// HasPending reports whether the log has requests that the database has not applied.
func (s *Source) HasPending() bool { return len(s.pending) > 0 }

func (s *Source) takeDatabase(path string) (err error) {
	if err := copyDatabase(path, s.Copy, s.Kept); err != nil {
		return err
	}
	if err := WriteFreelist(s.Copy); err != nil {
		return err
	}
	if err := completeNewDatabase(s.Copy); err != nil {
		return err
	}
	s.content, err = readDatabase(s.Copy)
	s.Revision, s.Report.Minor = s.content.Current, s.content.minor
	return err
}

// completeNewDatabase adds the buckets that are missing if etcd exited early in its first start, as it does when it
// cannot join.
func completeNewDatabase(path string) error {
	const fewPages = 16
	return Change(path, func(tx *bolt.Tx) error {
		if tx.Size() > int64(fewPages*tx.DB().Info().PageSize) || readNumber(tx, consistentIndexKey) > 0 {
			return nil
		}
		if _, err := tx.CreateBucketIfNotExists([]byte(MetaBucket)); err != nil {
			return err
		}
		_, err := tx.CreateBucketIfNotExists([]byte(KeyBucket))
		return err
	})
}

func (s *Source) readLog() error {
	from := uint64(0)
	if s.TailOnly {
		from = s.content.applied
	}
	if err := s.log.read(s.Dir, from); err != nil {
		return err
	}
	r, last := &s.Report, s.log.lastRun()
	r.ClusterID, r.MemberID, r.Term, r.Commit = s.log.clusterID, s.log.memberID, s.log.term, s.log.commit
	r.LastTerm, r.LastIndex = last.termAt(last.last()), last.last()
	return nil
}

// receivedDatabase returns the path of a newer database from the leader, if the member stopped before it had moved that
// into place (etcd server/storage/backend.go, RecoverSnapshotBackend), and the log does not lead there.
func (s *Source) receivedDatabase() (string, error) {
	paths, err := listFiles(filepath.Join(s.Dir, snapDir), ".snap.db")
	if err != nil || (len(s.log.runs) > 0 && s.log.lastRun().base <= s.content.applied) {
		return "", err
	}
	for _, path := range slices.Backward(paths) {
		var index uint64
		_, err := fmt.Sscanf(filepath.Base(path), "%x.snap.db", &index)
		if err == nil && index > s.content.applied && (len(s.log.runs) == 0 || s.log.lastRun().covers(index)) {
			return path, nil
		}
	}
	return "", nil
}

// connect finds the entries around the last one that the database has applied.
// Invariant: an entry is replayed only if none is missing between the database and it.
func (s *Source) connect() error {
	applied, r := s.content.applied, &s.Report
	var after []entryPlace
	r.LastTerm, r.LastIndex = s.content.term, applied
	for _, run := range s.log.runs {
		// An older term means that the log is older than the database, and has entries that were replaced since.
		if run.covers(applied) && (applied == run.base || run.termAt(applied) >= s.content.term) {
			s.connected, s.before, after = true, run.entries[:applied-run.base], run.entries[applied-run.base:]
			r.LastTerm, r.LastIndex = max(s.content.term, run.termAt(run.last())), run.last()
		}
	}
	if applied == 0 && s.Revision > 1 && len(after) > 0 {
		return damaged("it has keys, but does not record which entries of the log it has applied")
	}
	r.Incomplete = s.describeLogDamage()
	for i, place := range after {
		if err := s.takePending(applied+1+uint64(i), place); err != nil {
			return err
		}
	}
	r.Voters, r.Names = s.content.members.describe()
	return nil
}

func (s *Source) describeLogDamage() string {
	last, kept := s.log.lastRun().last(), s.Report.LastIndex
	switch {
	case len(s.log.files) == 0:
		return "its write-ahead log is missing"
	case last < kept:
		return fmt.Sprintf("its write-ahead log ends with entry %d, but its database has applied entries up to %d", last,
			kept)
	case max(last, s.log.commit) > kept:
		return fmt.Sprintf("entries %d to %d of its write-ahead log cannot be applied, because some of them are missing",
			kept+1, max(last, s.log.commit))
	case s.log.hole || !s.connected:
		return "a part of its write-ahead log is damaged"
	default:
		return ""
	}
}

// takePending takes an entry whether or not it is known to be committed. The others may have acknowledged it, and a
// member with the newest log would win an election and commit all of it.
func (s *Source) takePending(index uint64, place entryPlace) error {
	kind, data, err := s.log.entry(place)
	switch {
	case err != nil:
		return err
	case kind == raftpb.EntryConfChange:
		return s.content.members.change(data)
	case kind == raftpb.EntryNormal && changesData(data):
		s.pending = append(s.pending, place)
		if index > s.log.commit {
			s.Uncommitted++
		}
	}
	return nil
}

// changesData reports whether a request can change keys, leases, users or alarms. The numbers are the fields of
// InternalRaftRequest (etcd api/etcdserverpb/raft_internal.proto). An unknown request is left to etcd.
func changesData(request []byte) bool {
	changes := len(request) > 0
	eachField(request, func(field protowire.Number, _ uint64, content []byte) {
		switch field {
		case 2, 1300, 1301, 1302: // the old cluster's members and versions
			changes = false
		case 3, 1012, 1013, 1102, 1106, 1107, 1202: // reads and logins
			changes = false
		case 10: // alarms, which action 0 only lists
			alarm, _ := parseMessage(content)
			changes = changes && alarm.numbers[1] != 0
		}
	})
	return changes
}
