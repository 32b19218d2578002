package act

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

// reportRefusalAfter is how long etcd must keep rejecting a change before that is reported. A few seconds are normal,
// until members have been connected for 5 s or a learner is in sync.
const reportRefusalAfter = 30 * time.Second

// refusedMembershipChange records which membership change etcd rejects, and when that began.
type refusedMembershipChange struct {
	step        string
	first, last time.Time
}

// recordAndCheckOverdue records a refusal, and reports whether the step has been refused for reportRefusalAfter. The
// time starts again if no refusal was recorded for that long.
func (r *refusedMembershipChange) recordAndCheckOverdue(step string, now time.Time) bool {
	if r.step != step || now.Sub(r.last) >= reportRefusalAfter {
		r.step, r.first = step, now
	}
	r.last = now
	return now.Sub(r.first) >= reportRefusalAfter
}

// isTemporaryEtcdRefusal reports whether etcd rejected a membership change only for now, so that a retry may succeed.
func isTemporaryEtcdRefusal(err error) bool {
	return errors.Is(err, etcd.ErrLater) || errors.Is(err, etcd.ErrTooManyLearners)
}

// explainLastingRefusal converts the error to one that shows in the status, if etcd has rejected the step for a long
// time.
func (e *Executor) explainLastingRefusal(c *state.Cluster, step steps.Step, err error) error {
	if !isTemporaryEtcdRefusal(err) || !e.memoryOf(c).refusedMembershipChange.recordAndCheckOverdue(step.String(), c.Now) {
		return err
	}
	// The member that was asked is left out: it changes with the leader, and the status would be written each time.
	_, reason, _ := strings.Cut(err.Error(), "etcdserver: ")
	return &RefusedError{Cause: err, Problems: reasons.Problems{reasons.Wait(v1alpha1.ReasonWaiting,
		fmt.Sprintf("etcd temporarily rejects the request to %s (%q)", step, cmp.Or(reason, err.Error())))}}
}
