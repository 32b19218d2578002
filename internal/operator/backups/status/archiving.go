package status

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// late is how long after its interval an archiver may have stored nothing. It stores at least a head every minute.
const late = 2 * time.Minute

func (v archiveView) noCluster() verdict {
	if v.ClusterExists {
		return no(reasons.NoCluster.With("EtcdCluster " + v.Object.Spec.ClusterName + " has not started").
			Do(reasons.ClusterUnavailable.Action))
	}
	return no(reasons.Of(v1alpha1.ReasonNoCluster).With(fmt.Sprintf(
		"EtcdCluster %s does not exist. Existing backups stay in the store", v.Object.Spec.ClusterName)))
}

// archiving says whether new writes reach the store.
// Invariant: it is not true while an upload fails, nor when nothing has arrived for longer than the archiver may take.
func (v archiveView) archiving(s *v1alpha1.EtcdArchiveStatus) verdict {
	r := v.Report
	switch {
	case v.Hibernated():
		return v.hibernatedLog(s)
	case r == nil:
		return v.notRunning()
	case !r.Blocked && cmp.Or(r.Clock, v.Now).Sub(r.Until) <= late+jobs.ArchiveInterval(v.Object):
		return yes(v1alpha1.ReasonArchived, describeGaps(s.Gaps))
	case v.Stopped != nil:
		return v.notStoring(*v.Stopped, "new writes are not being backed up: ")
	case r.Until.IsZero() && !r.From.IsZero():
		return starting("the archiver is starting")
	case r.Until.IsZero():
		return starting("the first full copy is being stored")
	default:
		return no(backups.Leading(v1alpha1.ReasonNotStored, "", reasons.BackupSlow.With(
			"new writes are not being backed up: an upload or a full copy is slow, and the archiver reports no error").
			Within(stalled)))
	}
}

// stalled is how long an archiver that has worked before may store nothing without requiring action.
const stalled = 10 * time.Minute

// notRunning explains why there is no report.
func (v archiveView) notRunning() verdict {
	const reason, clause = v1alpha1.ReasonArchiverNotRunning, "nothing is being backed up, because the archiver "
	switch p := cmp.Or(v.refused(), v.waiting()); {
	case v.Cluster == nil:
		return v.noCluster()
	case v.Stopped != nil:
		return no(v.Destination().Explain(reason, clause+"keeps crashing: ", *v.Stopped))
	case p != nil:
		return no(backups.Leading(reason, clause+"does not run or respond: ", *p))
	default:
		return starting("the archiver Pod is starting")
	}
}

// notStoring explains a failure to store, which may follow from the state of the cluster.
func (v archiveView) notStoring(f backups.Failure, clause string) verdict {
	ofCluster := f.MayBeOfCluster()
	switch {
	case ofCluster && v.Cluster == nil:
		return v.noCluster()
	case ofCluster && meta.IsStatusConditionFalse(v.Cluster.Status.Conditions, v1alpha1.ConditionAvailable):
		return no(reasons.ClusterUnavailable.With(fmt.Sprintf("nothing is backed up, because EtcdCluster %s is not "+
			"available: %s", v.Object.Spec.ClusterName, f.Message)))
	default:
		return no(v.Destination().Explain(v1alpha1.ReasonNotStored, clause, f))
	}
}

// bufferProblems goes before the advice for the cause, which may be an edit or a new Pod.
func (v archiveView) bufferProblems(archiving verdict) reasons.Problems {
	b := v.Buffer()
	if b == nil || archiving.status == metav1.ConditionTrue { // the upload is under way
		return nil
	}
	do := reasons.KeepArchiver
	if secret := jobs.MountedCredentials(&b.Pod.Spec); secret != "" {
		do = do.And(reasons.UpdateMountedSecret.With(secret))
	}
	what := fmt.Sprintf("the cluster is down, and Pod %s may have the only copy of the writes up to revision %d: %s",
		b.Pod.Name, b.Received, archiving.Message)
	return reasons.Problems{reasons.Of(v1alpha1.ReasonNotStored).With(what).About(b.Pod.Name).Within(0).
		Do(do.And(reasons.GiveUpBuffer.With(b.Pod.Namespace, b.Pod.Name)))}
}
