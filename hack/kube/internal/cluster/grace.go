package cluster

import (
	"fmt"

	"github.com/quorate/quorate/hack/kube/internal/controlplane"
)

const (
	// DefaultNodeGrace is how many seconds Kubernetes 1.32 and later call a silent node ready.
	DefaultNodeGrace = 50
	// minNodeGrace is three heartbeats of a kubelet.
	minNodeGrace = 12
)

// SetNodeGrace changes after how many seconds a silent node is NotReady. That is a flag of the controller manager,
// which is restarted if it runs.
func (c *Cluster) SetNodeGrace(seconds int) error {
	if seconds < minNodeGrace {
		return fmt.Errorf("the grace period must be at least %d seconds, got %d", minNodeGrace, seconds)
	}
	state, err := c.running()
	if err != nil || state.NodeGrace == seconds {
		return err
	}
	_, wasRunning := c.processes().Find(controlplane.ControllerManager)
	if err := c.kill(controlplane.ControllerManager); err != nil {
		return err
	}
	state.NodeGrace = seconds
	if err := c.saveState(state); err != nil || !wasRunning {
		return err
	}
	return c.controlPlane(state).StartControllerManager()
}
