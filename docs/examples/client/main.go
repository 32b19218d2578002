// Command client is the example of docs/applications.md. While it holds a lock, it appends numbered entries to a log in
// etcd, and it watches that log. It keeps working through restarts, certificate renewals and CA rotations.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

var (
	prefix   = flag.String("prefix", "/example/", "prefix of the log and the lock")
	interval = flag.Duration("interval", 200*time.Millisecond, "time between two entries")
)

func main() {
	endpoints := flag.String("endpoints", "https://demo-client:2379", "comma-separated URLs from status.endpoints")
	secret := flag.String("secret", "/etcd", "directory with ca.crt, tls.crt and tls.key")
	flag.Parse()
	client, err := connect(strings.Split(*endpoints, ","), *secret)
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	go repeat(ctx, func() error { return listAndWatch(ctx, client) })
	repeat(ctx, func() error { return lead(ctx, client) })
}

func connect(endpoints []string, secret string) (*clientv3.Client, error) {
	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = 3 * time.Second
	return clientv3.New(clientv3.Config{
		Endpoints:            endpoints,
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 5 * time.Second,
		DialOptions: []grpc.DialOption{
			grpc.WithTransportCredentials(reloading(secret)),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 5 * time.Second}),
		},
	})
}

// repeat calls a function again whenever it returns, until the context is canceled.
func repeat(ctx context.Context, run func() error) {
	for {
		err := run()
		if ctx.Err() != nil {
			return
		}
		log.Println("starting over:", err)
		time.Sleep(time.Second)
	}
}

// lead acquires the lock, and appends entries until it loses it.
func lead(ctx context.Context, client *clientv3.Client) error {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(30))
	if err != nil {
		return err
	}
	defer func() { _ = session.Close() }() // releases the lock; if that fails, the lease expires
	mutex := concurrency.NewMutex(session, *prefix+"lock")
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	log.Println("acquired the lock")
	entries, err := read(ctx, client, clientv3.WithCountOnly())
	if err != nil {
		return err
	}
	for next := entries.Count; ; next++ {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-session.Done():
			return errors.New("the session expired")
		case <-time.After(*interval):
		}
		switch owner, err := create(ctx, client, mutex, fmt.Sprintf("%slog/%08d", *prefix, next)); {
		case err != nil:
			return err
		case !owner:
			return errors.New("the lock was lost")
		}
	}
}

// create writes a key unless it exists, so it is safe to repeat. It reports whether the lock is still held. Each
// attempt has a short deadline, because etcd takes 7 s to fail a write that it dropped in a leadership transfer.
func create(ctx context.Context, client *clientv3.Client, mutex *concurrency.Mutex, key string) (bool, error) {
	absent := []clientv3.Cmp{clientv3.Compare(clientv3.CreateRevision(key), "=", 0)}
	put := []clientv3.Op{clientv3.OpPut(key, "entry")}
	for start := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		response, err := client.Txn(attempt).If(mutex.IsOwner()).Then(clientv3.OpTxn(absent, put, nil)).Commit()
		cancel()
		if err == nil || ctx.Err() != nil || time.Since(start) > 30*time.Second {
			return err == nil && response.Succeeded, err
		}
		log.Println("retrying:", err)
	}
}

// read returns the entries.
func read(ctx context.Context, client *clientv3.Client, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return client.Get(ctx, *prefix+"log/", append(options, clientv3.WithPrefix())...)
}

// listAndWatch reads the current entries, and then every change. It returns when the caller has to list again.
func listAndWatch(ctx context.Context, client *clientv3.Client) error {
	list, err := read(ctx, client)
	if err != nil {
		return err
	}
	for _, entry := range list.Kvs {
		log.Printf("saw %s", entry.Key)
	}
	entries, next := *prefix+"log/", list.Header.Revision+1
	for ctx.Err() == nil {
		watch := client.Watch(clientv3.WithRequireLeader(ctx), entries, clientv3.WithPrefix(), clientv3.WithRev(next))
		for response := range watch {
			if errors.Is(response.Err(), rpctypes.ErrCompacted) {
				return response.Err() // list again
			}
			for _, event := range response.Events {
				log.Printf("saw %s", event.Kv.Key)
				next = event.Kv.ModRevision + 1
			}
		}
		time.Sleep(100 * time.Millisecond) // the watch was closed: resume it
	}
	return ctx.Err()
}
