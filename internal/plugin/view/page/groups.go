package page

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/plugin/view"
)

// Group is a set of clusters with the same severity.
type Group struct {
	ID, Title string
	// Calm groups are healthy and are shown compactly.
	Calm     bool
	Clusters []view.Cluster
}

// Groups returns all clusters by severity, worst first.
func (p Page) Groups() []Group {
	groups := []Group{
		{ID: "act", Title: "Action required"},
		{ID: "down", Title: "Unavailable"},
		{ID: "degraded", Title: "Degraded"},
		{ID: "attention", Title: "Needs attention"},
		{ID: "work", Title: "Updating, waiting or paused"},
		{ID: "serving", Title: "Serving", Calm: true},
		{ID: "hibernated", Title: "Hibernated", Calm: true},
	}
	for _, c := range p.Overview.Clusters {
		place := 4
		switch {
		case c.Act:
			place = 0
		case c.State == view.Degraded:
			place = 2
		case !c.State.Serves() && c.State != view.Hibernated && c.State != view.Deleting:
			place = 1
		case c.NeedsAttention():
			place = 3
		case c.State == view.Serving:
			place = 5
		case c.State == view.Hibernated:
			place = 6
		}
		groups[place].Clusters = append(groups[place].Clusters, c)
	}
	return slices.DeleteFunc(groups, func(g Group) bool { return len(g.Clusters) == 0 })
}

// Zone is the members in one availability zone.
type Zone struct {
	Name    string
	Members []view.Member
}

// Title is the heading of the zone. Many zone names already begin with the word "zone".
func (z Zone) Title() string {
	switch {
	case z.Name == "":
		return "Unknown zone"
	case strings.HasPrefix(strings.ToLower(z.Name), "zone"):
		return capital(z.Name)
	default:
		return "Zone " + z.Name
	}
}

// Zones groups the cluster's members by zone.
func (p Page) Zones(c view.Cluster) []Zone {
	var zones []Zone
	for _, m := range c.Members {
		at := slices.IndexFunc(zones, func(z Zone) bool { return z.Name == m.Zone })
		if at < 0 {
			at, zones = len(zones), append(zones, Zone{Name: m.Zone})
		}
		zones[at].Members = append(zones[at].Members, m)
	}
	slices.SortStableFunc(zones, func(a, b Zone) int {
		return cmp.Or(cmp.Compare(min(1, len(b.Name)), min(1, len(a.Name))), strings.Compare(a.Name, b.Name))
	})
	return zones
}

// Day is what happened on one day, the newest first.
type Day struct {
	Name       string
	Happenings []Event
}

// Event is a happening that can be opened, unless its beginning says everything.
type Event struct {
	view.Happening
	// ID identifies it across updates of the page.
	ID string
	// Beginning is what is shown until it is opened; empty if the message is short.
	Beginning string
}

func (p Page) eventOf(h view.Happening) Event {
	e := Event{Happening: h, ID: fmt.Sprintf("event-%d-%08x", h.Time.Unix(), crc32.ChecksumIEEE([]byte(h.Message)))}
	if brief, whole := h.Brief(p.Overview.Time); !whole {
		e.Beginning = capital(brief)
	}
	return e
}

// condition is how events of conditions begin. What the condition means comes after it.
var condition = regexp.MustCompile(`^(ActionRequired|Available|Progressing|Degraded|CertificatesValid) is ` +
	`(True|False|Unknown): `)

// Days groups the cluster's recent events by day.
func (p Page) Days(c view.Cluster) []Day {
	var days []Day
	for _, h := range c.Recent {
		at := h.Time.In(p.Overview.Time.Location())
		h.Time, h.Message = at, condition.ReplaceAllString(h.Message, "")
		name := at.Format("Monday, " + time.DateOnly)
		if at.Format(time.DateOnly) == p.Overview.Time.Format(time.DateOnly) {
			name = "Today"
		}
		if len(days) == 0 || days[len(days)-1].Name != name {
			days = append(days, Day{Name: name})
		}
		last := &days[len(days)-1]
		last.Happenings = append(last.Happenings, p.eventOf(h))
	}
	return days
}
