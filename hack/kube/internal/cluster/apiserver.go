package cluster

import "github.com/quorate/quorate/hack/kube/internal/controlplane"

// KillAPIServer ends the apiserver at once, if it runs.
func (c *Cluster) KillAPIServer() error { return c.kill(controlplane.APIServer) }

// KillControlPlane ends all processes of the control plane. Its data stays.
func (c *Cluster) KillControlPlane() error { return c.kill(controlplane.Processes()...) }

func (c *Cluster) kill(names ...string) error {
	if _, err := c.running(); err != nil {
		return err
	}
	for _, name := range names {
		if record, running := c.processes().Find(name); running {
			if err := record.Kill(endTimeout); err != nil {
				return err
			}
		}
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
