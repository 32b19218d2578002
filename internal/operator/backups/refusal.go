package backups

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/dryrun"
)

// Rejects reports whether the answer to the creation of a backup Pod, or to its dry run, is worth reporting as the
// reason why there is no such Pod. That includes an exceeded quota.
func Rejects(err error) bool {
	answer := dryrun.Classify(err)
	return answer == dryrun.Refused || answer == dryrun.OverQuota || answer == dryrun.NamespaceGone
}

// OfRefusal explains an object that the API server rejects, as for a member's Pod. It returns nil for nil.
func OfRefusal(err error, cluster string) *reasons.Problem {
	if err == nil {
		return nil
	}
	p := reasons.OfError(err)
	if p.Cause == reasons.Failed {
		p = reasons.NotApplied.With(err.Error())
	}
	return new(reasons.ForBackupPod(p, cluster))
}

// Refusals are Kubernetes' answers to the writes and dry runs of a plan. The zero value means that all went well.
type Refusals struct {
	// Write is why an object was not created or updated.
	Write *reasons.Problem
	// CronJobUnchanged means that the archive's CronJob is not as planned.
	CronJobUnchanged bool
	// ArchiverPod and JobPod are why the Deployment and a Job get no Pod.
	ArchiverPod, JobPod *reasons.Problem
	// Postponed is the quota that has no room for a Job that can wait.
	Postponed *reasons.Problem
	// Overridden names the values that admission or another owner does not let the operator set.
	Overridden reasons.Problems
}
