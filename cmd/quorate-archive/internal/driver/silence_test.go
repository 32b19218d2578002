package driver

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// resender reads a request's body twice, as net/http does if a reused connection is closed.
type resender struct{ counted int64 }

func (r *resender) RoundTrip(request *http.Request) (*http.Response, error) {
	if _, err := io.Copy(io.Discard, request.Body); err != nil {
		return nil, err
	}
	body, err := request.GetBody()
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, body)
	if upload, ok := body.(watchedUpload); ok {
		r.counted = upload.watchdog.sent
	}
	return &http.Response{Body: http.NoBody}, err
}

func TestSendWatched_CountsResentBodyOnce(t *testing.T) {
	t.Parallel()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "/", strings.NewReader("four"))
	if err != nil {
		t.Fatal(err)
	}
	next := &resender{}
	response, err := sendWatched(next, request, time.Minute, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil || next.counted != 4 {
		t.Errorf("%d bytes extend the limit (%v), want 4", next.counted, err)
	}
}
