package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// spread reports a node or zone that holds a majority of the voters. The user decides what to do: a relocation copies
// all data, and only the scheduler knows where the new member would run. While the operator is busy, only status.quorum
// shows it.
func spread(w *planner) {
	c := w.c
	node, zone := c.Crowded(), c.CrowdedZone()
	if node == "" && zone == "" || !w.idle() || !c.AllVotersHealthy() {
		return
	}
	place, shares := "node "+node, func(m state.Member) bool { return m.NodeName() == node }
	apart := "on three nodes"
	if node == "" {
		apart = "in three zones"
		place, shares = "zone "+zone, func(m state.Member) bool { return c.Nodes[m.NodeName()].Zone == zone }
	}
	together := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return !shares(m) })
	follower := together[len(together)-1]
	if follower.ID == c.Etcd.Leader {
		follower = together[0]
	}
	// Not a spread constraint: it would restart members whose volumes tie them to nodes that it no longer allows.
	do := fmt.Sprintf("Add nodes until members can run %s, and then move one with kubectl quorate replace %s %s -n %s",
		apart, c.Object.Name, follower.Name, c.Object.Namespace)
	if c.Spare != "" {
		do = fmt.Sprintf("To move one, for example to node %s, run %s", c.Spare, askCommand(c, follower))
	}
	w.report(reasons.Note(v1alpha1.ReasonAsSpecified, strings.Join(names(together),
		" and ")+" share "+place+", so its failure would break quorum").Then(do))
}

// pullSecrets warns if the operator's image probably cannot be pulled in the cluster's namespace. Without a backup, the
// first Pod that needs it there is the one that inspects a volume after the quorum is lost.
func pullSecrets(w *planner) {
	c := w.c
	image := c.Object.Spec.Image
	if len(c.OperatorPullSecrets) == 0 || image != nil && len(image.PullSecrets) > 0 || !w.idle() {
		return
	}
	w.report(reasons.Note(v1alpha1.ReasonAsSpecified, "backups and recovery run the operator's image, which the "+
		"operator pulls with Secret "+c.OperatorPullSecrets[0]+", but this cluster has no pull Secret").
		Then("Copy it to namespace " + c.Object.Namespace + " and add it to spec.image.pullSecrets"))
}

// memoryRoom warns about a memory limit that leaves the database too little room. etcd maps the whole file.
func memoryRoom(w *planner) {
	tight := func(m state.Member) bool {
		return m.Probe.Answered && m.Pod.Memory.Limit > 0 && m.Probe.DBSizeInUse > m.Pod.Memory.Limit/2
	}
	if w.idle() && slices.ContainsFunc(w.c.Members, tight) {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified, "the database takes more than half of the members' memory limit, "+
			"which invites OOM kills").Then("Raise podTemplate.spec.resources.limits.memory to twice the database size"))
	}
}

// logRoom warns about write-ahead logs that can fill a member's storage. It blocks nothing, and stays silent while
// there is something else to report.
func logRoom(w *planner) {
	c := w.c
	if !w.idle() {
		return
	}
	if c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil {
		if limit := member.MemoryOfData(c.Object); limit > 0 {
			w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
				"heavy writes can fill the memory limit of "+state.FormatBytes(limit)+" with data and get all members OOM-killed").
				Then("Set storage.ephemeral.sizeLimit to " + state.FormatBytes(member.SmallestVolume) + " or more, and " +
					"resources.limits.memory above it"))
		}
		return
	}
	place, field := "volumes of "+state.FormatBytes(storageBytes(c)), "storage.size"
	if c.Ephemeral() {
		place, field = "ephemeral storage of "+state.FormatBytes(storageBytes(c)), "storage.ephemeral.sizeLimit"
	}
	if outgrown := membersThat(c, logOutgrows(c)); len(outgrown) > 0 {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the write-ahead log of "+abbreviate(names(outgrown))+" can fill their "+place+" until they are restarted").
			Then("To restart them one at a time, change spec.restartedAt"))
	}
	switch limit := member.LogLimit(c.Object, quotaSize(c)); {
	case !c.Ephemeral() && specSize(c) > storageBytes(c): // the spec already asks for more room
	case storageBytes(c) < member.SmallestVolume:
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"heavy writes can fill "+place+" with the write-ahead log, which crashes members").
			Then("Raise " + field + " to " + state.FormatBytes(member.SmallestVolume) + " or more"))
	case limit > member.LogRoom(storageBytes(c)):
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"large requests can fill "+place+" with the write-ahead log, which crashes members").
			Then("Lower or remove etcd.snapshotCount, which lets the log grow to " + state.FormatBytes(limit)))
	}
}
