package restore

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckRestoreUsesOwnArchive warns if the cluster is backed up to an EtcdArchive, but spec.restore names other data, so
// that a cluster recreated from the same manifest would not get the backup. A spec with replaces needs no warning,
// because a new cluster refuses it.
func CheckRestoreUsesOwnArchive(c *state.Cluster, report planner.Reporter) {
	spec := c.Object.Spec.Restore
	if spec == nil || spec.Replaces != nil || c.WantsRestore() {
		return
	}
	own := slices.DeleteFunc(slices.Clone(c.ArchiveSources), func(a state.ArchiveSource) bool {
		return c.Archives[a.Name] != c.Object.Name
	})
	if len(own) == 0 || slices.ContainsFunc(own, func(a state.ArchiveSource) bool { return readsArchive(spec.From, a) }) {
		return
	}
	report(reasons.RestoresOtherData.With(describeSource(spec.From)).
		Do(reasons.RestoreFromOwnArchive.With(own[0].Name, own[0].Name)))
}

// readsArchive reports whether the source is the archive's folder, with whatever credentials.
func readsArchive(from v1alpha1.RestoreSource, a state.ArchiveSource) bool {
	if from.Archive == nil {
		return ptr.Deref(from.ArchiveName, "") == a.Name
	}
	one, other := from.Archive.Destination.S3, a.Location.Destination.S3
	return jobs.DescribeLocation(*from.Archive) == jobs.DescribeLocation(a.Location) &&
		(one == nil || other == nil || ptr.Equal(one.Endpoint, other.Endpoint))
}

func describeSource(from v1alpha1.RestoreSource) string {
	switch {
	case from.Snapshot != nil:
		return "the file " + from.Snapshot.Path
	case from.Archive != nil:
		return jobs.DescribeLocation(*from.Archive)
	default:
		return "EtcdArchive " + ptr.Deref(from.ArchiveName, "")
	}
}
