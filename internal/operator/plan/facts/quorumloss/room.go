package quorumloss

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// FullNodeProblem returns the problem of a volume whose inspection does not fit on the only node where it can run; nil
// if it does, or may. An inspection that bypasses the scheduler preempts nothing, and no autoscaler sees it.
func FullNodeProblem(c *state.Cluster, v state.Volume) *reasons.Problem {
	pod := jobs.InspectionName(v.Name)
	full := func(node, detail string) *reasons.Problem {
		message := fmt.Sprintf("node %s has no room for the Pod that must inspect PVC %s there%s", node, v.Name, detail)
		return new(reasons.NodeFull.With(message).About(v.Name).Do(reasons.NodeFull.Action.With(node)))
	}
	switch i := inspectionOf(c, pod); {
	case i == nil:
	case i.Lacks != "":
		return full(i.Node, " (out of "+i.Lacks+")")
	case i.Problem != nil && i.Problem.Cause == reasons.NoRoom && c.OnlyNodeForVolume(v) != "":
		return full(c.OnlyNodeForVolume(v), "")
	case i.Admitted || i.Report != nil || i.Waiting != "":
		return nil
	}
	return lastFullNodeProblem(c, v)
}

// lastFullNodeProblem keeps the problem in the status between two attempts, so that ActionRequired does not flap.
func lastFullNodeProblem(c *state.Cluster, v state.Volume) *reasons.Problem {
	for _, p := range c.ReportedWaits().FullNodes {
		if p.MayBeAbout(v.Name) {
			return &p
		}
	}
	return nil
}
