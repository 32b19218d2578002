package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// logRoom warns about write-ahead logs that can fill a member's storage.
func logRoom(c *state.Cluster, report reporter) {
	if c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil {
		if limit := member.MemoryOfData(c.Object); limit > 0 {
			report(reasons.Note(v1alpha1.ReasonAsSpecified,
				"heavy writes can fill the memory limit of "+state.FormatBytes(limit)+" with data and get all members OOM-killed").
				Suggest(reasons.RaiseEphemeralLimit.With(state.FormatBytes(member.SmallestVolume))))
		}
		return
	}
	place, field := "volumes of "+state.FormatBytes(storageBytes(c)), "storage.size"
	if c.Ephemeral() {
		place, field = "ephemeral storage of "+state.FormatBytes(storageBytes(c)), "storage.ephemeral.sizeLimit"
	}
	if outgrown := c.MembersWith(logOutgrows(c)); len(outgrown) > 0 {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the write-ahead log of "+abbreviate(names(outgrown))+" can fill their "+place+" until they are restarted").
			Suggest(reasons.RestartMembers))
	}
	switch limit := member.LogLimit(c.Object, quotaSize(c)); {
	case !c.Ephemeral() && specSize(c) > storageBytes(c): // the spec already asks for more room
	case storageBytes(c) < member.SmallestVolume:
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"heavy writes can fill "+place+" with the write-ahead log, which crashes members").
			Suggest(reasons.RaiseSizeForLog.With(field, state.FormatBytes(member.SmallestVolume))))
	case limit > member.LogRoom(storageBytes(c)):
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"large requests can fill "+place+" with the write-ahead log, which crashes members").
			Suggest(reasons.LowerSnapshotCount.With(state.FormatBytes(limit))))
	}
}
