package restores

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// DescribeOrigin says where the data of a cluster that begins now comes from. For a bootstrap, r is nil.
func DescribeOrigin(r *state.Reseed, now time.Time) string {
	at := " at " + now.UTC().Format(time.RFC3339)
	if r == nil || r.Empty() {
		return "started empty" + at
	}
	verb, source := describeDataSource(r)
	began := verb + at + " from " + source
	switch report := ptr.Deref(r.SeedPod, state.SeedPod{}).Report; {
	case report == nil: // the Pod was deleted, and it may have found no backup
		return "created" + at + " with whatever " + source + " held: the revision was not recorded"
	case report.Empty:
		return "started empty" + at + ": no backup was found in " + source
	case report.State != "":
		return began + ": " + report.State
	default:
		return fmt.Sprintf("%s: revision %d", began, report.Digest.Revision)
	}
}

func describeDataSource(r *state.Reseed) (verb, source string) {
	switch chosen := r.Loss.ChosenSource(); {
	case chosen != nil && chosen.Volume != nil:
		return "recovered", "PVC " + chosen.Volume.Volume
	case chosen != nil:
		return "recovered", chosen.Name
	case r.Kind() == state.KindTakeover:
		return "taken over", state.Abbreviate(r.Restore.Adopt.Endpoints)
	case r.Restore.Asked.From.Snapshot != nil:
		return "restored", jobs.OriginSnapshotFile
	default:
		return "restored", jobs.DescribeLocation(r.Restore.Archive)
	}
}
