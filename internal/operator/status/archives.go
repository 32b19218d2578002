package status

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// lastKnownArchiveName returns status.archive: the name of one of the cluster's EtcdArchives. If there is none, the
// name from the previous status stays, unless an annotation says that the archive was deleted on purpose.
func lastKnownArchiveName(c *state.Cluster) *string {
	for _, name := range slices.Sorted(maps.Keys(c.Archives)) {
		if c.Archives[name] == c.Object.Name {
			return &name
		}
	}
	if last := c.Object.Status.Archive; last != nil && !archiveDeletedOnPurpose(c, *last) {
		return last
	}
	return nil
}

// onlyArchiveName returns status.onlyArchive, which the admission policy in config/crd/policy reads because it cannot
// count archives. It keeps its value while the archives are unknown.
func onlyArchiveName(c *state.Cluster) *string {
	switch {
	case c.Archives == nil:
		return c.Object.Status.OnlyArchive
	case len(c.OwnArchives) == 1:
		return new(c.OwnArchives[0])
	default:
		return nil
	}
}

func archiveDeletedOnPurpose(c *state.Cluster, archive string) bool {
	return c.Object.Annotations[v1alpha1.AnnotationRetiredArchive] == archive
}

// missingArchiveProblems reports that the cluster has lost its last EtcdArchive, or the one that would restore it after
// a disaster. Every other sign of failing backups disappears together with the EtcdArchive.
func missingArchiveProblems(c *state.Cluster) reasons.Problems {
	if c.Archives == nil || !c.Formed() || !c.Object.DeletionTimestamp.IsZero() {
		return nil
	}
	name, effect := ptr.Deref(lastKnownArchiveName(c), ""), "nothing is being backed up"
	if name == "" || c.Archives[name] == c.Object.Name {
		restore := c.Object.Spec.Restore
		if !restore.StartsIfEmpty() {
			return nil
		}
		name, effect = ptr.Deref(restore.From.ArchiveName, ""), "spec.restore cannot bring the data back after a disaster"
		if name == "" || c.Archives[name] != "" || archiveDeletedOnPurpose(c, name) {
			return nil
		}
	}
	return reasons.Problems{
		reasons.ArchiveMissing.With(fmt.Sprintf("EtcdArchive %s no longer exists, so %s", name, effect)).About(name).
			Do(reasons.RecreateArchive.With(c.Object.Namespace, c.Object.Name, v1alpha1.AnnotationRetiredArchive,
				reasons.ShellQuote(name))),
	}
}

// unprotectedArchiveProblems reports that a confirmed deletion has not happened, or that the archive was created again.
// The confirmation would otherwise lift the archive's protection unnoticed.
func unprotectedArchiveProblems(c *state.Cluster) reasons.Problems {
	name := c.Object.Annotations[v1alpha1.AnnotationRetiredArchive]
	if !ptr.Deref(c.Object.Spec.DeletionProtection, false) || c.Archives[name] != c.Object.Name {
		return nil
	}
	return reasons.Problems{reasons.ArchiveNotProtected.With(name).About(name).Then(fmt.Sprintf(
		"To protect it again, run kubectl -n %s annotate etcdclusters.quorate.dev %s %s-", c.Object.Namespace,
		c.Object.Name, v1alpha1.AnnotationRetiredArchive))}
}
