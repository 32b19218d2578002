// Command volume-provisioner provisions and expands local XFS volumes for the PersistentVolumeClaims of the local
// Kubernetes.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/quorate/quorate/hack/kube/internal/storage"
	"github.com/quorate/quorate/hack/kube/internal/volume"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "kubeconfig file of the cluster")
	disks := flag.String("disks", "", "directory for the files behind the volumes")
	mounts := flag.String("mounts", "", "directory below which volumes are mounted")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *kubeconfig, volume.Store{Disks: *disks, Mounts: *mounts}); err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "volume-provisioner:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, kubeconfig string, store volume.Store) error {
	client, err := storage.Connect(kubeconfig)
	if err != nil {
		return err
	}
	return storage.Run(ctx, storage.Provisioner{Store: store},
		&storage.Resizer{Client: client, Provisioner: storage.ProvisionerName, Grow: store.Grow})
}
