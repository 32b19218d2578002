package space

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckSpaceForWAL warns about write-ahead logs that can fill a member's storage.
func CheckSpaceForWAL(c *state.Cluster, report planner.Reporter) {
	if c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil {
		if limit := member.MemoryOfData(c.Object); limit > 0 {
			report(reasons.Note(v1alpha1.ReasonAsSpecified,
				"heavy writes can fill the memory limit of "+state.FormatBytes(limit)+" with data and get all members OOM-killed").
				Suggest(reasons.RaiseEphemeralLimit.With(state.FormatBytes(member.SmallestVolume))))
		}
		return
	}
	place, field := "volumes of "+state.FormatBytes(sizing.StorageBytes(c)), "storage.size"
	if c.Ephemeral() {
		place, field = "ephemeral storage of "+state.FormatBytes(sizing.StorageBytes(c)), "storage.ephemeral.sizeLimit"
	}
	if outgrown := c.MembersWith(walMayExceedReservedSpace(c)); len(outgrown) > 0 {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, "the write-ahead log of "+state.Abbreviate(state.Names(outgrown))+
			" can fill their "+place+" until they are restarted").Suggest(reasons.RestartMembers))
	}
	switch limit := member.LogLimit(c.Object, sizing.SmallestVolumeSize(c)); {
	case !c.Ephemeral() && volumes.SpecSize(c) > sizing.StorageBytes(c): // the spec already asks for more room
	case sizing.StorageBytes(c) < member.SmallestVolume:
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"heavy writes can fill "+place+" with the write-ahead log, which crashes members").
			Suggest(reasons.RaiseSizeForLog.With(field, state.FormatBytes(member.SmallestVolume))))
	case limit > member.LogRoom(sizing.StorageBytes(c)):
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"large requests can fill "+place+" with the write-ahead log, which crashes members").
			Suggest(reasons.LowerSnapshotCount.With(state.FormatBytes(limit))))
	}
}

// CheckQuotaFitsStorage notes a quota that leaves the storage too little room for the log and for a defragmentation's
// copy.
func CheckQuotaFitsStorage(c *state.Cluster, report planner.Reporter) {
	size, field := max(sizing.StorageBytes(c), volumes.SpecSize(c)), "storage.size"
	switch {
	case c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil:
		return // the node's disk is the limit
	case c.Ephemeral():
		size, field = sizing.StorageBytes(c), "storage.ephemeral.sizeLimit"
	case volumes.MaxSize(c) > size:
		size, field = volumes.MaxSize(c), "storage.maxSize"
	}
	if quota := sizing.WantedQuota(c); quota > member.DatabaseRoom(size) {
		const mib = 1 << 20
		enough := (quota*5/2 + mib - 1) / mib * mib
		report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the quota of %s is more than 40%% of the %s of "+
			"storage, which can fill up before etcd stops writes, or leave no room to defragment",
			state.FormatBytes(quota), state.FormatBytes(size))).
			Suggest(reasons.FitQuota.With(field, state.FormatBytes(enough), state.FormatBytes(member.DatabaseRoom(size)))))
	}
}

// CheckMemoryLimit warns about a memory limit that leaves the database too little room. etcd maps the whole file.
func CheckMemoryLimit(c *state.Cluster, report planner.Reporter) {
	tight := func(m state.Member) bool {
		return m.Probe.Answered && m.Pod.Memory.Limit > 0 && m.Probe.DBSizeInUse > m.Pod.Memory.Limit/2
	}
	if slices.ContainsFunc(c.Members, tight) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, "the database takes more than half of the members' memory limit, "+
			"which invites OOM kills").Suggest(reasons.DoubleMemoryLimit))
	}
}
