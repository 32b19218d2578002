package reasons

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// createIt is about an object whose name cannot be changed in the spec.
const createIt = "Create it. If its name is wrong, delete this object and create it again"

// archives has the reasons for which an EtcdArchive, EtcdBackup or EtcdUser is not Ready, with how long each may end by
// itself, and what ends it where the condition does not say so.
var archives = map[string]Cause{
	v1alpha1.ReasonNoCluster:          {Passes: unknown, Do: createIt},
	v1alpha1.ReasonNoArchive:          {Passes: applied, Do: createIt},
	v1alpha1.ReasonArchiverNotRunning: {Passes: applied, Do: "End what the message names"},
	v1alpha1.ReasonNotStored:          {Passes: applied, Do: "Correct spec.destination or its Secret, or start the store"},
	v1alpha1.ReasonNotApplied:         {Do: "Correct the spec"},
	v1alpha1.ReasonBadSchedule:        {Do: "Correct spec.snapshots.schedule"},
	v1alpha1.ReasonSnapshotMissing:    {Passes: unknown},
	v1alpha1.ReasonRehearsalFailed:    {Do: "Restore it by hand to see why: docs/operate/archive.md"},
	v1alpha1.ReasonRetrying:           {Passes: unknown},
	v1alpha1.ReasonNothingStored:      {},

	v1alpha1.ReasonNotPermitted:           {Passes: applied},
	v1alpha1.ReasonOwnershipConflict:      {Passes: applied},
	v1alpha1.ReasonAuthenticationDisabled: {Passes: applied},
	v1alpha1.ReasonUserExists:             {},
	v1alpha1.ReasonNameTooLong:            {},
	v1alpha1.ReasonNoCertificate:          {Passes: unknown},
}

// OfArchive is the status of an EtcdArchive, EtcdBackup or EtcdUser in the same form as that of a cluster: its waits,
// and the condition that sums them up.
func OfArchive(now time.Time, ready metav1.Condition, before []v1alpha1.Wait) ([]v1alpha1.Wait, metav1.Condition) {
	var all []Trouble
	if cause, known := archives[ready.Reason]; known && ready.Status != metav1.ConditionTrue {
		cause.Reason, cause.Says = ready.Reason, "%s"
		all = []Trouble{{Cause: &cause, About: ready.Message}}
	}
	waits := Waits(now, all, before)
	return waits, ActionRequired(waits)
}
