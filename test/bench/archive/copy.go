package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store/storetest"
)

const (
	linkAddress = "127.0.0.1:23830"
	// linkRate is the bandwidth to a remote store, in bytes a second.
	linkRate = 20e6
	copyTime = 30 * time.Minute
)

// fullCopy measures how far the store falls behind while the archiver replaces a lost full copy over a slow link.
func fullCopy(ctx context.Context, b *bench) ([]line, error) {
	ctx, cancel := context.WithTimeout(ctx, copyTime)
	defer cancel()
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	var link storetest.Link
	if err := errors.Join(relay(ctx, &link), w.fill(ctx)); err != nil {
		return nil, err
	}
	overLink := strings.Replace(storeArgument, s3Address, linkAddress, 1)
	archiver, err := w.archiver(ctx, overLink)
	if err != nil {
		return nil, err
	}
	defer archiver.Kill()
	first, err := w.watchCopy(ctx)
	if err != nil {
		return nil, err
	}
	archiver.Kill() // the next one notices the loss at its start
	if err := w.deleteCopies(); err != nil {
		return nil, err
	}
	link.Limit(linkRate)
	if archiver, err = w.archiver(ctx, overLink); err != nil {
		return nil, err
	}
	defer archiver.Kill()
	c, err := w.watchCopy(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, archiver.Log())
	}
	b.gate.LimitTime("seconds that the store was behind during a full copy", c.behind.Seconds(), 2*b.interval.Seconds())
	return []line{
		{fmt.Sprintf("store behind during a full copy of %s at 20 MB/s (%.0f s)", megabytes(b.data), c.took.Seconds()),
			fmt.Sprintf("%.1f s", c.behind.Seconds()), "interval " + b.interval.String()},
		{"disk space of the archiver meanwhile", megabytes(c.disk), megabytes(first.disk) + " after the first copy"},
	}, nil
}

// deleteCopies leaves their descriptions.
func (w *world) deleteCopies() error {
	copies, err := w.objects(".db.zst")
	for path := range copies {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}

// copyRun is the worst that was seen until a full copy was stored.
type copyRun struct {
	took, behind time.Duration
	disk         int64
}

// watchCopy writes ten times a second, until the store has a full copy and all that was written before.
func (w *world) watchCopy(ctx context.Context) (c copyRun, err error) {
	acknowledged, began, last := map[int64]time.Time{}, time.Now(), int64(0)
	for {
		r, err := w.client.Put(ctx, "status", object(len(acknowledged)))
		if err != nil {
			return c, fmt.Errorf("write: %w", err)
		}
		acknowledged[r.Header.Revision] = time.Now()
		stored, fulls, err := w.progress()
		if err != nil {
			return c, err
		}
		if at, missing := acknowledged[stored+1]; missing {
			c.behind = max(c.behind, time.Since(at))
		}
		c.disk = max(c.disk, diskUsage(filepath.Join(w.dir, "work")))
		if fulls > 0 && last == 0 {
			c.took, last = time.Since(began), r.Header.Revision
		}
		if last > 0 && stored >= last {
			return c, nil
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// progress returns the last revision in the store's log, and how many full copies it has.
func (w *world) progress() (revision int64, fulls int, err error) {
	objects, err := w.objects(".zst")
	for path := range objects {
		var first, last int64
		if strings.HasSuffix(path, ".db.zst") {
			fulls++
		} else if _, err := fmt.Sscanf(filepath.Base(path), "%d-%d-", &first, &last); err == nil {
			revision = max(revision, last)
		}
	}
	return revision, fulls, err
}

func diskUsage(dir string) (bytes int64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error { // files come and go
		if err == nil {
			if info, err := entry.Info(); err == nil {
				bytes += info.Size()
			}
		}
		return nil
	})
	return bytes
}

// relay passes connections on to the store until the context ends, and sends uploads through the link.
func relay(ctx context.Context, link *storetest.Link) error {
	listener, err := net.Listen("tcp", linkAddress)
	if err != nil {
		return fmt.Errorf("listen for the archiver: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() }) // nothing is accepted any more
	pass := func(to net.Conn, from io.Reader) {
		_, _ = io.Copy(to, from) // the archiver reports a broken connection
		_ = to.Close()
	}
	go func() {
		for {
			archiver, err := listener.Accept()
			if err != nil {
				return
			}
			store, err := net.Dial("tcp", s3Address)
			if err != nil {
				_ = archiver.Close() // likewise
				continue
			}
			go pass(store, link.Carry(archiver))
			go pass(archiver, store)
		}
	}()
	return nil
}
