package gather

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/etcd/metrics"
)

// promptly is how soon a process answers if it is neither frozen, starved nor unreachable.
const promptly = time.Second

// errBlocked means that etcd answers, but not with its metrics. Some of those take the locks of its storage
// (server/storage/mvcc/kvstore.go, setupMetricsReporter), which a write to a hung disk may hold.
var errBlocked = errors.New("etcd is waiting for its storage")

// openUnlessBlocked opens the metrics at the URL's host. If they are late, it checks whether anything else answers.
func openUnlessBlocked(ctx context.Context, url string) (io.ReadCloser, error) {
	var alive atomic.Bool
	defer time.AfterFunc(promptly, func() { alive.Store(answersPromptly(ctx, url)) }).Stop()
	body, err := metrics.Open(ctx, direct, url+"/metrics")
	if errors.Is(err, context.DeadlineExceeded) && alive.Load() {
		return nil, errBlocked
	}
	return body, err
}

// answersPromptly accepts any response. etcd's "404 page not found" needs no lock.
func answersPromptly(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, promptly)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, url, nil)
	if err != nil {
		return false
	}
	response, err := direct.Do(request)
	return err == nil && response.Body.Close() == nil
}
