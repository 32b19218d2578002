package recorder_test

import (
	"context"
	"errors"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/recorder"
)

func TestWriter_StopCancelsAnUnansweredRequest(t *testing.T) {
	t.Parallel()
	down, err := clientv3.New(clientv3.Config{Endpoints: []string{etcdtest.UnusedAddress(t)}, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = down.Close() }()
	retried, errNoMember := make(chan struct{}), errors.New("no member is ready")
	w := recorder.Start(t.Context(), func(_ context.Context, _ int, retry bool) (*clientv3.Client, error) {
		if !retry {
			return nil, errNoMember
		}
		close(retried)
		return down, nil
	}, recorder.Options{RetryFor: recorder.Forever})
	<-retried
	w.Stop()
	if r := w.Stop(); len(r.Requests) != 1 || r.Failed != 1 || !errors.Is(r.LastFailure, errNoMember) {
		t.Errorf("got %+v, want only the route's failure", r)
	}
}
