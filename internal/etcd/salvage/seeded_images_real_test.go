//go:build integration

package salvage_test

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/test/etcdtest"
)

const (
	page, sector = 4096, 512
	dbFile       = "member/snap/db"
	walFile      = "member/wal/0000000000000000-0000000000000000.wal"
	// largestFile is more than these tests write. Beyond it, a file has only preallocated zeros.
	largestFile = 4 << 20
)

// image is the content of a data directory, by path.
type image map[string][]byte

func (m image) clone() image {
	clone := image{}
	for name, content := range m {
		clone[name] = bytes.Clone(content)
	}
	return clone
}

func (w *world) readImage(name string) image { return w.readFiles(w.Member(name).Dir) }

func (w *world) readFiles(dir string) image {
	files := image{}
	w.must(fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || strings.HasSuffix(path, ".tmp") {
			return err
		}
		file, err := os.Open(filepath.Join(dir, path))
		w.must(err)
		content, err := io.ReadAll(io.LimitReader(file, largestFile))
		w.must(err)
		if len(content) == largestFile {
			content = bytes.Clone(content[:(len(bytes.TrimRight(content, "\x00"))/page+2)*page])
		}
		files[path] = content
		return file.Close()
	}))
	return files
}

// freezeImage returns what a kill would leave at this moment, and lets the member continue.
func (w *world) freezeImage(name string) image {
	m := w.Member(name)
	w.must(m.Signal(syscall.SIGSTOP))
	defer func() { w.must(m.Signal(syscall.SIGCONT)) }()
	etcdtest.Until(w.t, "all threads have stopped", func() bool {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", m.PID()))
		return err == nil && !slices.ContainsFunc(threads, func(path string) bool {
			stat, err := os.ReadFile(path)
			return err != nil || !bytes.Contains(stat, []byte(") T "))
		})
	})
	return w.readImage(name)
}

// writeImage uses a name that is a pattern for Glob.
func (w *world) writeImage(files image) string {
	dir := filepath.Join(w.t.TempDir(), "copy[1]")
	for name, content := range files {
		path := filepath.Join(dir, name)
		w.must(os.MkdirAll(filepath.Dir(path), 0o700))
		w.must(os.WriteFile(path, content, 0o600))
	}
	return dir
}

// accident damages a member's files. older is an earlier image of the same member.
type accident struct {
	*world
	*rand.Rand
	files, older image
}

// damage is a kind of accident, with what must hold after it.
type damage struct {
	name  string
	cause func(accident)
	// usable means that the database is intact, and complete that the log is.
	usable, complete, unreadable bool
}

func damages() []damage {
	return []damage{
		{name: "plain kill", cause: func(accident) {}, usable: true, complete: true},
		{name: "torn database", cause: accident.tear, complete: true},
		{name: "stale pages", cause: accident.revertPages, complete: true},
		{name: "older keys with a newer index", cause: accident.revertKeys, complete: true},
		{name: "zeros in the database", cause: func(a accident) { a.zero(dbFile) }, complete: true},
		{name: "zeros in the log", cause: func(a accident) { a.zero(walFile) }, usable: true},
		{name: "older database", cause: func(a accident) { a.files[dbFile] = a.older[dbFile] }, usable: true, complete: true},
		{name: "older log", cause: func(a accident) { a.files[walFile] = a.older[walFile] }, usable: true},
		{name: "missing or short file", cause: accident.cutFile},
		{name: "zeros in both", cause: func(a accident) { a.zero(dbFile); a.zero(walFile) }},
		{name: "read error", cause: accident.breakPath, unreadable: true},
	}
}

// tear reads the first part of the database earlier than the rest.
func (a accident) tear() {
	old := a.older[dbFile]
	copy(a.files[dbFile], old[:(1+a.IntN(len(old)/page))*page])
}

func (a accident) revertPages() {
	db, old := a.files[dbFile], a.older[dbFile]
	for at := 0; at+page <= min(len(db), len(old)); at += page {
		if a.IntN(12) == 0 {
			copy(db[at:at+page], old[at:])
		}
	}
}

// revertKeys makes the rare tear that leaves a well-formed tree without a gap in its revisions.
func (a accident) revertKeys() {
	dir := a.writeImage(image{"old": a.older[dbFile], "new": a.files[dbFile]})
	var index []byte
	for _, name := range []string{"new", "old"} {
		db, err := bolt.Open(filepath.Join(dir, name), 0o600, &bolt.Options{NoSync: true, NoGrowSync: true})
		a.must(err)
		a.must(db.Update(func(tx *bolt.Tx) error {
			meta, key := tx.Bucket([]byte("meta")), []byte("consistent_index")
			if index == nil {
				index = bytes.Clone(meta.Get(key))
			}
			return meta.Put(key, index)
		}))
		a.must(db.Close())
	}
	a.files[dbFile] = a.readFiles(dir)["old"]
}

// zero clears up to three sectors, pages or parts of a value.
func (a accident) zero(name string) {
	file, size := bytes.TrimRight(a.files[name], "\x00"), []int{64, sector, sector, page}[a.IntN(4)]
	for range 1 + a.IntN(3) {
		at := a.IntN(len(file)) / size * size
		clear(file[at:min(at+size, len(file))])
	}
}

func (a accident) cutFile() {
	names := slices.Sorted(maps.Keys(a.files))
	name := []string{dbFile, walFile, names[a.IntN(len(names))]}[a.IntN(3)]
	a.files[name] = a.files[name][:a.IntN(2)*a.IntN(len(a.files[name])+1)]
	if a.IntN(2) == 0 {
		delete(a.files, name)
	}
}

// breakPath swaps a file and a directory, which makes a read or a listing fail even for root.
func (a accident) breakPath() {
	i := a.IntN(4)
	path := []string{dbFile, walFile, "member/wal", "member/snap"}[i]
	maps.DeleteFunc(a.files, func(name string, _ []byte) bool { return strings.HasPrefix(name, path) })
	if i < 2 {
		path += "/file"
	}
	a.files[path] = nil
}
