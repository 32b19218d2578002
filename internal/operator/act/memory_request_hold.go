package act

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// roomRetry is when the quotas and the node are read again, and policyRetry when a refused dry run is repeated.
	roomRetry, policyRetry = time.Hour, 24 * time.Hour
	// The delay after a failure doubles from firstMemoryRetry up to roomRetry. The status reports it from lastingFailure.
	firstMemoryRetry, lastingFailure = 5 * time.Second, 5 * time.Minute
	// firstCheckTime keeps a webhook that hangs from using up a reconcile.
	firstCheckTime = 5 * time.Second
)

// memoryRefusal is why a Pod's memory request may not be raised, and how long that answer counts.
type memoryRefusal struct {
	why   string
	retry time.Duration
}

func (r *memoryRefusal) Error() string { return r.why }

// memoryHold delays the next change of a Pod's memory request. Its cause outlasts it, so that the status does not
// change with each attempt.
type memoryHold struct {
	why     string
	until   time.Time
	backoff time.Duration
}

// update takes the result of an attempt.
func (h *memoryHold) update(ctx context.Context, err error, now time.Time) {
	switch refusal, refused := errors.AsType[*memoryRefusal](err); {
	case err == nil:
		*h = memoryHold{}
	case refused:
		*h = memoryHold{why: refusal.why, until: now.Add(refusal.retry)}
	default:
		log.FromContext(ctx).Info("Cannot change a memory request yet", "cause", err.Error())
		h.backoff = min(max(2*h.backoff, firstMemoryRetry), roomRetry)
		h.until = now.Add(h.backoff)
		if h.backoff >= lastingFailure {
			h.why = "the attempts keep failing, as the operator's log shows"
		}
	}
}

// memoryHolds has an entry for each Pod whose request was checked or changed. A withdrawal never waits for a raise.
type memoryHolds map[types.UID]*podMemoryHolds

type podMemoryHolds struct{ raise, lower memoryHold }

func (e *Executor) memoryHoldOf(c *state.Cluster, pod types.UID, change steps.MemoryChange) *memoryHold {
	mem := e.memoryOf(c)
	if mem.memoryHolds == nil {
		mem.memoryHolds = memoryHolds{}
	}
	if mem.memoryHolds[pod] == nil {
		mem.memoryHolds[pod] = &podMemoryHolds{}
	}
	if change == steps.RaiseMemory {
		return &mem.memoryHolds[pod].raise
	}
	return &mem.memoryHolds[pod].lower
}

// addMemoryHolds marks the Pods whose memory requests must stay for now, and forgets the Pods that are gone.
func (e *Executor) addMemoryHolds(ctx context.Context, c *state.Cluster) {
	mem, kept := e.memoryOf(c), memoryHolds{}
	for _, m := range c.MembersWith(func(m state.Member) bool { return m.Pod != nil }) {
		if mem.memoryHolds[m.Pod.UID] == nil {
			e.checkFirstMemoryRaise(ctx, c, m)
		}
		if h := mem.memoryHolds[m.Pod.UID]; h != nil {
			r := &m.Pod.MemoryRequest
			kept[m.Pod.UID], r.Refusal, r.RaiseAfter, r.LowerAfter = h, h.raise.why, h.raise.until, h.lower.until
		}
	}
	mem.memoryHolds = kept
}

// checkFirstMemoryRaise finds a refusal before the plan is made. Otherwise the status would lose it for a moment
// whenever the operator restarts.
func (e *Executor) checkFirstMemoryRaise(ctx context.Context, c *state.Cluster, m state.Member) {
	bytes := sizing.NextMemoryRequest(c, m)
	if bytes == 0 || !c.AllVotersHealthy() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, firstCheckTime)
	defer cancel()
	pod, err := readLivePod(ctx, e.writer(c), m.Name, m.Pod.UID)
	if err == nil {
		err = e.checkMemoryRaise(ctx, pod, bytes)
	}
	e.memoryHoldOf(c, m.Pod.UID, steps.RaiseMemory).update(ctx, err, c.Now)
}
