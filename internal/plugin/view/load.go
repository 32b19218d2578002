package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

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
	// Grants are new leases. Leases is how many more were granted than revoked since the member started.
	Grants float64 `json:"leaseGrants"`
	Leases int64   `json:"leases"`
}

// RoundTrip is the time to a peer and back. Unless it is Current, it is the mean since the member started.
type RoundTrip struct {
	Seconds float64 `json:"seconds"`
	Current bool    `json:"current,omitempty"`
}

// limitedBy returns the load with the limits of the member's Pod.
func (l *Load) limitedBy(pod *corev1.Pod) *Load {
	if l == nil || pod == nil {
		return l
	}
	limited := *l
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

// finding is a sentence that applies if a figure stands out.
type finding struct {
	applies bool
	text    string
}

func applying(findings ...finding) []string {
	var list []string
	for _, f := range findings {
		if f.applies {
			list = append(list, f.text)
		}
	}
	return list
}

// strain says what stands out in a member's own load. The thresholds only decide what is worth a look.
func (l Load) strain() []string {
	const nearLimit = 0.8
	return applying(
		finding{l.Fsync > 0.2, "needs up to " + Latency(l.Fsync) + " per disk write"},
		finding{l.CPULimit > 0 && l.CPU >= nearLimit*l.CPULimit, "is near its CPU limit (" + l.CPUText() + ")"},
		finding{l.CPULimit == 0 && l.CPU >= 1, "uses " + Cores(l.CPU) + " of CPU"},
		finding{
			l.MemoryLimit > 0 && float64(l.Memory) >= nearLimit*float64(l.MemoryLimit),
			"is near its memory limit (" + l.MemoryText() + ")",
		},
		finding{l.SlowRequests > 1, "has " + Rate(l.SlowRequests) + " slow requests/s"},
		finding{l.Pending >= 50, fmt.Sprintf("has %d writes waiting", l.Pending)},
		finding{l.Requests >= 500, "serves " + Rate(l.Requests) + " requests/s"},
		finding{l.Sent >= 5<<20, "sends " + Throughput(l.Sent) + " to clients"},
		finding{l.Watchers >= 1000 || l.SlowWatchers >= 10, fmt.Sprintf("has %d watchers, %d of them behind", l.Watchers,
			l.SlowWatchers)},
		finding{l.Events >= 1000, "sends " + Rate(l.Events) + " watch events/s"},
	)
}

// sharedStrain says what stands out in the writes and leases, which are the same on all members.
func (m Member) sharedStrain() []string {
	l, fills := m.Load, time.Duration(0)
	if d := m.Database; d != nil && d.Quota > d.InUse && l.Written > float64(d.Quota-d.InUse)/time.Hour.Seconds() {
		fills = time.Duration(float64(d.Quota-d.InUse) / l.Written * float64(time.Second))
	}
	return applying(
		finding{fills > 0, "clients write " + Throughput(l.Written) + ", which fills the quota in " + Age(fills) +
			" unless it is compacted"},
		finding{fills == 0 && l.Writes >= 200, "clients make " + Rate(l.Writes) + " writes/s"},
		finding{l.Grants >= 20, "clients create " + Rate(l.Grants) + " leases/s"},
		finding{l.Leases >= 5000, fmt.Sprintf("clients hold at least %d leases", l.Leases)},
	)
}

// Measured returns the members whose load is known.
func (c Cluster) Measured() []Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m Member) bool { return m.Load == nil })
}

// setBusy lists what stands out in the load. A busy cluster is not one with nothing to do.
func (c *Cluster) setBusy() {
	for i, m := range c.Measured() {
		if i == 0 {
			c.Busy = m.sharedStrain()
		}
		refuses := applying(finding{m.HandshakeLate, "did not accept a new connection in time, so new clients may fail"})
		if own := append(refuses, m.Load.strain()...); len(own) > 0 {
			c.Busy = append(c.Busy, m.Name+" "+strings.Join(own, ", and "))
		}
	}
	if len(c.Busy) > 0 && (c.Advice == nothingToDo || c.Advice == NothingUrgent) {
		c.Advice = "if that is not expected, find the cause: " + c.TopCommand()
	}
}

// TopCommand shows the details of the cluster's load.
func (c Cluster) TopCommand() string { return "kubectl quorate top " + c.Name + " -n " + c.Namespace }

// loadSummary is the load of all members in one line; empty if it is unknown.
func (c Cluster) loadSummary() string {
	var all Load
	for _, m := range c.Measured() {
		all.Requests, all.Sent = all.Requests+m.Load.Requests, all.Sent+m.Load.Sent
		all.Writes, all.Watchers = max(all.Writes, m.Load.Writes), all.Watchers+m.Load.Watchers
	}
	if len(c.Measured()) == 0 {
		return ""
	}
	return fmt.Sprintf("%s requests/s, %s writes/s, %s sent, %d watchers. If clients are slow: %s", Rate(all.Requests),
		Rate(all.Writes), Throughput(all.Sent), all.Watchers, c.TopCommand())
}
