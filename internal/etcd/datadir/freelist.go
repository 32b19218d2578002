package datadir

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math"
	"os"

	bolt "go.etcd.io/bbolt"
)

// Offsets in a meta page (bbolt internal/common/meta.go).
const (
	metaFreelist, metaPageCount, metaTransaction, metaChecksum, metaEnd = 48, 56, 64, 72, 80
)

// WriteFreelist checks the pages of a database that is about to be changed, and appends the list of its free pages.
// etcd stores none, and bbolt would rebuild it with a map of all pages on the heap (bbolt db.go, freepages). A list
// that is there already is replaced, because nothing has checked it.
func WriteFreelist(path string) error {
	tree, err := checkPages(path)
	if err != nil {
		return err
	}
	var transaction uint64
	if err := View(path, func(tx *bolt.Tx) error { transaction = uint64(tx.ID()); return nil }); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err == nil {
		err = errors.Join(tree.linkFreelist(file, transaction), file.Close())
	}
	if err != nil {
		return fmt.Errorf("write the free pages of the database: %w", err)
	}
	return nil
}

// linkFreelist writes the list, and the meta page of the transaction, which points to it.
func (t *pageTree) linkFreelist(file *os.File, transaction uint64) error {
	meta := make([]byte, metaEnd)
	for page := range uint64(metaPages) {
		if _, err := file.ReadAt(meta, int64(page*t.pageSize)); err != nil {
			return err
		}
		if binary.NativeEndian.Uint64(meta[metaTransaction:]) != transaction ||
			binary.NativeEndian.Uint64(meta[metaChecksum:]) != sumMeta(meta) {
			continue
		}
		pages := binary.NativeEndian.Uint64(meta[metaPageCount:])
		added, err := t.writeFreePages(io.NewOffsetWriter(file, int64(pages*t.pageSize)), pages)
		if err != nil {
			return err
		}
		binary.NativeEndian.PutUint64(meta[metaFreelist:], pages)
		binary.NativeEndian.PutUint64(meta[metaPageCount:], pages+added)
		binary.NativeEndian.PutUint64(meta[metaChecksum:], sumMeta(meta))
		_, err = file.WriteAt(meta, int64(page*t.pageSize))
		return err
	}
	return errors.New("its meta pages have an unknown format")
}

func sumMeta(meta []byte) uint64 {
	sum := fnv.New64a()
	_, _ = sum.Write(meta[pageHeader:metaChecksum]) // a hash returns no error
	return sum.Sum64()
}

// writeFreePages writes the list as page number pages, in the form for long lists, whose first word is their length.
func (t *pageTree) writeFreePages(to io.Writer, pages uint64) (added uint64, err error) {
	free := uint64(0)
	for page := uint64(metaPages); page < pages; page++ {
		if !t.isReached(page) {
			free++
		}
	}
	size, order, out := pageHeader+8*(1+free), binary.NativeEndian, bufio.NewWriter(to)
	added = size/t.pageSize + 1
	header := order.AppendUint16(order.AppendUint16(order.AppendUint64(nil, pages), freelistPage), math.MaxUint16)
	_, _ = out.Write(order.AppendUint64(order.AppendUint32(header, uint32(added-1)), free)) // Flush returns the error
	for page := uint64(metaPages); page < pages; page++ {
		if !t.isReached(page) {
			_, _ = out.Write(order.AppendUint64(out.AvailableBuffer(), page))
		}
	}
	_, _ = out.Write(make([]byte, added*t.pageSize-size))
	return added, out.Flush()
}
