package view

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// Load is what a member did between two readings of its metrics. Rates are per second, and times are in seconds.
type Load struct {
	// Requests are the finished gRPC calls, and Calls the same by method.
	Requests float64            `json:"requests"`
	Calls    map[string]float64 `json:"calls,omitempty"`
	// SlowRequests took longer than warning-apply-duration (100 ms) to execute. Pending writes wait to be committed.
	SlowRequests float64 `json:"slowRequests"`
	Pending      int64   `json:"pending"`
	// Writes and the bytes Written are the whole cluster's, because every member applies all of them.
	Writes  float64 `json:"writes"`
	Written float64 `json:"writtenBytes"`
	// Deletes are the part of Writes that removed a key.
	Deletes float64 `json:"deletes"`
	// Sent and Received are the bytes to and from clients.
	Sent     float64 `json:"sentBytes"`
	Received float64 `json:"receivedBytes"`
	// Fsync of the log and Commit of the database are 99th percentiles; 0 without writes.
	Fsync  float64 `json:"fsyncSeconds,omitempty"`
	Commit float64 `json:"commitSeconds,omitempty"`
	// RoundTrips are by the peer's member ID.
	RoundTrips map[string]RoundTrip `json:"roundTrips,omitempty"`
	// Elections are the leader changes since the member started.
	Elections int64 `json:"elections"`
	// CPU is in cores, and Memory in bytes. A limit of 0 means that there is none.
	CPU         float64 `json:"cpu"`
	CPULimit    float64 `json:"cpuLimit,omitempty"`
	Memory      int64   `json:"memoryBytes"`
	MemoryLimit int64   `json:"memoryLimitBytes,omitempty"`
	// SlowWatchers are the Watchers that have fallen behind. Events are sent to watchers.
	Watchers     int64   `json:"watchers"`
	SlowWatchers int64   `json:"slowWatchers"`
	Events       float64 `json:"events"`
	// WatchRequests create or cancel a watch, or ask for its progress.
	WatchRequests float64 `json:"watchRequests"`
	// Grants are new leases. Leases is how many more were granted than revoked since the member started.
	Grants float64 `json:"leaseGrants"`
	Leases int64   `json:"leases"`
	// Expiries are leases that ran out. Only the leader counts them.
	Expiries float64 `json:"leaseExpiries"`
	// OpenFiles are file descriptors: one for each connection, and a few dozen of etcd's own.
	OpenFiles int64 `json:"openFiles"`
	FileLimit int64 `json:"fileLimit,omitempty"`
}

// RoundTrip is how long etcd's probe of a peer takes. Every other probe opens a new connection, so that is at least
// twice the network's round trip (rafthttp/transport.go).
// Unless it is Current, it is the mean since the member started.
type RoundTrip struct {
	Seconds float64 `json:"seconds"`
	Current bool    `json:"current,omitempty"`
}

// limitedBy returns a copy of the load with the limits of the member's Pod.
func (l *Load) limitedBy(pod *corev1.Pod) *Load {
	if l == nil {
		return nil
	}
	limited := *l
	if pod == nil {
		return &limited
	}
	for _, c := range pod.Spec.Containers {
		if limits := c.Resources.Limits; c.Name == member.EtcdContainer {
			limited.CPULimit, limited.MemoryLimit = limits.Cpu().AsApproximateFloat64(), limits.Memory().Value()
		}
	}
	return &limited
}

// CPUText is the CPU use, with the limit if there is one.
func (l Load) CPUText() string {
	if l.CPULimit == 0 {
		return Cores(l.CPU)
	}
	return Cores(l.CPU) + " of " + Cores(l.CPULimit)
}

// MemoryText is the memory use, with the limit if there is one.
func (l Load) MemoryText() string {
	if l.MemoryLimit == 0 {
		return Bytes(l.Memory)
	}
	return Bytes(l.Memory) + " of " + Bytes(l.MemoryLimit)
}

// FilesText is the number of open connections and files, with the limit.
func (l Load) FilesText() string { return fmt.Sprintf("%d of %d", l.OpenFiles, l.FileLimit) }

// Cores formats CPU as Kubernetes does.
func Cores(cores float64) string { return fmt.Sprintf("%.0fm", 1000*cores) }

// Rate formats a number per second, without the unit.
func Rate(n float64) string {
	if n < 10 && n > 0 {
		return fmt.Sprintf("%.1f", n)
	}
	return fmt.Sprintf("%.0f", n)
}

// Throughput formats bytes per second.
func Throughput(bytes float64) string { return Bytes(int64(bytes)) + "/s" }

// Latency formats seconds as milliseconds.
func Latency(seconds float64) string { return Rate(1000*seconds) + " ms" }

// Measured returns the members whose load is known.
func (c Cluster) Measured() []Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m Member) bool { return m.Load == nil })
}

// TopCommand shows the details of the cluster's load.
func (c Cluster) TopCommand() string { return "kubectl quorate top " + c.Name + " -n " + c.Namespace }

// mostCurrent is the measured member that had the least to catch up on, so that what it applied was new.
func (c Cluster) mostCurrent() Member {
	return slices.MaxFunc(c.Measured(), func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.progress.Applied, b.progress.Applied), cmp.Compare(a.Load.Writes, b.Load.Writes))
	})
}

// total is the load that clients put on the whole cluster. At least one member must be measured.
func (c Cluster) total() Load {
	l := c.mostCurrent().Load
	all := Load{Writes: l.Writes, Written: l.Written, Grants: l.Grants, Calls: map[string]float64{}}
	for _, m := range c.Measured() {
		all.Requests, all.Sent = all.Requests+m.Load.Requests, all.Sent+m.Load.Sent
		all.Expiries, all.Watchers = all.Expiries+m.Load.Expiries, all.Watchers+m.Load.Watchers
		if !m.DiskStalled {
			all.Leases = max(all.Leases, m.Load.Leases)
		}
		for method, calls := range m.Load.Calls {
			all.Calls[method] += calls
		}
	}
	if all.Expiries > 0 { // etcd counts the keys of an expired lease as deletes
		all.Writes -= max(0, l.Deletes-all.Calls["DeleteRange"])
	}
	return all
}

// loadSummary is the load of all members in one line; empty if it is unknown.
func (c Cluster) loadSummary() string {
	if len(c.Measured()) == 0 {
		return ""
	}
	all := c.total()
	return fmt.Sprintf("%s requests/s, %s writes/s, %s sent, %d watchers. If clients are slow: %s", Rate(all.Requests),
		Rate(all.Writes), Throughput(all.Sent), all.Watchers, c.TopCommand())
}
