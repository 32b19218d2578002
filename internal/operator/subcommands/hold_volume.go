package subcommands

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

// holdVolume runs until it is terminated, so that Kubernetes keeps its Pod's volume attached.
func holdVolume(ctx context.Context, args []string) error {
	fs := flag.NewFlagSet("quorate hold-volume", flag.ContinueOnError)
	dir := fs.String("lock", "", "data directory whose database is locked once it is complete, so that etcd waits")
	address := fs.String("probe-address", ":8081", "address of the readiness probe, which succeeds once it is locked")
	if err := fs.Parse(args); err != nil {
		return fmt.Errorf("flags: %w", err)
	}
	if *dir == "" {
		<-ctx.Done()
		return nil
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", *address)
	if err != nil {
		return fmt.Errorf("listen for the readiness probe: %w", err)
	}
	return holdLock(ctx, *dir, listener)
}

// holdLock answers a probe only once it has the lock. A probe that waits reports that sooner than the next one would.
func holdLock(ctx context.Context, dir string, probes net.Listener) error {
	locked := make(chan struct{})
	server := &http.Server{
		ReadHeaderTimeout: time.Minute,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-locked:
			case <-r.Context().Done():
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		}),
	}
	go func() { _ = server.Serve(probes) }() // without it the Pod is never ready, and nothing relies on the lock
	lock, err := salvage.Lock(ctx, dir)
	if err != nil {
		return errors.Join(err, server.Close())
	}
	close(locked)
	<-ctx.Done()
	return errors.Join(server.Close(), lock.Close())
}
