package cluster

// The CPU weights, as multiples of one process's weight. They matter only while the CPUs are busy.
const (
	// Next to compilers the cluster would starve otherwise: leases expire, and etcd keeps electing leaders.
	clusterWeight = 10
	// Within the cluster, a node has 1. The control plane has its own machines in production, and a test that waits for a
	// CPU would measure that wait as a pause of etcd. So each gets more than the three nodes together.
	controlPlaneWeight = 4
	testsWeight        = 4
)

// divideCPU creates the cgroups of the control plane and the tests.
func (c *Cluster) divideCPU() error {
	for path, weight := range map[string]float64{
		c.Layout.CgroupRoot():         clusterWeight,
		c.Layout.ControlPlaneCgroup(): controlPlaneWeight,
		c.Layout.TestsCgroup():        testsWeight,
	} {
		if err := c.Cgroups.Create(path); err != nil {
			return err
		}
		c.Cgroups.Weigh(path, weight)
	}
	return nil
}

// Join gives a test's process and its later children their share of the cluster's CPU time. Down then kills them too.
func (c *Cluster) Join(pid int) error {
	if _, err := c.running(); err != nil {
		return err
	}
	return c.Cgroups.ScheduleIn(c.Layout.TestsCgroup(), pid)
}
