package sim

import (
	"testing"
	"time"
)

// nodePool is a world with nodes in zones, and zonal disks that take time to move.
type nodePool struct {
	*advised

	// victim is the node that a case's events are about, once one has chosen it.
	victim string
}

func newNodePool(t *testing.T, h hardware) *nodePool {
	t.Helper()
	p := &nodePool{advised: emptyWorld(t, len(h.zones))}
	var disks cloud
	if h.zonalDisks {
		disks = cloud{attach: 10 * time.Second, detach: 15 * time.Second, forcedDetach: 6 * time.Minute}
	}
	p.kube.enterCloud(disks, false)
	p.kube.install(h)
	return p
}
