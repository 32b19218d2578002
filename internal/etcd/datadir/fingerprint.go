package datadir

import (
	"hash/crc32"
	"path/filepath"
	"slices"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

const (
	// recentRevisions all get a hash, because members are usually only a few revisions apart.
	recentRevisions = 32
	// maxStride and maxAsked keep a fingerprint within half of a termination message.
	maxStride = 1 << 24
	maxAsked  = 8
)

// Fingerprinter computes a fingerprint from the records of a history, from the newest to the oldest. The hash at a
// revision is the sum of the hashes of the records that were current then, so one pass yields all of them.
type Fingerprinter struct {
	result    podresult.Fingerprint
	revisions []int64
	// changes are the differences between the hash at each revision and at the one before.
	changes []uint32
	next    *KeyTable
	table   *crc32.Table
}

// NewFingerprinter prepares for a history that knows the states from revision oldest to newest, and includes the
// revisions at. The directory is used for temporary files. The caller closes it.
func NewFingerprinter(dir string, oldest, newest int64, at []int64) *Fingerprinter {
	revisions := hashedRevisions(max(1, oldest), newest, at)
	return &Fingerprinter{
		result: podresult.Fingerprint{Revision: newest}, revisions: revisions, changes: make([]uint32, len(revisions)+1),
		next: NewKeyTable(dir), table: crc32.MakeTable(crc32.Castagnoli),
	}
}

// hashedRevisions include the last two multiples of each power of two. Two sources that know nothing of each other then
// share a revision that is behind the older one by at most twice their distance.
func hashedRevisions(oldest, newest int64, at []int64) []int64 {
	revisions := append([]int64{oldest}, at[:min(len(at), maxAsked)]...)
	for back := range int64(recentRevisions) {
		revisions = append(revisions, newest-back)
	}
	for stride := int64(recentRevisions); stride <= maxStride; stride *= 2 {
		revisions = append(revisions, newest/stride*stride, (newest/stride-1)*stride)
	}
	slices.Sort(revisions)
	return slices.DeleteFunc(slices.Compact(revisions), func(r int64) bool { return r < oldest || r > newest })
}

// Add adds the next older record, with its revision in the database's encoding.
func (f *Fingerprinter) Add(revision, record []byte) {
	if len(record) == 0 {
		return // the mark that a bump of the revision leaves
	}
	kv, _ := parseKeyValue(record) // a damaged record changes the hash
	id := parseRecordID(revision)
	next := f.next.swap(kv.key, id)
	if id.deleted {
		return
	}
	from, _ := slices.BinarySearch(f.revisions, id.main)
	until, _ := slices.BinarySearch(f.revisions, next.main)
	if next.main == 0 {
		until = len(f.revisions)
		f.result.Keys++
		if kv.lease != 0 {
			f.result.Leased++
		}
	}
	// A CRC is linear, so without the multiplication the same damage in two records could cancel out.
	hash := uint32(uint64(crc32.Checksum(record, f.table)) * (uint64(2*id.main+1) * 0x9e3779b97f4a7c15) >> 32)
	f.changes[from] += hash
	f.changes[until] -= hash
}

// Result returns the fingerprint.
func (f *Fingerprinter) Result() podresult.Fingerprint {
	f.result.Hashes = map[int64]uint32{}
	sum := uint32(0)
	for i, revision := range f.revisions {
		sum += f.changes[i]
		f.result.Hashes[revision] = sum
	}
	return f.result
}

// Close frees the temporary files.
func (f *Fingerprinter) Close() { f.next.Close() }

// Fingerprint returns the fingerprint of a database.
func Fingerprint(path string, at ...int64) (result podresult.Fingerprint, err error) {
	err = ViewAll(path, func(tx *bolt.Tx) error {
		r, err := ReadRevisions(tx)
		if err != nil {
			return err
		}
		f := NewFingerprinter(filepath.Dir(path), r.Compacted, r.Current, at)
		defer f.Close()
		cursor := tx.Bucket([]byte(KeyBucket)).Cursor()
		for revision, record := cursor.Last(); revision != nil; revision, record = cursor.Prev() {
			f.Add(revision, record)
		}
		result = f.Result()
		return nil
	})
	return result, err
}
