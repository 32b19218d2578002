package archiver

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/etcd"
)

// repeatInterval is the first pause between the requests of askAll. Later ones are longer.
const repeatInterval = 100 * time.Millisecond

// askAll repeats a request to all members for a limited time, and reports whether an answer was enough. It uses
// new connections and the client's own, which can still lead to a member that has left the Services.
func askAll[T any](
	ctx context.Context, client *clientv3.Client, limit time.Duration,
	ask func(context.Context, *grpc.ClientConn) (uint64, T, error), enough func(member uint64, answer T) bool,
) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var conns []*grpc.ClientConn
	for _, endpoint := range client.Endpoints() {
		if conn, err := client.Dial(endpoint); err == nil {
			defer func() { _ = conn.Close() }() // read-only, so the error is irrelevant
			conns = append(conns, conn, client.ActiveConnection())
		}
	}
	var mu sync.Mutex
	var group sync.WaitGroup
	done := false
	for pause := repeatInterval; ctx.Err() == nil; pause += pause / 2 {
		for _, conn := range conns {
			group.Go(func() {
				member, answer, err := ask(ctx, conn)
				mu.Lock()
				defer mu.Unlock()
				if done = done || (err == nil && enough(member, answer)); done {
					cancel()
				}
			})
		}
		etcd.Sleep(ctx, pause)
	}
	group.Wait()
	return done
}

// dialMajority connects to one member of the majority, and returns its answer to a linearizable read.
func (a *Archiver) dialMajority(ctx context.Context) (*grpc.ClientConn, *pb.ResponseHeader, error) {
	var failure error
	endpoints := a.Client.Endpoints()
	for _, i := range rand.Perm(len(endpoints)) {
		conn, err := a.Client.Dial(endpoints[i])
		if err != nil {
			return nil, nil, fmt.Errorf("connect to etcd: %w", err)
		}
		brief, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), askTimeout)
		_, h, err := readRevision(brief, conn)
		cancel()
		if err != nil {
			err = fmt.Errorf("%w: %w", archive.ErrNoEtcd, err)
		} else if err = a.confirmMajority(ctx, h); err == nil {
			return conn, h, nil
		}
		if _ = conn.Close(); !errors.Is(failure, errMinority) {
			failure = err
		}
	}
	return nil, nil, failure
}

// resetConnections replaces the connections to the members' Services, which may lead to other members by now.
func (a *Archiver) resetConnections() {
	if all := a.Client.Endpoints(); a.Members != nil {
		a.Client.SetEndpoints(a.Members.Seeds...)
		a.Client.SetEndpoints(all...)
	}
}
