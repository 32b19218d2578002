// Command demo shows Quorate on a real Kubernetes cluster. While a client writes, an etcd cluster forms, scales, loses
// a volume, and gets deleted keys back from its backup. The demo fails if an acknowledged write is lost.
//
//	make demo                     on a Kubernetes cluster that it starts on this machine
//	make demo PROVIDER=current    on the cluster of the current kubeconfig
//
// setup.sh builds and installs everything, and script.go lists the steps.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	skipSetup := flag.Bool("skip-setup", false, "do not run test/demo/setup.sh first")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *skipSetup)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "\nThe demo failed: %v\n", err)
		os.Exit(1)
	}
}
