package datadir

import (
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// maxPositions bounds the work for each entry. Only many identical requests that may have failed reach it.
const maxPositions = 64

// Check checks the records of the database, and compares them with the log, which has checksums. It returns the
// revision after which the log confirms every write, or 0 if it confirms none.
func (s *Source) Check() (confirmedAfter int64, err error) {
	err = viewHistory(s.Copy, func(h *history) (err error) {
		if s.connected {
			confirmedAfter, err = s.compareWithLog(newWitness(h))
		}
		return err
	})
	return confirmedAfter, err
}

func (s *Source) compareWithLog(w *witness) (int64, error) {
	for i, place := range slices.Backward(s.before) {
		kind, data, err := s.log.entry(place)
		if err != nil {
			return 0, err
		}
		if kind != raftpb.EntryNormal || !changesData(data) {
			continue
		}
		var request pb.InternalRaftRequest
		// Before 3.7, etcd accepts names that are not UTF-8, which this decoder does not.
		if readable := proto.Unmarshal(data, &request) == nil; !readable || w.isExhausted() {
			return w.confirmedAfter(w.Current - 1), nil
		}
		if !w.stepBack(&request) {
			return 0, damaged("near revision %d, it does not match entry %d of the write-ahead log", w.horizon,
				s.content.applied-uint64(len(s.before)-1-i))
		}
	}
	return w.confirmedAfter(w.Current), nil
}

// witness matches the requests in a log with the revisions of a database, from the last applied entry backward. The log
// has neither revisions nor results, so it follows every possibility: a request either wrote the revision at hand or
// changed nothing. The database is damaged if no possibility remains.
type witness struct {
	*history
	admission admission
	// positions are the revisions that the database can have had before the requests seen so far. The value is false
	// if that assumes, without proof, that a request after the last revision failed. Its write could also be lost.
	positions map[int64]bool
	// beforeCompaction reports whether the request for the last compaction was seen. Older ones may have left no trace.
	beforeCompaction bool
	// scans counts the passes over all keys, and leasesInUse is the result of one.
	scans       int
	leasesInUse map[int64]bool
}

func newWitness(h *history) *witness {
	return &witness{history: h, admission: newAdmission(h), positions: map[int64]bool{h.Current: true}}
}

func (w *witness) isExhausted() bool {
	_, atOldest := w.positions[w.oldest()]
	return (atOldest && w.beforeCompaction) || len(w.positions) > maxPositions
}

// confirmedAfter returns the lowest proven position up to limit, or 0.
func (w *witness) confirmedAfter(limit int64) int64 {
	for _, revision := range slices.Sorted(maps.Keys(w.positions)) {
		if w.positions[revision] && revision <= limit {
			return revision
		}
	}
	return 0
}

// stepBack takes the next older request, and reports whether the database can be explained with it.
func (w *witness) stepBack(r *pb.InternalRaftRequest) bool {
	if r.Compaction != nil && r.Compaction.Revision == w.Compacted && w.Compacted > 1 {
		w.beforeCompaction = true
	}
	next, horizon := map[int64]bool{}, int64(0)
	for revision, proven := range w.positions {
		if changes := w.changesKeys(r, revision); changes != yes {
			next[revision] = next[revision] || (proven && (changes == no || revision < w.Current))
			horizon = max(horizon, revision)
		}
		if revision > w.oldest() && w.wrote(r, revision) {
			next[revision-1] = next[revision-1] || proven
			horizon = max(horizon, revision-1)
		}
	}
	if len(next) == 0 || !w.admission.stepBack(r) {
		return false
	}
	w.positions, w.horizon = next, horizon
	return true
}
