package archiver

import (
	"errors"
	"log/slog"
	"net"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
)

func TestHandleWatchError_ReportsRefusalAtTheHighestLimit(t *testing.T) {
	t.Parallel()
	a := &Archiver{Log: slog.New(slog.DiscardHandler)}
	for limit := int64(maxResponse); limit <= 2<<30; limit *= 2 {
		a.handleWatchError(errTooLarge)
		if problem := a.State().Problem; (problem != "") != (limit == 2<<30) || a.gap == "" {
			t.Errorf("at %d MiB, the problem is %q and the reason for a copy %q", limit>>20, problem, a.gap)
		}
	}
}

// Each further attempt would make a member encode the response again.
func TestFillHole_GivesUpOnTooLargeResponse(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
		return status.Error(codes.ResourceExhausted, "message larger than max")
	}))
	defer server.Stop()
	go func() { _ = server.Serve(listener) }()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{listener.Addr().String()}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.Close() }()
	a := &Archiver{Client: client}
	if err := a.fillHole(t.Context(), archive.Lineage{}, report.Hole{First: 2, Last: 3}); !errors.Is(err, errGap) {
		t.Errorf("the error is %v, want %v", err, errGap)
	}
}
