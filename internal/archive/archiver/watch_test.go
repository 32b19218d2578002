package archiver

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/writetime"
)

func TestDated_ClockSetForward(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, offset := &Archiver{witness: &writetime.Witness{}}, time.Duration(0)
		ctx := clock.With(t.Context(), func() time.Time { return time.Now().Add(offset) })
		for i, jump := range []time.Duration{0, 0, 5 * time.Minute, 0} {
			time.Sleep(time.Hour)
			offset += jump
			a.witness.Observe(writetime.Reading{Revision: a.last.Number, Began: clock.Now(ctx)})
			a.last = a.addWriteTimes(ctx, archive.Revision{Number: a.last.Number + 1})
			if unsure := a.last.Time.Sub(a.last.After); (unsure > 0) != (jump > 0) {
				t.Errorf("after a jump of %s, the time of write %d is uncertain by %s", jump, i, unsure)
			}
		}
	})
}

// A member without a leader ends a watch before it reads the request.
func TestWatchFrom_RefusalBeforeTheRequestKeepsItsCause(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error { return rpctypes.ErrGRPCNoLeader }))
	defer server.Stop()
	go func() { _ = server.Serve(listener) }()
	conn, err := grpc.NewClient(listener.Addr().String(),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithStreamInterceptor(awaitServer))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	stream, err := watchFrom(t.Context(), conn, 1, maxResponse)
	if err == nil {
		_, err = stream.Recv()
	}
	if !errors.Is(err, rpctypes.ErrGRPCNoLeader) {
		t.Errorf("the error is %v, want %v", err, rpctypes.ErrGRPCNoLeader)
	}
}

// awaitServer returns a stream only after the server has answered.
func awaitServer(
	ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	stream, err := open(ctx, desc, conn, method, options...)
	if err == nil {
		_, err = stream.Header()
	}
	return stream, err
}
