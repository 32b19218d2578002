package state

import (
	"cmp"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// ReclaimPolicy is the policy that the spec asks for, or its default.
func (c *Cluster) ReclaimPolicy() v1alpha1.ReclaimPolicy { return metadata.ReclaimPolicy(c.Object) }

// Ephemeral reports whether the members keep their data in their Pods.
func (c *Cluster) Ephemeral() bool { return c.Object.Spec.Storage.Ephemeral != nil }

// Replicas is the number of voters that the spec asks for.
func (c *Cluster) Replicas() int { return ReplicasOf(c.Object) }

// ReplicasOf returns spec.replicas or its default, for code that has no observation.
func ReplicasOf(c *v1alpha1.EtcdCluster) int { return int(ptr.Deref(c.Spec.Replicas, 3)) }

// MinReadyDuration is how long the other voters must have been ready before a rollout stops one.
func (c *Cluster) MinReadyDuration() time.Duration {
	return time.Duration(ptr.Deref(c.Object.Spec.MinReadySeconds, v1alpha1.DefaultMinReadySeconds)) * time.Second
}

// Version is the etcd version that the cluster should run: the one in the spec, or else the one chosen at its creation.
func (c *Cluster) Version() string {
	switch {
	case ptr.Deref(c.Object.Spec.Version, "") != "":
		return *c.Object.Spec.Version
	case c.Latch != nil && c.Latch.Version != "":
		return c.Latch.Version
	default:
		return cmp.Or(c.lastRunEtcdVersion(), c.DefaultVersion)
	}
}

// lastRunEtcdVersion is the etcd version that the cluster ran before it lost its latch ConfigMap; empty for a new
// cluster.
func (c *Cluster) lastRunEtcdVersion() string {
	if served := c.LastReport().Version; served != "" {
		return served
	}
	for _, m := range c.Members {
		if m.Volume != nil && m.Volume.Version != "" {
			return m.Volume.Version
		}
	}
	return ""
}

// Hibernated reports whether the members should be stopped, with their data kept. A bootstrap finishes first. Ephemeral
// clusters are never stopped, because their data would be deleted with the Pods.
func (c *Cluster) Hibernated() bool {
	return (ptr.Deref(c.Object.Spec.Hibernated, false) && c.Formed() && !c.Ephemeral()) || c.StoppedForRollBack()
}
