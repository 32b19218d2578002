package view

import (
	"fmt"
	"slices"
	"strings"
)

// Group is a cluster's place in a list. The order of the list, its headline and the page's sections all follow it.
type Group int

// Groups, from most to least urgent.
const (
	GroupAct Group = iota
	GroupUnavailable
	GroupDegraded
	GroupBackup
	GroupAttention
	GroupPaused
	GroupStarting
	GroupEdited
	GroupWorking
	GroupDeleting
	GroupServing
	GroupHibernated
)

// groups has the title of each group, and what the headline says of one cluster in it, and of many.
var groups = [...]struct{ title, one, many string }{
	GroupAct:         {"Action required", "needs action", "need action"},
	GroupUnavailable: {"Unavailable", "is unavailable", "are unavailable"},
	GroupDegraded:    {"Degraded", "is degraded", "are degraded"},
	GroupBackup:      {"Backup problems", "has a backup problem", "have a backup problem"},
	GroupAttention:   {"Needs attention", "needs attention", "need attention"},
	GroupPaused:      {"Paused", "is paused", "are paused"},
	GroupStarting:    {"Starting", "is starting", "are starting"},
	GroupEdited:      {"Change not processed yet", "has an unprocessed change", "have an unprocessed change"},
	GroupWorking:     {"Updating or waiting", "is being updated or waiting", "are being updated or waiting"},
	GroupDeleting:    {"Being deleted", "is being deleted", "are being deleted"},
	GroupServing:     {"Serving", "is serving", "are serving"},
	GroupHibernated:  {"Hibernated", "is hibernated", "are hibernated"},
}

// Title is the heading of the group.
func (g Group) Title() string { return groups[g].title }

// Group returns the cluster's group. From GroupWorking on, the cluster's own page has a calm headline.
func (c Cluster) Group() Group {
	switch {
	case c.Act:
		return GroupAct
	case c.Outage():
		return GroupUnavailable
	case c.State == Degraded, c.MayFail():
		return GroupDegraded
	case len(c.FailingArchives()) > 0:
		return GroupBackup
	case c.NeedsAttention():
		return GroupAttention
	case c.Edited:
		return GroupEdited
	}
	if g, own := groupOfState[c.State]; own {
		return g
	}
	return GroupWorking
}

var groupOfState = map[State]Group{
	Paused: GroupPaused, Starting: GroupStarting, Deleting: GroupDeleting, Serving: GroupServing,
	Hibernated: GroupHibernated, TakingOver: GroupStarting,
}

// setSummary sets the headline for the clusters, which are sorted by their groups.
func (o *Overview) setSummary() {
	var parts []string
	for g, words := range groups {
		inGroup := func(c Cluster) bool { return c.Group() == Group(g) }
		parts = append(parts, count(o.Clusters, words.one, words.many, inGroup))
	}
	unchecked := slices.ContainsFunc(o.Clusters, func(c Cluster) bool { return c.BackupUnchecked != "" })
	switch {
	case len(o.Clusters) == 0 && o.namespace == "":
		parts = []string{"No etcd clusters found"}
	case len(o.Clusters) == 0:
		parts = []string{"No etcd clusters found in " + o.Scope()}
	case o.Clusters[0].Group() < GroupWorking:
		if unchecked {
			parts = append(parts, backupsUnchecked)
		}
	case unchecked:
		o.Verdict = "Backups could not be checked"
	case slices.ContainsFunc(o.Clusters, func(c Cluster) bool { return c.Advice == NothingUrgent }):
		o.Verdict = "Nothing urgent"
	default:
		o.Verdict = "Nothing to do"
	}
	o.Counts = sentence(parts...)
	o.Summary = strings.TrimPrefix(o.Verdict+": "+o.Counts, ": ")
}

// count says how many of the clusters match; empty if none does.
func count(clusters []Cluster, one, many string, matches func(Cluster) bool) string {
	n := 0
	for _, c := range clusters {
		if matches(c) {
			n++
		}
	}
	switch n {
	case 0:
		return ""
	case 1:
		return "1 cluster " + one
	default:
		return fmt.Sprintf("%d clusters %s", n, many)
	}
}

// sentence joins the parts that are not empty. It is empty if all are.
func sentence(parts ...string) string {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	if len(parts) == 0 {
		return ""
	}
	return strings.Join(parts, ", ") + "."
}
