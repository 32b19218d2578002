package datadir

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"syscall"

	bolt "go.etcd.io/bbolt"
)

// The layout of bbolt's pages (bbolt internal/common/page.go). A page begins with its number, kind, element count and
// the count of pages that it overflows into. A bucket's value begins with its root page, or 0 if that follows inline.
const (
	pageHeader, elementBytes, bucketHeader = 16, 16, 16
	branchPage, leafPage, freelistPage     = 0x01, 0x02, 0x10
	bucketElement                          = 1
	metaPages                              = 2
	// maxDepth is more than any real tree has, and bounds the stack.
	maxDepth = 64
)

// pageTree walks a database without bbolt, which trusts every page and never leaves a cycle.
type pageTree struct {
	file     []byte
	pageSize uint64
	// reached has a bit for each page.
	reached []byte
}

// checkPages checks that the pages form an ordered tree. Afterward, bbolt can safely read the file.
func checkPages(path string) (t pageTree, err error) {
	file, err := os.Open(path)
	if err != nil {
		return t, fmt.Errorf("open its database: %w", err)
	}
	defer func() { _ = file.Close() }() // it is only read
	info, err := file.Stat()
	if err != nil {
		return t, fmt.Errorf("open its database: %w", err)
	}
	if info.Size() == 0 {
		return t, damaged("the file is empty")
	}
	err = View(path, func(tx *bolt.Tx) (err error) { // it also turns an offset beyond a page into an error
		if tx.Size() > info.Size() {
			return damaged("the file has %d of its %d bytes", info.Size(), tx.Size())
		}
		t.file, err = syscall.Mmap(int(file.Fd()), 0, int(tx.Size()), syscall.PROT_READ, syscall.MAP_SHARED|ReadAhead)
		if err != nil {
			return fmt.Errorf("map its database: %w", err)
		}
		defer func() { _, t.file = syscall.Munmap(t.file), nil }() // it fails only for an invalid range
		t.pageSize = uint64(tx.DB().Info().PageSize)
		t.reached = make([]byte, uint64(tx.Size())/t.pageSize/8+1)
		_, err = t.walk(uint64(tx.Cursor().Bucket().Root()), nil, 0)
		return err
	})
	return t, err
}

func (t *pageTree) isReached(page uint64) bool { return t.reached[page/8]&(1<<(page%8)) != 0 }

// walk checks a page and those below it, and returns their last key. first is the key under which its parent lists it.
func (t *pageTree) walk(number uint64, first []byte, depth int) (last []byte, err error) {
	steps.Add(1)
	pages := uint64(len(t.file)) / t.pageSize
	if number < metaPages || number >= pages || binary.NativeEndian.Uint64(t.file[number*t.pageSize:]) != number {
		return nil, damaged("page %d is missing or was overwritten", number)
	}
	end := number + 1 + uint64(binary.NativeEndian.Uint32(t.file[number*t.pageSize+12:]))
	for page := number; page < end; page++ {
		if page >= pages || t.isReached(page) {
			return nil, damaged("page %d overlaps another page", number)
		}
		t.reached[page/8] |= 1 << (page % 8)
	}
	return t.walkElements(number, t.file[number*t.pageSize:end*t.pageSize:end*t.pageSize], first, depth)
}

func (t *pageTree) walkElements(number uint64, page, first []byte, depth int) (last []byte, err error) {
	kind, count := binary.NativeEndian.Uint16(page[8:]), int(binary.NativeEndian.Uint16(page[10:]))
	if (kind != leafPage && kind != branchPage) || (count == 0 && (first != nil || kind == branchPage)) ||
		depth > maxDepth {
		return nil, damaged("page %d does not belong in the tree", number)
	}
	for i := range count {
		e := parseElement(page[pageHeader+i*elementBytes:], kind)
		if bytes.Compare(last, e.key) >= 0 || (i == 0 && first != nil && !bytes.Equal(first, e.key)) {
			return nil, damaged("the keys of page %d are out of order", number)
		}
		switch last = e.key; {
		case kind == branchPage:
			last, err = t.walk(e.child, e.key, depth+1)
		case e.child != 0:
			_, err = t.walk(e.child, nil, depth+1)
		case e.inline != nil:
			_, err = t.walkElements(number, e.inline, nil, depth+1)
		}
		if err != nil {
			return nil, err
		}
	}
	return last, nil
}

// element is a key of a page, with the page that it leads to, if any.
type element struct {
	key, inline []byte
	child       uint64
}

func parseElement(b []byte, kind uint16) element {
	word := func(i int) int { return int(binary.NativeEndian.Uint32(b[4*i:])) }
	if kind == branchPage {
		return element{key: b[word(0):][:word(1)], child: binary.NativeEndian.Uint64(b[8:])}
	}
	key, value := b[word(1):][:word(2)], b[word(1)+word(2):][:word(3):word(3)]
	if word(0)&bucketElement == 0 {
		return element{key: key}
	}
	return element{key: key, child: binary.NativeEndian.Uint64(value), inline: value[bucketHeader:]}
}
