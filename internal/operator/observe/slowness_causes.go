package observe

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// slowTime is where an fsync, a round trip or a read begins to be slow. A commit writes many pages, and gets
	// slowCommit. A member that is no outlier must take sharedFactor times as long to be reported.
	slowTime     = 50 * time.Millisecond
	slowCommit   = 250 * time.Millisecond
	sharedFactor = 3
	// outlierFactor is how many times slower than the others an outlier is.
	outlierFactor = 5
	// throttledPercent of its CPU limit, on average, means that a member often reaches the limit.
	throttledPercent = 75

	// patience is how long a member must be slow.
	patience = 20 * time.Second
	// sharedPatience is longer, because a busy machine slows all members now and then.
	sharedPatience = time.Minute
	// networkPatience is longer than one pause shows in etcd's round trips, which are a moving average.
	networkPatience = 90 * time.Second
)

// finding is what one reading shows; zero if nothing is slow.
type finding struct {
	state.Slowness

	patience time.Duration
}

// comparison is one voter among all of them.
type comparison struct {
	c      *state.Cluster
	m      state.Member
	speeds map[uint64]speed
}

// find returns the most likely cause. Throttling comes first, because it also stretches the times that a member
// measures. Otherwise a cause that sets the member apart comes before one that all have.
func (v comparison) find() finding {
	if cpu := v.cpu(); cpu.Cause != "" {
		return cpu
	}
	var found finding
	for _, f := range []finding{v.fsync(), v.commit(), v.network()} {
		if found.Cause == "" || f.Outlier && !found.Outlier {
			found = f
		}
	}
	return found
}

func (v comparison) own() speed { return v.speeds[v.m.ID] }

func (v comparison) others() []state.Member {
	return slices.DeleteFunc(v.c.Voters(), func(m state.Member) bool { return m.ID == v.m.ID })
}

// affectsRequests reports whether the operator has recently had to wait for the member.
func (v comparison) affectsRequests() bool { return v.c.Now.Sub(v.own().lagged) <= lagMemory }

// isMajority reports whether that many of the other voters could serve without the member.
func (v comparison) isMajority(others int) bool { return others >= quorum.Majority(len(v.c.Voters())) }

// cpu finds throttling. The load that throttles a member would throttle any other with a similar limit, so it is only
// an outlier if the others have far higher limits.
func (v comparison) cpu() finding {
	s := v.own()
	if s.fresh.window == 0 || s.cpuLimit == 0 || 100*s.millicores < throttledPercent*s.cpuLimit || !v.affectsRequests() {
		return finding{}
	}
	roomy := slices.DeleteFunc(v.others(), func(m state.Member) bool {
		return m.Pod == nil || m.Pod.CPULimit != 0 && m.Pod.CPULimit < outlierFactor*s.cpuLimit
	})
	detail := fmt.Sprintf("is throttled: it uses %dm of CPU, and its limit is %dm", s.millicores, s.cpuLimit)
	return finding{state.Slowness{Cause: v1alpha1.SlowCPU, Detail: detail, Outlier: v.isMajority(len(roomy))}, patience}
}

func (v comparison) fsync() finding {
	return v.disk("an fsync", v.own().fresh.fsync, slowTime, func(s speed) time.Duration { return s.fsync })
}

func (v comparison) commit() finding {
	return v.disk("a commit", v.own().fresh.commit, slowCommit, func(s speed) time.Duration { return s.commit })
}

func (v comparison) disk(what string, fresh bool, limit time.Duration, of func(speed) time.Duration) finding {
	if !fresh {
		return finding{}
	}
	var others []time.Duration
	for _, m := range v.others() {
		if took := of(v.speeds[m.ID]); took > 0 {
			others = append(others, took)
		}
	}
	return v.compare(v1alpha1.SlowDisk, "has a slow disk: "+what, of(v.own()), others, limit, sharedFactor*limit)
}

// network compares how long the others wait for the member with how long they wait for each other. It needs no metrics
// of the member itself, which a bad link may not deliver. Members that are far apart have a longer heartbeat.
func (v comparison) network() finding {
	var to, among []time.Duration
	for _, from := range v.others() {
		trips := v.speeds[from.ID].roundTrips
		if trips[v.m.ID] > 0 {
			to = append(to, trips[v.m.ID])
		}
		var rest []time.Duration
		for _, other := range v.others() {
			if trips[other.ID] > 0 {
				rest = append(rest, trips[other.ID])
			}
		}
		if len(rest) > 0 {
			among = append(among, slices.Min(rest))
		}
	}
	if !v.isMajority(len(to)) || !v.affectsRequests() {
		return finding{}
	}
	limit := max(slowTime, member.HeartbeatInterval(v.c.Object)/2)
	least, suspicion := limit, v.own().outlier
	// Losses make the averages swing widely. One peer that reaches the limit starts a suspicion, which half of it keeps.
	if slices.Max(to) >= limit || suspicion.readings > 0 && suspicion.verdict.Cause == "" {
		least /= 2
	}
	found := v.compare(v1alpha1.SlowNetwork, "has a slow or lossy network link: a round trip to it", slices.Min(to), among,
		least, sharedFactor*limit)
	found.patience = networkPatience
	return found
}

// compare judges the member's time against the median of the others. Of two middle values it takes the worse one, so at
// most a minority can be outliers, and a machine that slows most members produces none.
func (v comparison) compare(
	cause v1alpha1.SlowCause, what string, own time.Duration, others []time.Duration, limit, shared time.Duration,
) finding {
	found := finding{state.Slowness{Cause: cause, Detail: what + " takes " + milliseconds(own)}, sharedPatience}
	if len(others) > 0 {
		median := slices.Sorted(slices.Values(others))[len(others)/2]
		found.Detail += ", compared with " + milliseconds(median) + " for the other members"
		found.Outlier = v.isMajority(len(others)) && own >= outlierFactor*median
	}
	switch {
	case found.Outlier && own >= limit:
		found.patience = patience
	case own < shared:
		return finding{}
	}
	return found
}

func milliseconds(d time.Duration) string { return fmt.Sprintf("%d ms", max(1, d.Milliseconds())) }
