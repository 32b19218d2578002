package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd"
)

// retryStore and retryStoreMax bound the backoff after a failed upload.
const (
	retryStore    = time.Second
	retryStoreMax = 30 * time.Second
)

// outbox keeps on a local disk what the store does not have yet. It survives a restart of the process.
type outbox struct {
	local   *store.Directory
	storage store.Store
	// added is signaled when there is something to upload.
	added chan struct{}
	// stored is called with the name of each uploaded object, and tried with the result of each attempt to upload all.
	stored func(name string)
	tried  func(error)
}

// runUploads uploads pending files until the context is canceled.
func (o *outbox) runUploads(ctx context.Context) {
	wait := retryStore
	for ctx.Err() == nil {
		left, err := o.uploadAll(ctx)
		if ctx.Err() != nil {
			return
		}
		o.tried(err)
		switch {
		case err != nil:
			etcd.Sleep(ctx, wait)
			wait = min(2*wait, retryStoreMax)
		case !left:
			wait = retryStore
			select {
			case <-o.added:
			case <-ctx.Done():
			}
		}
	}
}

// uploadAll uploads the queued objects, and reports whether there were any.
func (o *outbox) uploadAll(ctx context.Context) (bool, error) {
	objects, err := o.local.List(ctx, "", nil)
	if err != nil {
		return false, err
	}
	slices.SortStableFunc(objects, uploadOrder)
	for _, object := range objects {
		content, err := o.local.Open(ctx, object.Name)
		if err != nil {
			return true, err
		}
		err = o.storage.Create(ctx, object.Name, content)
		if err = errors.Join(err, content.Close()); err != nil {
			return true, fmt.Errorf("upload the archive: %w", err)
		}
		if err := o.local.Delete(ctx, object.Name); err != nil {
			return true, err
		}
		o.stored(object.Name)
	}
	return len(objects) > 0, nil
}

// uploadOrder keeps the order of the names, by which a lineage's full copies come before their descriptions and the
// log, but puts its heads last.
// Invariant: a head is stored only after the revisions that it vouches for. A full volume still has room for a head.
func uploadOrder(a, b store.Object) int {
	key := func(o store.Object) string {
		lineage, _, _ := strings.Cut(o.Name, "/")
		return lineage + "/" + strconv.FormatBool(archive.IsHead(o.Name))
	}
	return strings.Compare(key(a), key(b))
}

// outboxSize is how many bytes wait for upload: in total, and in the largest full copy.
type outboxSize struct{ total, fullCopy int64 }

func (o *outbox) measureSize(ctx context.Context) (size outboxSize) {
	objects, _ := o.local.List(ctx, "", nil) // if listing fails, writing fails too and reports the error
	for _, object := range objects {
		size.total += object.Size
		if archive.IsFullCopy(object.Name) {
			size.fullCopy = max(size.fullCopy, object.Size)
		}
	}
	return size
}

// lastRevision is where the waiting segments of the newest lineage end; 0 if there are none.
func (o *outbox) lastRevision(ctx context.Context) (last int64) {
	objects, _ := o.local.List(ctx, "", nil) // if listing fails, uploading fails too and reports the error
	for _, object := range objects {
		_, name, _ := strings.Cut(object.Name, "/")
		if segment, ok := logname.ParseSegment(name); ok {
			last = segment.Last
		}
	}
	return last
}

func (o *outbox) wakeUploader() {
	select {
	case o.added <- struct{}{}:
	default:
	}
}
