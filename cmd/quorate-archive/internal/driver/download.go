package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
)

// maxResumes is how often in a row a download is resumed without getting another byte.
const maxResumes = 2

// rest is an object from an offset on.
type rest struct {
	io.ReadCloser
	// version changes if the object is replaced.
	version string
	// ranged means that the store has honored the offset.
	ranged bool
}

func restOf(body io.ReadCloser, header http.Header) rest {
	return rest{ReadCloser: body, version: header.Get("ETag"), ranged: header.Get("Content-Range") != ""}
}

func rangeFrom(offset int64) string { return fmt.Sprintf("bytes=%d-", offset) }

// openRest requests an object from an offset on. Its errors are those of Store.Open.
type openRest func(ctx context.Context, name string, offset int64) (rest, error)

// downloadKey marks the context of a request whose response is an object, which may not fit in memory.
type downloadKey struct{}

func isDownload(ctx context.Context) bool { return ctx.Value(downloadKey{}) != nil }

// download reads an object, and continues where it was if the connection breaks or goes silent.
type download struct {
	ctx     context.Context
	name    string
	open    openRest
	current rest
	offset  int64
	// resumes counts the attempts since the last byte.
	resumes int
	// err is returned by all further reads, because bufio's Peek drops an error.
	err error
}

func startDownload(ctx context.Context, name string, open openRest) (io.ReadCloser, error) {
	ctx = context.WithValue(ctx, downloadKey{}, true)
	whole, err := open(ctx, name, 0)
	if err != nil {
		return nil, err
	}
	return &download{ctx: ctx, name: name, open: open, current: whole}, nil
}

func (d *download) Read(b []byte) (int, error) {
	for d.err == nil {
		n, err := d.current.Read(b)
		d.offset += int64(n)
		if n > 0 {
			d.resumes = 0
		}
		if err == nil || errors.Is(err, io.EOF) {
			return n, err
		}
		d.err = d.resume(err)
		if n > 0 {
			return n, nil
		}
	}
	return 0, d.err
}

// resume replaces the broken connection.
// Invariant: its error has the type of the break, and never the type of a later answer. Readers would take a
// "not found" or a refusal as a fact about the archive.
func (d *download) resume(broken error) error {
	if d.ctx.Err() != nil || d.resumes == maxResumes {
		return fmt.Errorf("the download broke off: %w", broken)
	}
	d.resumes++
	_ = d.current.Close() // it is broken
	if err := d.reopen(); err != nil {
		return fmt.Errorf("the download broke off (%w), and cannot be resumed: %s", broken, err.Error())
	}
	return nil
}

func (d *download) reopen() error {
	next, err := d.open(d.ctx, d.name, d.offset)
	if err != nil {
		return err
	}
	if next.version != d.current.version { // two encryptions of the same content differ
		return errors.Join(errors.New("the object was replaced"), next.Close())
	}
	d.current = next
	if !next.ranged {
		_, err = io.CopyN(io.Discard, next, d.offset)
	}
	return err
}

func (d *download) Close() error { return d.current.Close() }
