// Command demo shows Quorate on a real Kubernetes cluster: an etcd cluster forms a quorum, serves writes and reads,
// scales up, and loses its leader without losing data. It prints and runs the commands that you would type.
//
//	go run ./test/demo                     on a Kubernetes that it starts on this machine when none is there
//	PROVIDER=current go run ./test/demo    on the Kubernetes of the current kubeconfig
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// limit is for the whole demo; compiling Kubernetes, once on a machine, takes most of it.
const limit = 45 * time.Minute

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	ctx, cancel := context.WithTimeout(ctx, limit)
	err := run(ctx)
	cancel()
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "\nThe demo failed: %v\n", err)
		os.Exit(1)
	}
}
