package remedy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
)

// Users follow the status to the letter. So a destructive action is advised only if it loses nothing. Otherwise the
// status says how to save the data, or what to wait for. advice_test.go checks this for all rules.

// RemoveClusterLabel says how to hide a PVC from the operator without losing its data.
const RemoveClusterLabel = "remove the label " + metadata.LabelCluster + " from"

// PodHoldsDeletedPVC reports whether the Pod is all that remains of a member's data, because the finalizers were
// removed from its PVC. If etcd's member list is known, a Pod without a member belongs to one that was removed.
func PodHoldsDeletedPVC(c *state.Cluster, p state.Pod) bool {
	return !c.Etcd.Listed && c.MemberByID(p.MemberID) == nil && p.Volume != "" && p.Node != "" && !p.Finished &&
		(c.Latch == nil || slices.Contains(c.Latch.Launched, p.MemberID))
}

// ReplacementAdvice is the advice for a member that will never start on its data again; empty if it may. A replacement
// is advised only if it can begin.
func ReplacementAdvice(c *state.Cluster, m state.Member) reasons.Action {
	unusable := m.Volume != nil && m.Volume.Retired
	alone := c.VoterCount() == 1 && m.Health != state.Healthy
	// While the members' data differs, this member's data may be the correct copy.
	remade := templates.CrashFixNeedsNewPod(c, m) && !c.DataDiffers()
	stuck := unusable || remade || health.NeedsRestartThatLosesData(c, m) || nodes.WhyNoNodeForVolume(c, m) != ""
	if !stuck || alone || m.IsReboundToOtherPV() || !c.Etcd.Listed || health.ReplacementRequested(c, m) {
		return reasons.NoAction
	}
	if !unusable && awaitsUncordon(c, m) {
		return reasons.UncordonOrReplace.With(m.NodeName(), ReplaceCommand(c, m))
	}
	return reasons.ReplaceMember.With(ReplaceCommand(c, m))
}

// awaitsUncordon reports whether an evicted member can only start on its former node, which is cordoned.
func awaitsUncordon(c *state.Cluster, m state.Member) bool {
	return nodes.WhyNoNodeForVolume(c, m) != "" && !m.Volume.PV.Excluded && c.Nodes[m.NodeName()].Unschedulable
}

// ReplaceCommand is the command that requests the replacement of the member.
func ReplaceCommand(c *state.Cluster, m state.Member) string {
	return fmt.Sprintf("kubectl -n %s annotate --overwrite etcdclusters.quorate.dev %s %s=%s",
		c.Object.Namespace, c.Object.Name, v1alpha1.AnnotationReplaceMember, metadata.FormatID(m.ID))
}

// ReplacePluginCommand is the kubectl quorate command that requests the replacement of the member.
func ReplacePluginCommand(c *state.Cluster, m state.Member) string {
	return fmt.Sprintf("kubectl quorate replace %s %s -n %s", c.Object.Name, m.Name, c.Object.Namespace)
}

// mountTime is how long a Pod may wait for a node, its volumes and its image before the status says where to look.
const mountTime = 2 * time.Minute

// PodStartIsOverdue reports whether the Pod has been waiting for a node, its volumes or its image for at least
// mountTime.
func PodStartIsOverdue(c *state.Cluster, p *state.Pod) bool {
	return p != nil && !p.Running && c.Now.Sub(p.ExpectedToRunSince()) >= mountTime &&
		c.Now.Sub(p.NotReadySince) >= mountTime
}

// PodEventsAdvice points to the Pod's events, the only place where Kubernetes says why a node does not create its
// containers. For example, the directory of a local volume may be missing.
func PodEventsAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if !PodStartIsOverdue(c, m.Pod) || m.Pod.Waiting != "ContainerCreating" || m.Pod.Node == "" {
		return reasons.NoAction
	}
	if n, known := c.Nodes[m.Pod.Node]; known && !n.Ready {
		return reasons.NoAction
	}
	if m.Pod.AwaitsDetach {
		return reasons.AwaitDetach
	}
	where := reasons.CheckPodEvents.With(c.Object.Namespace, m.Name)
	if !c.Etcd.Listed && !c.Etcd.Serving && !health.MajorityReady(c) && m.Volume != nil && m.Volume.WhyAtRisk() == "" {
		return reasons.SeeLostLocalDisks.With(where)
	}
	return where
}

// SaveDataAdvice is the advice for the Pod of an ephemeral member that is not serving, after so many others were lost
// that no majority remains.
func SaveDataAdvice(c *state.Cluster, p state.Pod) reasons.Action {
	if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
		return reasons.AwaitServing.With(nodes.DescribeIfDown(c, p.Node))
	}
	return reasons.SaveThenDeletePod
}

// DescribeVolumesByBootstrap lists the members' volumes, or Pods, by the bootstrap from which they come.
func DescribeVolumesByBootstrap(c *state.Cluster) string {
	names := map[string][]string{}
	for _, m := range c.Members {
		token := health.BootstrapOriginOf(m).Token
		names[token] = append(names[token], cmp.Or(m.VolumeName(), m.Name))
	}
	var groups []string
	for _, token := range slices.Sorted(maps.Keys(names)) {
		groups = append(groups, state.Abbreviate(names[token]))
	}
	return strings.Join(groups, " / ")
}

// SlowMemberAdvice is what to do about a slow member.
func SlowMemberAdvice(c *state.Cluster, m state.Member) reasons.Action {
	top := "To see which clients cause load, run kubectl quorate top " + c.Object.Name + " -n " + c.Object.Namespace
	switch s := m.Slowness; {
	case s.Cause == v1alpha1.SlowCPU:
		return reasons.ReduceLoad.With(top)
	case !s.Outlier && s.Cause == v1alpha1.SlowDisk:
		return reasons.MemberSlow.Action
	case !s.Outlier:
		return reasons.RaiseHeartbeat.With(top)
	case s.Cause == v1alpha1.SlowDisk:
		return reasons.CheckSlowDisk.With(m.NodeName(), ReplacePluginCommand(c, m))
	default:
		return reasons.CheckSlowNetwork.With(m.NodeName(), ReplacePluginCommand(c, m))
	}
}
