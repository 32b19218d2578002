package member

import (
	"strconv"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// DefaultRepairAfter is the default of spec.repair.after.
	DefaultRepairAfter = 5 * time.Minute
	// maintenanceTime allows a node to be drained, reimaged or replaced, and to boot.
	maintenanceTime = 30 * time.Minute
	// defaultHeartbeat is etcd's own (server/embed/config.go, DefaultConfig.TickMs).
	defaultHeartbeat = 100 * time.Millisecond
)

// RepairAfter returns how long to wait for a member that may come back, or the default.
func RepairAfter(c *v1alpha1.EtcdCluster) time.Duration {
	if r := c.Spec.Repair; r != nil && r.After != nil {
		return r.After.Duration
	}
	return DefaultRepairAfter
}

// RepairAfterMaintenance is RepairAfter for a member whose node was cordoned, whose zone is down, or whose replacement
// would have no room. Only the default differs.
func RepairAfterMaintenance(c *v1alpha1.EtcdCluster) time.Duration {
	if r := c.Spec.Repair; r != nil && r.After != nil {
		return r.After.Duration
	}
	return maintenanceTime
}

// RepairsAutomatically reports whether the operator replaces lost members without being asked.
func RepairsAutomatically(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Repair == nil || ptr.Deref(c.Spec.Repair.Mode, v1alpha1.RepairAutomatic) == v1alpha1.RepairAutomatic
}

// HeartbeatInterval is how often the leader sends to every member, or etcd's default.
func HeartbeatInterval(c *v1alpha1.EtcdCluster) time.Duration {
	if e := c.Spec.Etcd; e != nil && e.HeartbeatInterval != nil {
		return e.HeartbeatInterval.Duration
	}
	return defaultHeartbeat
}

// GivenHeartbeat returns the heartbeat interval in etcd's flags, or 0 if they do not set it.
func GivenHeartbeat(flags []string) time.Duration {
	for _, flag := range flags {
		if ms, given := strings.CutPrefix(flag, "--heartbeat-interval="); given {
			n, _ := strconv.ParseInt(ms, 10, 64) // 0 if it was overwritten with something else
			return time.Duration(n) * time.Millisecond
		}
	}
	return 0
}
