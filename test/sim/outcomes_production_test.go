package sim

import "time"

// The cases in this file need production's conditions: Kubernetes is slow to notice a dead node, the autoscaler is
// quick, and applications wait for any room that is freed.

// unnoticedFailures are cases in which something else happens while Kubernetes still counts a dead member as ready.
func unnoticedFailures() []situation {
	drainsAfter20s := func(node string) func(*nodePool) {
		return func(p *nodePool) {
			p.pace = tickLength
			p.steps(20)
			p.kube.drain(node)
		}
	}
	off := func(node string) func(*nodePool) { return func(p *nodePool) { p.kube.powerOff(node) } }
	returns := func(p *nodePool) { p.kube.powerOn("node-0") }
	return []situation{
		{"a node is off for 3, and another is drained after 20 s", zonal("aaaa"), 3, defaultPlacement,
			timeline{0: inTurn(off("node-0"), drainsAfter20s("node-1")), 3: returns}, only(fixedSize)},
		{"two nodes are off for 3, and a third is drained after 20 s; five", zonal("aaaaaa"), 5, defaultPlacement,
			timeline{0: inTurn(off("node-0"), off("node-1"), drainsAfter20s("node-2")), 3: inTurn(returns, func(p *nodePool) {
				p.kube.powerOn("node-1")
			})}, only(fixedSize)},
	}
}

var consolidating = autoscaler{
	name: "consolidates in 30s", growth: 500, shrinks: true, consolidates: true, arrival: time.Minute, stopTime: 30 * time.Second,
}

// quickConsolidations are cases in which an autoscaler wants to remove the nodes that the operator asks for.
func quickConsolidations() []situation {
	quick := only(consolidating)
	return []situation{
		{"created on one node", zonal("a"), 3, defaultPlacement, nil, quick},
		{"created on one node; five", zonal("a"), 5, defaultPlacement, timeline{30: func(*nodePool) {}}, quick}, // the third move backs off,
		{"created on one node; local disks", localIn("a"), 3, defaultPlacement, nil, quick},
		{"created on one node; ephemeral", zonal("a"), 3, inMemory, nil, quick},
		{"a node is drained for good", zonal("aaa"), 3, defaultPlacement, timeline{0: nodeIsDrained}, quick},
		{"nodes are underused; default placement", zonal("aaa"), 3, defaultPlacement, nil, quick},
	}
}

// unaskedRestarts are cases in which the operator would like to restart a member whose next Pod has no place.
func unaskedRestarts() []situation {
	hangs := func(p *nodePool) { p.stick(p.kube.podsOf(p.victimNode())[0], frozen) }
	churns := func(p *nodePool) { p.churn() }
	taints := func(p *nodePool) { p.kube.taint(p.victimNode(), true) }
	overQuota, fixed := limitPodsTo(2), only(fixedSize)
	withUsers := together(managedTLS, release("3.7.3"))
	manually := together(withUsers, manualRepair)
	return []situation{
		{"a member hangs", localIn("aaa"), 3, defaultPlacement, timeline{0: hangs}, fixed},
		{"a member hangs; a Pod waits for its node, local disks", localIn("aaa"), 3, defaultPlacement,
			timeline{0: inTurn(nodeIsFilled, hangs)}, withAndWithout},
		{"a member hangs; a Pod waits for its node", zonal("abc"), 3, defaultPlacement, timeline{0: inTurn(nodeIsFilled, hangs)}, withAndWithout},
		{"a member hangs; over the quota", zonal("abc"), 3, defaultPlacement, timeline{0: inTurn(overQuota, hangs)}, fixed},
		{"a member hangs; a quota of three Pods", zonal("abc"), 3, defaultPlacement, timeline{0: inTurn(limitPods, hangs)}, fixed},
		{"a user is deleted", localIn("aaa"), 3, withUsers, userIsDeletedAfter(), fixed},
		{"a user is deleted; a Pod waits for a node, local disks", localIn("aaa"), 3, withUsers, userIsDeletedAfter(nodeIsFilled), withAndWithout},
		{"a user is deleted; a tainted node, local disks", localIn("aaa"), 3, withUsers, userIsDeletedAfter(taints), fixed},
		{"a user is deleted; over the quota", zonal("abc"), 3, withUsers, userIsDeletedAfter(overQuota), fixed},
		{"a user is deleted; manual repair", zonal("abc"), 3, manually, userIsDeletedAfter(), fixed},
		{"keys are deleted", localIn("aaa"), 3, defaultPlacement, timeline{0: churns}, fixed},
		{"keys are deleted; a Pod waits for a node, local disks", localIn("aaa"), 3, defaultPlacement,
			timeline{0: inTurn(nodeIsFilled, churns)}, fixed},
		{"keys are deleted; over the quota", zonal("abc"), 3, defaultPlacement, timeline{0: inTurn(overQuota, churns)}, fixed},
	}
}

// userIsDeletedAfter creates two users, and deletes one of them at minute 3, right after the events.
func userIsDeletedAfter(events ...func(*nodePool)) timeline {
	return timeline{
		0: func(p *nodePool) {
			p.admitTenants()
			p.setAuthentication(true)
			p.applyUser("web", nil)
			p.applyUser("shop", nil)
		},
		3: inTurn(inTurn(events...), func(p *nodePool) { p.deleteUser("shop") }),
	}
}
