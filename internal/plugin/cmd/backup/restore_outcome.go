package backup

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// outcome follows one value of spec.restore, so that a command does not take another restore's result for its own.
type outcome struct {
	wanted *v1alpha1.RestoreSpec
	stall  cli.Stall
	// edited is whether a pipeline or a person has changed spec.restore, and canceled whether that ended the wait.
	edited, canceled bool
	// switched is whether the cluster had new data while spec.restore was as wanted, and clusterID identifies that data.
	switched  bool
	clusterID *string
}

// done is the completion check for cli.Plugin.Follow.
func (o *outcome) done(c *v1alpha1.EtcdCluster) (string, bool) {
	o.edited = !equality.Semantic.DeepEqual(c.Spec.Restore, o.wanted)
	if !o.edited {
		o.switched, o.clusterID = hasSwitched(c, o.wanted), c.Status.ClusterID
	}
	if !o.edited || (o.switched && ptr.Equal(o.clusterID, c.Status.ClusterID)) {
		return describeRestore(c), o.switched && o.stall.Settled(c)
	}
	o.canceled = ptr.Deref(c.Status.ObservedGeneration, 0) >= c.Generation
	return "spec.restore was edited", o.canceled
}

// hasSwitched reports whether the cluster has other data than before the restore was requested.
func hasSwitched(c *v1alpha1.EtcdCluster, requested *v1alpha1.RestoreSpec) bool {
	if id := requested.Replaces; id != nil {
		return ptr.Deref(c.Status.ClusterID, *id) != *id
	}
	return c.Status.Origin != nil || cli.AsSpecified(c)
}

func restoreCanceled(c *v1alpha1.EtcdCluster) error {
	return fmt.Errorf("an edit of spec.restore canceled the restore, unless it was already too late for that. To see "+
		"the origin of the data: %s", cli.CommandFor("status", c))
}
