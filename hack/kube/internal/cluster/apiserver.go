package cluster

import "github.com/quorate/quorate/hack/kube/internal/controlplane"

// KillAPIServer ends the apiserver at once, if it runs.
func (c *Cluster) KillAPIServer() error {
	if _, err := c.running(); err != nil {
		return err
	}
	if record, running := c.processes().Find(controlplane.APIServer); running {
		return record.Kill(endTimeout)
	}
	return nil
}

// StartAPIServer starts what the control plane lacks. Unlike Up, it leaves failed nodes as they are.
func (c *Cluster) StartAPIServer() error {
	state, err := c.running()
	if err != nil {
		return err
	}
	plane := c.controlPlane(state)
	if err := plane.Start(); err != nil {
		return err
	}
	return plane.StartProvisioner()
}
