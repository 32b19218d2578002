package etcdcluster

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// clusterMemory is all that the reconciler remembers about one cluster. The reconciles of a cluster never overlap, so
// it needs no lock.
type clusterMemory struct {
	written         lastStatusWrite
	pollSchedule    pollSchedule
	unreportedSteps unreportedSteps
	// early counts the reconciles since the spec was edited, until status.observedGeneration has caught up.
	early int
}

// memoryOf returns the cluster's in-memory state, and creates it if needed. It must only be called by the cluster's
// reconcile.
func (r *Reconciler) memoryOf(obj *v1alpha1.EtcdCluster) *clusterMemory {
	key := client.ObjectKeyFromObject(obj).String()
	mem := r.clusters.Of(key)
	if mem == nil {
		mem = &clusterMemory{}
		r.clusters.Keep(key, mem)
	}
	return mem
}
