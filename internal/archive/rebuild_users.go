package archive

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/releases"
)

// sourceAt returns the copy that determines what no watch reports at a revision: users, roles and etcd's version. It is
// the newest copy that came from etcd or, after that has expired, one that was built from it.
func (idx LineageIndex) sourceAt(revision int64) (source Full) {
	for _, f := range idx.described {
		if f.Revision <= revision && (!f.Folded || f.Authentication > source.Authentication) {
			source = f
		}
	}
	return source
}

// sourceTaken is when etcd sent the copy, or the one that it was built from; zero if that is unknown.
func (f Full) sourceTaken() time.Time {
	if f.Folded {
		return f.SourceTaken
	}
	return f.Taken
}

// isOutdatedBy reports whether a copy lacks a change of users or a downgrade that the source has. Its revision can
// still be higher, if a restore test built it while the source was being uploaded.
// Invariant: such a copy is not restored or built on, and replaces nothing.
func (f Full) isOutdatedBy(source Full) bool {
	if f.Size == 0 {
		return false // its description is lost, so it is judged after the download
	}
	downgraded := releases.Older(releases.Minor(source.Etcd), releases.Minor(f.Etcd)) &&
		!f.SourceTaken.IsZero() && f.SourceTaken.Before(source.sourceTaken())
	return f.Authentication < source.Authentication || downgraded
}

// BaseCopy returns the newest copy that is not locked and has the newest users.
func (idx LineageIndex) BaseCopy() (Full, bool) {
	source := idx.sourceAt(idx.lastRevision())
	for _, f := range slices.Backward(idx.withoutLocked().Fulls) {
		if !f.isOutdatedBy(source) {
			return f, true
		}
	}
	return Full{}, false
}

// explainLostUsers is the reason for refusing a state whose keys could be restored, but only with earlier users.
func explainLostUsers(source Full) string {
	return fmt.Sprintf("its users and roles are only in the full copy of revision %d, which is unusable. To restore it "+
		"with the earlier users and roles, remove %s from the lineage's folder", source.Revision, source.descriptionName())
}
