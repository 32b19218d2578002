package main

import (
	"context"
	"io"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// progressing counts each read from the storage as progress, so that only a download that hangs ends a restore.
type progressing struct{ store.Store }

func (p progressing) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := p.Store.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	return progressingObject{object}, nil
}

type progressingObject struct{ io.ReadCloser }

func (p progressingObject) Read(b []byte) (int, error) {
	datadir.NoteProgress()
	return p.ReadCloser.Read(b)
}
