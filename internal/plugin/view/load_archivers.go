package view

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

// watchOverhead is about how many bytes a watch response has besides the key and the value.
const watchOverhead = 50

// discountArchivers takes the watch of each continuous backup out of the clients' load.
func (c *Cluster) discountArchivers(k Known) {
	for _, a := range k.Archives {
		if a.Namespace == c.Namespace && a.Spec.ClusterName == c.Name && a.Spec.Snapshots == nil &&
			meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionArchiving) {
			c.discountArchiver()
		}
	}
}

// discountArchiver subtracts one watch of all keys. etcd's metrics do not tell clients apart, so the archiver's member
// is recognized by its load: it sends an event for each write, and is asked for its progress once a second.
func (c *Cluster) discountArchiver() {
	candidates := slices.DeleteFunc(c.Measured(), func(m Member) bool {
		return m.Load.Watchers == 0 || m.Load.Events < m.Load.Writes/2
	})
	if len(candidates) == 0 {
		return
	}
	l := slices.MaxFunc(candidates, func(a, b Member) int {
		return cmp.Compare(a.Load.WatchRequests, b.Load.WatchRequests)
	}).Load
	l.Watchers, l.WatchRequests = l.Watchers-1, max(0, l.WatchRequests-1)
	l.Events, l.Sent = max(0, l.Events-l.Writes), max(0, l.Sent-l.Written-watchOverhead*(l.Writes+1))
}
