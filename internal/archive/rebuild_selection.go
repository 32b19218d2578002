package archive

import "github.com/quorate/quorate/internal/etcd/datadir"

// selection remembers which of many records are chosen, with one bit a record. They are noted from the newest to the
// oldest, and asked for in the opposite order.
type selection struct {
	seen  *datadir.KeyTable
	bits  []uint64
	noted int
	// count is the number of chosen records, and keys is how many of them clients can see. A restore raises the revision
	// with a record that has no key (etcdutl, unsafeBumpBucketsRevision). Members keep it, and it is part of their hash.
	count, keys int
	// leases are the leases that the chosen records use.
	leases map[int64]bool
}

const wordBits = 64

// newSelection uses the directory for temporary files. The caller closes seen.
func newSelection(dir string) selection {
	return selection{seen: datadir.NewKeyTable(dir), leases: map[int64]bool{}}
}

// noteRecord chooses the record if it is the newest of its key, and is not a deletion. It reports whether it did.
func (s *selection) noteRecord(key []byte, deleted bool) (chosen bool) {
	if s.noted%wordBits == 0 {
		s.bits = append(s.bits, 0)
	}
	if s.seen.Add(key) {
		if chosen = !deleted; chosen {
			s.bits[s.noted/wordBits] |= 1 << (s.noted % wordBits)
			s.count++
			if len(key) > 0 {
				s.keys++
			}
		}
	}
	s.noted++
	return chosen
}

// popChosen consumes the oldest remaining record, and reports whether it was chosen.
func (s *selection) popChosen() bool {
	s.noted--
	return s.bits[s.noted/wordBits]&(1<<(s.noted%wordBits)) != 0
}
