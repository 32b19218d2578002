package etcdcluster

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// externalChangeWarnings returns warnings about changes by someone else, a damaged CA Secret or a removed member, that
// the operator has just started to repair. The repair may be over before a condition shows it, but an administrator
// still needs to find out who caused it.
func externalChangeWarnings(c *state.Cluster, d plan.Decision, o actOutcome, now time.Time) []v1alpha1.Happening {
	var list []v1alpha1.Happening
	for _, s := range o.news {
		if s, is := s.(steps.SetAuthority); is &&
			(s.Change == steps.RestoreCA || s.Change == steps.SupplantCA) {
			list = append(list, newRecentEntry(now, v1alpha1.ReasonCertificateProblem, "Secret "+
				certs.CAName(c.Object.Name, s.Side)+" was deleted, damaged or overwritten. The operator is "+
				"recreating it, which may rotate the CA; find out what changed the Secret"))
		}
	}
	if !o.done {
		return list
	}
	for _, name := range membersRemovedByOthers(c, d.Step) {
		list = append(list, newRecentEntry(now, reasons.MemberRemoved.Reason, name+" was removed from etcd, but not by the "+
			"operator. The operator adds a new member if spec.replicas calls for one; find out who ran etcdctl member remove"))
	}
	return list
}

// membersRemovedByOthers names the members that the step cleans up after, although the operator never recorded their
// removal.
func membersRemovedByOthers(c *state.Cluster, step steps.Step) []string {
	if c.Latch == nil || c.ActiveReseed() != nil {
		return nil
	}
	var names []string
	switch step := step.(type) {
	case steps.RecordRetired:
		for _, v := range c.Leftovers.Volumes {
			if slices.Contains(step.Volumes, v.Name) && v.Started && !v.Retiring && v.Generation == c.Latch.Generation {
				names = append(names, metadata.MemberName(c.Object.Name, v.Slot))
			}
		}
	case steps.DeletePod:
		for _, p := range c.Leftovers.Pods {
			if p.UID == step.UID && p.Volume == "" && p.Started && !p.Retiring && !p.Terminating {
				names = append(names, p.Name)
			}
		}
	}
	return names
}

// reportRevertedChange emits an event for a change to a supporting object that was reverted, so that a conflict with
// another tool can be seen.
func (r *Reconciler) reportRevertedChange(obj *v1alpha1.EtcdCluster, message string) {
	r.Events.Eventf(obj, nil, corev1.EventTypeWarning, "ChangeReverted", "Revert", "%s", message)
}
