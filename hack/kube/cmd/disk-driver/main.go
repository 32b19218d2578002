// Command disk-driver is the CSI driver behind the StorageClass "attachable" of the local Kubernetes.
package main

import (
	"context"
	"flag"
	"log"

	"github.com/quorate/quorate/hack/kube/internal/csi"
	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/storage"
	"github.com/quorate/quorate/hack/kube/internal/volume"
)

func main() {
	dir := flag.String("dir", "", "state directory of the cluster")
	workers := flag.Int("workers", 0, "number of nodes")
	flag.Parse()
	ctx, l := context.Background(), layout.Layout{Dir: *dir}
	client, err := storage.Connect(l.Kubeconfig())
	if err != nil {
		log.Fatal(err)
	}
	disks := &csi.Disks{Store: volume.Store{Disks: l.Disks(), Mounts: l.Volumes()}}
	for n := range *workers {
		go func() { log.Fatal(disks.ServeNode(ctx, l, layout.NodeName(n+1))) }()
	}
	go disks.RunAttacher(ctx, client)
	log.Fatal(storage.Run(ctx, disks, &storage.Resizer{Client: client, Provisioner: csi.DriverName, Grow: disks.Grow}))
}
