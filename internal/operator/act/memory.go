package act

import (
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
)

// clusterMemory is what the executor remembers about one cluster. The reconciles of a cluster never overlap, and
// background operations do not use it, so it needs no lock.
type clusterMemory struct {
	refusedSize   refusedSize
	refusedChange refusedChange
	certificates  certificateRequests
	reconciler    owned.Reconciler
	addresses     failedAddresses
	// refusedAnnotations has the Pods whose do-not-disrupt cannot be changed.
	refusedAnnotations map[types.UID]refusedAnnotation
	// services is how the last reconcile of the required Services ended.
	services error
	// keptInServices is state.Cluster.KeptInServices.
	keptInServices types.UID
	// placeholderRefusal is state.Cluster.PlaceholderRefusal, for as long as a placeholder is missing.
	placeholderRefusal string
	// placeholderWouldPreempt is state.Cluster.PlaceholderWouldPreempt, if there is a refusal.
	placeholderWouldPreempt bool
}

// Reconciler returns what keeps the cluster's objects as desired.
func (e *Executor) Reconciler(c *state.Cluster) *owned.Reconciler { return &e.memoryOf(c).reconciler }

func (e *Executor) memoryOf(c *state.Cluster) *clusterMemory {
	key := client.ObjectKeyFromObject(c.Object).String()
	mem := e.clusters.Of(key)
	if mem == nil {
		mem = &clusterMemory{refusedAnnotations: map[types.UID]refusedAnnotation{}}
		e.clusters.Keep(key, mem)
	}
	return mem
}

// Forget drops the in-memory state of a deleted cluster ("namespace/name").
func (e *Executor) Forget(cluster string) {
	e.Operations.Forget(cluster)
	e.Prefetcher.forget(cluster)
	e.clusters.Forget(cluster)
}
