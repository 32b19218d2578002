// Package store is the interface to object storage, its implementation for a directory, and wrappers that select or
// combine locations. It knows nothing about what the objects contain.
package store

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// Store holds objects by name. Every object has a unique name and is written once, so concurrent writers are safe and
// immutable buckets work.
type Store interface {
	// Create writes an object atomically. An existing object is left unchanged. A large object is sent in parts, one
	// at a time, so that the memory of an upload depends neither on its size nor on the node.
	Create(ctx context.Context, name string, content io.Reader) error
	// Open reads an object. It returns fs.ErrNotExist if the object does not exist.
	Open(ctx context.Context, name string) (io.ReadCloser, error)
	// List returns the objects whose names begin with the prefix, sorted by name. Unless it fails, it has every object
	// that existed throughout the call. It is not atomic: it may miss any that was created or deleted meanwhile. It omits
	// the names that skip rejects. Skip may be nil.
	List(ctx context.Context, prefix string, skip Skip) ([]Object, error)
	// Delete removes an object if it exists. It returns ErrKept if the store forbids deletion.
	Delete(ctx context.Context, name string) error
}

// ErrKept means that the store forbids deletion, because of permissions or an object lock. Archiving continues, but
// nothing expires.
var ErrKept = errors.New("the store does not allow deletion")

// ErrRefused means that the store rejected a request for its credentials, a policy, a quota or a name. Retrying does
// not help until an administrator changes something.
var ErrRefused = errors.New("the store rejected")

// ErrCredentials is the ErrRefused for credentials that the store does not accept for any request.
var ErrCredentials = fmt.Errorf("%w the credentials", ErrRefused)

// ErrNoIdentity means that the cloud provider gave the Pod no credentials for its ServiceAccount.
var ErrNoIdentity = errors.New("the workload identity got no credentials")

// ErrUnreadable means that an object exists but no longer has its original content: it was truncated, modified, or
// moved to a storage class that cannot be read. Retrying does not help.
var ErrUnreadable = errors.New("its content is no longer readable")

// Object is an entry of a listing.
type Object struct {
	Name string
	Size int64
}
