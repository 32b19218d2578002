package observe

import (
	"context"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// suspectAfter is how long a Pod must have been unready before its process is checked. A normal start takes less time,
// so the check does not delay it.
const suspectAfter = 10 * time.Second

// unreadyPeriod is one period in which a container is not ready.
type unreadyPeriod struct {
	container string
	since     int64
}

// livenessResults are the results of the last checks whether unready etcd processes are hung or only busy.
type livenessResults map[unreadyPeriod]state.UnresponsiveProcess

// readLiveness distinguishes hung processes from busy ones, among the members that are running but do not respond.
func (o *Observer) readLiveness(ctx context.Context, c *state.Cluster) {
	before, kept := o.memoryOf(c).livenessResults, livenessResults{}
	var wg sync.WaitGroup
	for i := range c.Members {
		if m := &c.Members[i]; mayBeHung(c, *m) {
			wg.Go(func() { m.Process = o.probeProcessLiveness(ctx, c.Now, m.Pod) })
		}
	}
	wg.Wait()
	for i := range c.Members {
		if m := &c.Members[i]; m.Process != (state.UnresponsiveProcess{}) {
			key := unreadyPeriod{m.Pod.ContainerID, m.Pod.NotReadySince.UnixNano()}
			m.Process.HungSince = earliestContinuousStart(before[key].HungSince, m.Process.HungSince)
			m.Process.EmptySince = earliestContinuousStart(before[key].EmptySince, m.Process.EmptySince)
			kept[key] = m.Process
		}
	}
	o.memoryOf(c).livenessResults = kept
}

// earliestContinuousStart returns when a condition became true, given its start times from the last check and from this
// one.
func earliestContinuousStart(before, now time.Time) time.Time {
	if before.IsZero() || now.IsZero() {
		return now
	}
	return before
}

// mayBeHung reports whether both the kubelet and the operator get no answer from an etcd that has finished starting.
func mayBeHung(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	if p == nil || !p.Running || p.Loading || p.Terminating || p.Ready || p.IP == "" || m.Probe.Answered {
		return false
	}
	n, known := c.Nodes[p.Node]
	return (!known || n.Ready) && !p.NotReadySince.IsZero() && c.Now.Sub(p.NotReadySince) >= suspectAfter
}

func (o *Observer) probeProcessLiveness(ctx context.Context, now time.Time, p *state.Pod) state.UnresponsiveProcess {
	address := net.JoinHostPort(p.IP, strconv.Itoa(metadata.MetricsPort))
	switch l := o.Prober.ReadLiveness(ctx, address, member.LivenessPath); {
	case l.Hung:
		return state.UnresponsiveProcess{HungSince: now}
	case l.Defragmenting:
		return state.UnresponsiveProcess{Busy: "defragmenting its database"}
	case l.Snapshot:
		return state.UnresponsiveProcess{Busy: "receiving a snapshot"}
	case l.Empty:
		return state.UnresponsiveProcess{EmptySince: now, Leaderless: l.Leaderless}
	default:
		return state.UnresponsiveProcess{Leaderless: l.Leaderless}
	}
}
