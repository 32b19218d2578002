package addons

import (
	"context"

	"github.com/quorate/quorate/hack/kube/internal/build"
	"github.com/quorate/quorate/hack/kube/internal/layout"
)

const diskManifests = `apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disk.quorate.dev}
spec: {attachRequired: true}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: attachable}
provisioner: disk.quorate.dev
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
`

// InstallDisks creates the StorageClass "attachable", and waits until every kubelet has found its driver.
func InstallDisks(ctx context.Context, l layout.Layout, artifacts build.Artifacts) error {
	if err := apply(ctx, l, artifacts, []byte(diskManifests), "-"); err != nil {
		return err
	}
	return wait(ctx, 60, kubectl(l, artifacts, "wait", "nodes", "--all",
		`--for=jsonpath={.metadata.annotations.csi\.volume\.kubernetes\.io/nodeid}`))
}
