package observe

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// askAlarms lists the alarms. If that fails, the alarms mentioned in the members' errors count as raised.
func (a *etcdResponses) askAlarms(ctx context.Context, client etcd.Client) {
	found, err := client.Alarms(ctx)
	if err != nil {
		a.etcd.Err = strings.TrimPrefix(a.etcd.Err+"; "+etcd.Reason(err), "; ")
		a.etcd.Alarms = a.alarmsFromStatusErrors()
	}
	for _, f := range found {
		alarm := state.Alarm{Type: string(f.Type), Member: memberNameOrID(a.list, f.MemberID), ID: f.MemberID}
		if !alarm.Known() {
			alarm.Type = a.reportedAlarmType(alarm)
		}
		a.etcd.Alarms = append(a.etcd.Alarms, alarm)
	}
}

// reportedAlarmType is the name that the members give an alarm. When an alarm is newer than the operator's client, the
// list has only its number.
func (a etcdResponses) reportedAlarmType(alarm state.Alarm) string {
	for _, said := range a.reportedAlarms() {
		if said.ID == alarm.ID && !said.Known() {
			return said.Type
		}
	}
	return alarm.Type
}

// reportedAlarms are the alarms mentioned in the members' errors, in a stable order.
func (a etcdResponses) reportedAlarms() []state.Alarm {
	var list []state.Alarm
	for _, p := range a.probes {
		for _, e := range p.Errors {
			if alarm, is := state.ParseAlarm(e); is && !slices.Contains(list, alarm) {
				list = append(list, alarm)
			}
		}
	}
	slices.SortFunc(list, func(a, b state.Alarm) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// anyMemberReportsErrors reports whether any member reports an error. Only then are alarms asked for, because even that
// question is an entry in the raft log (etcd server/etcdserver/v3_server.go, Alarm).
func (a etcdResponses) anyMemberReportsErrors() bool {
	for _, p := range a.probes {
		if len(p.Errors) > 0 {
			return true
		}
	}
	return false
}

// alarmsFromStatusErrors returns the alarms that the members' status errors mention, for when etcd cannot list its
// alarms. These alarms name no member, because acting on a member needs a linearizable list.
func (a etcdResponses) alarmsFromStatusErrors() []state.Alarm {
	var list []state.Alarm
	for _, said := range a.reportedAlarms() {
		alarm := state.Alarm{Type: said.Type, Member: memberNameOrID(nil, 0)}
		if !slices.Contains(list, alarm) {
			list = append(list, alarm)
		}
	}
	return list
}

// memberNameOrID is the member's name, or its ID when it has no name or is no longer a member.
func memberNameOrID(members []etcd.Member, id uint64) string {
	for _, m := range members {
		if m.ID == id && m.Name != "" {
			return m.Name
		}
	}
	if id == 0 {
		return "an unknown member"
	}
	return metadata.FormatID(id)
}
