package quorumloss

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
)

// WouldIgnoreEarlierData reports whether a new cluster would start without what an earlier cluster of its name has left
// on volumes or in its archives.
func WouldIgnoreEarlierData(c *state.Cluster) bool {
	return c.WouldIgnoreRetainedVolumes() || (c.IsNew() && len(SearchArchives(c).WithBackups) > 0)
}

// ArchiveSearch is what a cluster that is about to start empty knows about its archives. Its Doubts are the archives
// that are still being read.
type ArchiveSearch struct {
	Examination
	// WithBackups names the archives that hold backups, usable or not.
	WithBackups []string
	// Failure says why an archive could not be read; empty if none has failed.
	Failure string
}

// HoldsCluster reports whether an archive may hold backups, so that the cluster must not admit clients.
func (s ArchiveSearch) HoldsCluster() bool {
	return len(s.WithBackups) > 0 || s.Failure != "" || len(s.Doubts) > 0
}

// SearchArchives looks for backups in the archives of a cluster that is about to start empty. The result is zero for
// any other cluster, and for an operator that has no image to read them with.
// Invariant: members that have a write are never given up. A client can find them without the client Service.
func SearchArchives(c *state.Cluster) ArchiveSearch {
	var s ArchiveSearch
	written := func(m state.Member) bool { return m.Probe.Revision > 1 }
	if !c.BootstrapsEmpty() || c.OperatorImage == "" || slices.ContainsFunc(c.Members, written) {
		return s
	}
	for _, a := range c.ArchiveSources {
		switch r, known := s.getOrRequestReport(c, archiveInspection(c, a)); {
		case !known, r.Empty:
		case r.Unknown != "":
			s.Failure = "EtcdArchive " + a.Name + ": " + state.Truncate(state.StripVaryingErrorParts(r.Unknown), state.MaxQuoted)
		case predatesFirstWrite(r):
		default:
			s.WithBackups = append(s.WithBackups, a.Name)
		}
	}
	return s
}

// predatesFirstWrite reports whether an archive's newest state is that of a cluster that no client has written to.
// Invariant: an archive that falls back on revision 1, because later revisions are damaged or undone, holds backups.
func predatesFirstWrite(r podresult.DataReport) bool {
	return r.IsUsable() && r.Revision == 1 && r.Reached == 0 && r.Abandoned == ""
}

// releasedPVCandidates lists the PersistentVolumes that no Pod can read until they have PVCs again. They are one
// source, because there can be any number of them.
func releasedPVCandidates(c *state.Cluster) []sourceCandidate {
	if len(c.ReleasedPVs) == 0 {
		return nil
	}
	return []sourceCandidate{unreadableCandidate("released-volumes",
		"PersistentVolume "+state.Abbreviate(c.ReleasedPVs)+" cannot be read without a PVC of its former name")}
}
