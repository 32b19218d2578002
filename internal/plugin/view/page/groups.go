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

// Group is the clusters of one view.Group.
type Group struct {
	ID, Title string
	// Calm groups are healthy and are shown compactly.
	Calm     bool
	Clusters []view.Cluster
}

// Groups returns all clusters by severity, worst first.
func (p Page) Groups() []Group {
	var groups []Group
	for _, c := range p.Overview.Clusters { // they are sorted by group
		g := c.Group()
		if len(groups) == 0 || groups[len(groups)-1].Title != g.Title() {
			groups = append(groups, Group{ID: fmt.Sprint("group-", int(g)), Title: g.Title(), Calm: g >= view.GroupServing})
		}
		last := &groups[len(groups)-1]
		last.Clusters = append(last.Clusters, c)
	}
	return groups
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
