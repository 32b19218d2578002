package store

import (
	"context"
	"errors"
	"io"
)

// Failure is an error of the destination, as opposed to one of etcd or of the local disk.
type Failure struct{ Err error }

func (f *Failure) Error() string { return f.Err.Error() }
func (f *Failure) Unwrap() error { return f.Err }

// Destination returns the store with each of its errors wrapped in a Failure.
func Destination(s Store) Store { return destination{s} }

type destination struct{ store Store }

func wrapFailure(err error) error {
	if err == nil {
		return nil
	}
	return &Failure{err}
}

// Create implements Store.
func (d destination) Create(ctx context.Context, name string, content io.Reader) error {
	return wrapFailure(d.store.Create(ctx, name, content))
}

// Open implements Store.
func (d destination) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	content, err := d.store.Open(ctx, name)
	return content, wrapFailure(err)
}

// List implements Store.
func (d destination) List(ctx context.Context, prefix string, skip Skip) ([]Object, error) {
	objects, err := d.store.List(ctx, prefix, skip)
	return objects, wrapFailure(err)
}

// Delete implements Store.
func (d destination) Delete(ctx context.Context, name string) error {
	return wrapFailure(d.store.Delete(ctx, name))
}

// Tracked reads an object, and remembers if that failed. A decoder's error alone does not tell a broken connection from
// damaged data.
type Tracked struct {
	Reader io.Reader
	Err    error
}

func (t *Tracked) Read(b []byte) (int, error) {
	n, err := t.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		t.Err = err
	}
	return n, err
}
