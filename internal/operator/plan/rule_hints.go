package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// spread reports voters that share a node whose loss alone would cost the majority, as after the replacement of one
// whose node was away for long, while another node has none. A person decides: the move copies all data, and only the
// scheduler knows whether the new member would be elsewhere.
func spread(w *walk) {
	c := w.c
	node := c.Crowded()
	if node == "" || c.Spare == "" || w.d.Step != nil || len(w.d.Blocked) > 0 || !c.AllVotersHealthy() {
		return
	}
	var names []string
	var follower state.Member
	for _, m := range c.Voters() {
		if m.Pod.Node != node {
			continue
		}
		names = append(names, m.Name)
		if m.ID != c.Etcd.Leader {
			follower = m
		}
	}
	w.pend(v1alpha1.ReasonAsSpecified, fmt.Sprintf("%s share node %s, whose loss would cost the quorum. To have one "+
		"moved, such as to node %s, run %s", strings.Join(names, " and "), node, c.Spare, askCommand(c, follower)))
}

// logRoom warns of write-ahead logs that can fill what a member's data may take. It holds up nothing, and is silent
// while there is something else to tell.
func logRoom(w *walk) {
	c := w.c
	if w.d.Step != nil || len(w.d.Blocked) > 0 {
		return
	}
	if c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil {
		if limit := resources.MemoryOfData(c.Object); limit > 0 {
			w.pend(v1alpha1.ReasonAsSpecified, fmt.Sprintf("fast writes can fill the memory limit of %s with data, at which "+
				"all members are killed. Set storage.ephemeral.sizeLimit to %s or more, and resources.limits.memory above it",
				size(limit), size(resources.SmallestVolume)))
		}
		return
	}
	place, field := "volumes of "+size(storageBytes(c)), "storage.size"
	if c.Ephemeral() {
		place, field = "ephemeral storage of "+size(storageBytes(c)), "storage.ephemeral.sizeLimit"
	}
	if outgrown := membersThat(c, logOutgrows(c)); len(outgrown) > 0 {
		w.pend(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the write-ahead log of %s can fill their %s, until they restart. "+
			"To restart them one at a time, change spec.restartedAt", few(names(outgrown)), place))
	}
	switch limit := resources.LogLimit(c.Object, quotaSize(c)); {
	case storageBytes(c) < resources.SmallestVolume:
		w.pend(v1alpha1.ReasonAsSpecified, fmt.Sprintf("fast writes can fill %s with the write-ahead log, which stops "+
			"members. Raise %s to %s or more", place, field, size(resources.SmallestVolume)))
	case limit > resources.LogRoom(storageBytes(c)):
		w.pend(v1alpha1.ReasonAsSpecified, fmt.Sprintf("large requests can fill %s with the write-ahead log, which stops "+
			"members. Lower etcd.snapshotCount, which lets it grow to %s, or remove it", place, size(limit)))
	}
}
