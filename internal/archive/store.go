// Package archive continuously backs up every revision of an etcd cluster to a store, and rebuilds the database at any
// revision.
//
// A watch on all keys provides the log, which is recorded in etcd's own encoding. A full copy is an ordinary etcd
// snapshot. A restore combines both into one database file while no etcd runs, so no lease expires, no request limit
// applies, and no revision is renumbered.
//
// The prefix of a file name says what it holds: format_ is the stored format and its catalog, store_ the Store
// interface and its wrappers, archiver_ the writing of an archive, and rebuild_ restores, restore tests and retention.
package archive

import (
	"context"
	"errors"
	"io"
)

// Store holds objects by name. Every object has a unique name and is written once, so concurrent writers are safe and
// immutable buckets work.
type Store interface {
	// Create writes an object atomically. An existing object is left unchanged.
	Create(ctx context.Context, name string, content io.Reader) error
	// Open reads an object. It returns fs.ErrNotExist if the object does not exist.
	Open(ctx context.Context, name string) (io.ReadCloser, error)
	// List returns the objects whose names begin with the prefix, sorted by name.
	List(ctx context.Context, prefix string) ([]Object, error)
	// Delete removes an object if it exists. It returns ErrKept if the store forbids deletion.
	Delete(ctx context.Context, name string) error
}

// ErrKept means that the store forbids deletion, because of permissions or an object lock. Archiving continues, but
// nothing expires.
var ErrKept = errors.New("the store does not allow deletion")

// ErrRefused means that the store rejected a request because of the credentials or the name. Retrying does not help
// until an administrator changes something.
var ErrRefused = errors.New("the store rejected")

// Object is an entry of a listing.
type Object struct {
	Name string
	Size int64
}
