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
	case !c.State.Serves() && !slices.Contains([]State{Starting, Deleting, Hibernated}, c.State):
		return GroupUnavailable
	case c.State == Degraded, c.MayFail():
		return GroupDegraded
	case len(c.FailingArchives()) > 0:
		return GroupBackup
	case c.NeedsAttention():
		return GroupAttention
	}
	if g, own := groupOfState[c.State]; own {
		return g
	}
	return GroupWorking
}

var groupOfState = map[State]Group{
	Paused: GroupPaused, Starting: GroupStarting, Deleting: GroupDeleting, Serving: GroupServing,
	Hibernated: GroupHibernated,
}

// summary is the headline for the clusters, which are sorted by their groups.
func summary(clusters []Cluster) string {
	if len(clusters) == 0 {
		return "No etcd clusters found."
	}
	var parts []string
	for g, words := range groups {
		parts = append(parts, count(clusters, words.one, words.many, func(c Cluster) bool { return c.Group() == Group(g) }))
	}
	switch text := sentence(parts...); {
	case clusters[0].Group() < GroupWorking:
		return text
	case slices.ContainsFunc(clusters, func(c Cluster) bool { return c.Advice == NothingUrgent }):
		return "Nothing urgent: " + text
	default:
		return "Nothing to do: " + text
	}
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
