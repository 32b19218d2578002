package view

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// nearLimit is the share of a limit from which its use stands out.
	nearLimit = 0.8
	// reservedFiles are the file descriptors that etcd keeps from clients (server/embed/etcd.go, reservedInternalFDNum).
	reservedFiles = 150

	fixExpiries = "Each expired lease is a write that clients wait behind, until all are gone. To prevent it, share " +
		"one lease between keys, and vary the TTLs: kubectl quorate explain clients/many-leases-expire-together"
	fixLogins = "Each login hashes a password, which takes far more CPU than a request. Reuse one client and its token, " +
		"or use only the certificate: kubectl quorate explain clients/a-login-for-each-request"
	fixConnections = "Each connection takes memory, and at the limit new clients hang. Look for an application that " +
		"does not close its clients: kubectl quorate explain clients/too-many-open-connections"
	fixStall    = "Check the volume, the node and the MTU of the stalled member: kubectl quorate explain MemberSlow"
	fixWatchers = "Each watcher takes memory. If their number keeps growing, an application does not cancel its " +
		"watches: kubectl quorate explain clients/too-many-watchers"
)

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
	return applying(
		finding{l.CPULimit > 0 && l.CPU >= nearLimit*l.CPULimit, "is at or near its CPU limit (" + l.CPUText() + ")"},
		finding{l.Fsync > 0.2, "needs up to " + Latency(l.Fsync) + " per disk write"},
		finding{l.CPULimit == 0 && l.CPU >= 1, "uses " + Cores(l.CPU) + " of CPU"},
		finding{
			l.MemoryLimit > 0 && float64(l.Memory) >= nearLimit*float64(l.MemoryLimit),
			"is at or near its memory limit (" + l.MemoryText() + ")",
		},
		finding{l.SlowRequests > 1, "has " + Rate(l.SlowRequests) + " slow requests/s"},
		finding{l.Pending >= 50, fmt.Sprintf("has %d writes waiting", l.Pending)},
		finding{l.Requests >= 500, "serves " + Rate(l.Requests) + " requests/s"},
		finding{l.Sent >= 5<<20, "sends " + Throughput(l.Sent) + " to clients"},
		finding{l.Events >= 1000, "sends " + Rate(l.Events) + " watch events/s"},
	)
}

// fixable is a finding with a usual cause. If it applies, the fix is added to the cluster's.
func (c *Cluster) fixable(applies bool, text, fix string) finding {
	if applies && !slices.Contains(c.Fixes, fix) {
		c.Fixes = append(c.Fixes, fix)
	}
	return finding{applies, text}
}

// memberStrain says what stands out about one member, starting with what makes its clients fail.
func (c *Cluster) memberStrain(m Member) []string {
	l := m.Load
	if l == nil {
		return applying(c.fixable(m.DiskStalled, "answers small requests, but not with its metrics: its disk is hung or "+
			"very slow, a defragmentation or a very large write is running, or large packets are lost (MTU)", fixStall))
	}
	fewFilesLeft := l.FileLimit > 0 && float64(l.OpenFiles) >= nearLimit*float64(l.FileLimit-reservedFiles)
	return append(applying(
		c.fixable(m.DiskStalled, "has a hung or very slow disk (entries are waiting, and no write finished in "+
			Age(m.progress.Span)+")", fixStall),
		finding{m.HandshakeLate, "did not accept a new connection in time, so new clients may fail"},
		c.fixable(fewFilesLeft || l.OpenFiles >= 1000,
			fmt.Sprintf("has %d open connections and files (the limit is %d)", l.OpenFiles, l.FileLimit), fixConnections),
		c.fixable(l.Watchers >= 1000 || l.SlowWatchers >= 10,
			fmt.Sprintf("has %d watchers, %d of them behind", l.Watchers, l.SlowWatchers), fixWatchers),
	), l.strain()...)
}

// sharedStrain says what stands out in the writes, leases and logins of the whole cluster.
func (c *Cluster) sharedStrain() []string {
	l, d, fills := c.total(), c.mostCurrent().Database, time.Duration(0)
	if d != nil && d.Quota > d.InUse && l.Written > float64(d.Quota-d.InUse)/time.Hour.Seconds() {
		fills = time.Duration(float64(d.Quota-d.InUse) / l.Written * float64(time.Second))
	}
	logins := l.Calls["Authenticate"]
	return applying(
		c.fixable(l.Expiries >= 50, "many leases expire together: "+Rate(l.Expiries)+"/s", fixExpiries),
		c.fixable(logins >= 3, "clients make "+Rate(logins)+" password logins/s for "+Rate(max(0, l.Requests-logins))+
			" other requests/s", fixLogins),
		finding{fills > 0, "clients write " + Throughput(l.Written) + ", which fills the quota in " + Age(fills) +
			" unless it is compacted"},
		finding{fills == 0 && l.Writes >= 200, "clients make " + Rate(l.Writes) + " writes/s"},
		finding{l.Grants >= 20, "clients create " + Rate(l.Grants) + " leases/s"},
		finding{l.Leases >= 5000, fmt.Sprintf("clients hold at least %d leases", l.Leases)},
	)
}

// setBusy lists what stands out in the load. A cluster that is busy or rejects clients is not one with nothing to do.
func (c *Cluster) setBusy() {
	if len(c.Measured()) > 0 {
		c.Busy = c.sharedStrain()
	}
	for _, m := range c.Members {
		if own := c.memberStrain(m); len(own) > 0 {
			c.Busy = append(c.Busy, m.Name+" "+strings.Join(own, ", and "))
		}
	}
	switch {
	case !slices.Contains([]string{nothingToDo, NothingUrgent, notYet}, c.Advice):
	case len(c.Rejected)+len(c.Fixes) > 0:
		c.Advice = "see the details and what to do: " + c.TopCommand()
	case len(c.Busy) > 0 && c.Advice != notYet:
		c.Advice = "if that is not expected, find the cause: " + c.TopCommand()
	}
}
