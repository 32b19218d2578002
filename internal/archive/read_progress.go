package archive

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
)

const progressInterval = 200 * time.Millisecond

// metered is a store that reports how much has been read from it.
type metered struct {
	store.Store
	to *query.Writer

	mu       sync.Mutex
	progress query.Progress
	reported time.Time
}

func trackProgress(storage store.Store, total int64, to *query.Writer) store.Store {
	return &metered{Store: storage, to: to, progress: query.Progress{Total: total}}
}

func segmentBytes(segments []Segment) (total int64) {
	for _, s := range segments {
		total += s.Size
	}
	return total
}

func (m *metered) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := m.Store.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.TeeReader(object, m), object}, nil
}

// Write counts what was read. It fails once the plugin is gone, which stops the download.
func (m *metered) Write(b []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.progress.Done += int64(len(b))
	if time.Since(m.reported) < progressInterval {
		return len(b), nil
	}
	m.reported = time.Now()
	return len(b), m.to.Send(query.Message{Progress: &m.progress})
}
