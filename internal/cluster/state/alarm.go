package state

import (
	"slices"
	"strconv"
	"strings"
)

// Alarm that etcd raises.
type Alarm struct {
	// Type is what etcd calls it, such as NOSPACE; see Means.
	Type string
	// Member is the name of the member that raised it, or its ID when it is no longer a member.
	Member string
	// ID of that member; 0 when etcd does not know which one it is.
	ID uint64
}

// AlarmMeaning is what an alarm says of the member that it names. The zero value belongs to an alarm that this operator
// does not know.
type AlarmMeaning struct {
	// QuotaReached: its database has reached the quota. etcd accepts no writes, and has lost none.
	QuotaReached bool
	// DataDiffers: its data is not that of the others. etcd accepts no writes.
	DataDiffers bool
}

// alarms has a line for every alarm of etcd that this operator knows.
var alarms = map[string]AlarmMeaning{
	"NOSPACE": {QuotaReached: true},
	"CORRUPT": {DataDiffers: true},
}

// Means is the meaning of the alarm.
func (a Alarm) Means() AlarmMeaning { return alarms[a.Type] }

// Known reports whether this operator knows what the alarm means.
func (a Alarm) Known() bool { return a.Means() != AlarmMeaning{} }

// ParseAlarm reads an alarm out of an error that a member reports in its status, and reports whether it is one. Each
// member reports all alarms that are raised, such as "memberID:17 alarm:CORRUPT", with the ID in decimal (etcd
// server/etcdserver/api/v3rpc/maintenance.go, Status).
func ParseAlarm(problem string) (a Alarm, is bool) {
	for _, word := range strings.Fields(problem) {
		switch field, value, _ := strings.Cut(word, ":"); field {
		case "memberID":
			a.ID, _ = strconv.ParseUint(value, 10, 64) // 0 stands for a member that is not known
		case "alarm":
			a.Type = value
		}
	}
	return a, a.Type != ""
}

// stops reports whether the member cannot be healthy while the alarm is raised, because it says that this member's data
// is wrong, or names no member and nothing tells that this one's is right. An unknown alarm proves nothing about a
// member.
func (c *Cluster) stops(a Alarm, m Member) bool {
	return a.Means().DataDiffers && (a.ID == m.ID || a.ID == 0 && !c.HoldsSame(m))
}

// CalledCorrupt reports whether an alarm calls the member's data corrupt.
func (c *Cluster) CalledCorrupt(id uint64) bool {
	for _, a := range c.Etcd.Alarms {
		if a.Means().DataDiffers && a.ID == id && id != 0 {
			return true
		}
	}
	return false
}

// DataDiffers reports whether an alarm says that the data of some member is not that of the others.
func (c *Cluster) DataDiffers() bool {
	return slices.ContainsFunc(c.Etcd.Alarms, func(a Alarm) bool { return a.Means().DataDiffers })
}

// NobodyNamed reports whether an alarm says so and names no member. etcd 3.5 never does (server/etcdserver/corrupt.go),
// later ones do not without a majority.
func (c *Cluster) NobodyNamed() bool {
	return slices.ContainsFunc(c.Etcd.Alarms, func(a Alarm) bool { return a.Means().DataDiffers && a.ID == 0 })
}
