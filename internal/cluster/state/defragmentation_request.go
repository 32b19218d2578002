package state

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// DefragmentationRequest returns the time in the annotation that requests a defragmentation; zero without a valid one.
// It is rounded down to seconds, like the members' records.
func (c *Cluster) DefragmentationRequest() time.Time {
	at, _ := time.Parse(time.RFC3339, c.Object.Annotations[v1alpha1.AnnotationDefragment])
	return at.Truncate(time.Second)
}

// IsDefragmentationRequested reports whether the member still owes the requested defragmentation. A member that joined
// after the request does not, so the annotation can stay in a manifest.
func (c *Cluster) IsDefragmentationRequested(m Member) bool {
	at, last := c.DefragmentationRequest(), m.Defragmentations()
	if at.IsZero() || c.Now.Before(at) || m.Learner || m.dataCreated().After(at) {
		return false
	}
	underWay := last.Target != ""
	failed := m.Defragmentation.Err != "" && m.Defragmentation.Ended.Sub(at) < failedRequestTime
	return last.At.Before(at) || underWay || failed
}

// failedRequestTime is how long a failure counts as one of the requested defragmentation, which is then tried again.
const failedRequestTime = 24 * time.Hour

func (m Member) dataCreated() time.Time {
	switch {
	case m.Volume != nil:
		return m.Volume.Created
	case m.Pod != nil:
		return m.Pod.Created
	default:
		return time.Time{}
	}
}
