package etcdcluster

import (
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/quorate/quorate/api/v1alpha1"
)

// cacheLag is how long the cache may lag behind a status write. After that the cache is trusted again, because the API
// server may have been restored to an earlier state.
const cacheLag = 10 * time.Second

// lastStatusWrite keeps the EtcdCluster as the API server returned it from the last status write, until the cache
// catches up. A status is written only if it changed, so comparing with a stale cache would skip a status that changes
// back. For its other writes, the operator waits until the cache shows them (act.Expectations). A status write returns
// the whole object, so no wait is needed.
type lastStatusWrite struct {
	obj *v1alpha1.EtcdCluster
	at  time.Time
}

// newerOfCachedAndWritten returns the cluster as it was last written, or the cached object once the cache has caught
// up.
func (w *lastStatusWrite) newerOfCachedAndWritten(cached *v1alpha1.EtcdCluster, now time.Time) *v1alpha1.EtcdCluster {
	if w.obj == nil {
		return cached
	}
	order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, w.obj.ResourceVersion)
	if err != nil || order >= 0 || cached.UID != w.obj.UID || now.Sub(w.at) > cacheLag {
		*w = lastStatusWrite{}
		return cached
	}
	return w.obj.DeepCopy()
}
