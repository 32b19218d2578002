package datadir

import (
	"hash/maphash"
	"os"
	"syscall"
	"unsafe"
)

const (
	firstSlots = 1 << 10
	// heapSlots is the size up to which a table is not worth a file.
	heapSlots = 1 << 16
)

// KeyTable maps keys to records. A large one is kept in a mapped, unnamed file, whose pages the kernel can reclaim, so
// that the heap does not grow with the number of keys. It stores 127 bits of each key's hash instead of the key.
type KeyTable struct {
	dir     string
	seeds   [2]maphash.Seed
	slots   []slot
	mapping []byte
	used    int
}

type slot struct {
	hash [2]uint64
	id   recordID
}

// NewKeyTable returns an empty table, whose file is in dir. The caller closes it.
func NewKeyTable(dir string) *KeyTable {
	seeds := [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}
	return &KeyTable{dir: dir, seeds: seeds, slots: make([]slot, firstSlots)}
}

// Add adds a key, and reports whether it is new.
func (t *KeyTable) Add(key []byte) bool { return t.swap(key, recordID{main: 1}) == recordID{} }

// Close frees the table.
func (t *KeyTable) Close() {
	if t.mapping != nil {
		_ = syscall.Munmap(t.mapping) // it fails only for an invalid range
	}
	t.slots, t.mapping = nil, nil
}

// get returns the zero value for an unknown key.
func (t *KeyTable) get(key []byte) recordID { return t.find(t.hash(key)).id }

// swap stores a key's record, and returns the one that it replaces.
func (t *KeyTable) swap(key []byte, id recordID) (old recordID) {
	steps.Add(1)
	if t.used > len(t.slots)/4*3 {
		t.grow()
	}
	hash := t.hash(key)
	s := t.find(hash)
	if s.hash != hash {
		t.used++
	}
	old, *s = s.id, slot{hash, id}
	return old
}

// hash sets one bit, which marks a slot as used.
func (t *KeyTable) hash(key []byte) [2]uint64 {
	return [2]uint64{maphash.Bytes(t.seeds[0], key), maphash.Bytes(t.seeds[1], key) | 1}
}

func (t *KeyTable) find(hash [2]uint64) *slot {
	for i := hash[0]; ; i++ {
		if s := &t.slots[i&uint64(len(t.slots)-1)]; s.hash == hash || s.hash[1] == 0 {
			return s
		}
	}
}

func (t *KeyTable) grow() {
	old, n := *t, 2*len(t.slots)
	defer old.Close()
	if n > heapSlots {
		t.mapping = mapScratch(t.dir, n*int(unsafe.Sizeof(slot{})))
	}
	if t.mapping == nil {
		t.slots = make([]slot, n)
	} else {
		t.slots = unsafe.Slice((*slot)(unsafe.Pointer(&t.mapping[0])), n)
	}
	for _, s := range old.slots {
		if s.hash[1] != 0 {
			*t.find(s.hash) = s
		}
	}
}

// mapScratch returns nil if the directory has no room, because using the heap is better than failing. It reserves the
// space first: a write to a mapping on a full disk would crash the program.
func mapScratch(dir string, size int) []byte {
	file, err := os.CreateTemp(dir, "keys")
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // the mapping keeps it
	if os.Remove(file.Name()) != nil || reserve(file, size) != nil {
		return nil
	}
	mapping, _ := syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	return mapping
}
