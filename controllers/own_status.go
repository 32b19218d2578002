package controllers

import (
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/memory"
)

// cacheLag is how long the cache may lack a status that was written. After it the cache is believed again: the API
// server may have been restored to an earlier state.
const cacheLag = 10 * time.Second

// written keeps each EtcdCluster as the API server returned it when its status was written, until the cache has caught
// up. A status is only written when it differs from the last one. Compared with an older status in the cache, a status
// that changes back would not be written. Other own writes are waited for (act.Expectations). Here the object itself is
// known, so nobody has to wait.
type written struct {
	memory.PerCluster[writtenCluster]
}

type writtenCluster struct {
	obj *v1alpha1.EtcdCluster
	at  time.Time
}

func (w *written) add(obj *v1alpha1.EtcdCluster, now time.Time) {
	w.Keep(client.ObjectKeyFromObject(obj).String(), writtenCluster{obj.DeepCopy(), now})
}

// newest is the cluster as it was last written, or as it is cached once the cache has caught up.
func (w *written) newest(cached *v1alpha1.EtcdCluster, now time.Time) *v1alpha1.EtcdCluster {
	key := client.ObjectKeyFromObject(cached).String()
	last := w.Of(key)
	if last.obj == nil {
		return cached
	}
	order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, last.obj.ResourceVersion)
	if err != nil || order >= 0 || cached.UID != last.obj.UID || now.Sub(last.at) > cacheLag {
		w.Forget(key)
		return cached
	}
	return last.obj.DeepCopy()
}
