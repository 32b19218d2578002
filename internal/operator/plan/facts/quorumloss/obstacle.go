package quorumloss

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// WhySourceDoesNotFit says why the recovered cluster cannot take the data of a volume or archive, and names the spec
// edit that removes that limit. Both are empty if it can.
// Invariant: a limit of the new cluster changes neither the state nor the rank of a source.
func WhySourceDoesNotFit(c *state.Cluster, s *state.DataSource) (why string, do reasons.Action) {
	if s == nil || s.Size == 0 {
		return "", reasons.NoAction
	}
	if s.Archive != nil && !releases.StartsOn(versions.ForBackup(c, s.Minor), s.Minor) {
		return "needs etcd " + s.Minor, reasons.UseReleaseOfMinor.With(s.Minor)
	}
	size := max(sizing.CommonVolumeSize(c), volumes.MaxSize(c))
	room := size // a volume's database may be at its quota, as it was when the quorum was lost
	if s.Archive != nil {
		room = member.QuotaBackendBytes(c.Object, size)
	}
	if s.Size < room {
		return "", reasons.NoAction
	}
	return fmt.Sprintf("has a database of %s, and the spec allows %s", state.FormatBytes(s.Size), state.FormatBytes(room)),
		reasons.MakeRoomForSource.With(c.Object.Namespace, c.Object.Name, specEditToFit(c, s.Size, size))
}

// specEditToFit returns, as JSON, the spec fields to change so that the database fills at most three quarters of the
// quota.
func specEditToFit(c *state.Cluster, database, allowed int64) string {
	const gib = 1 << 30
	quota := database / 3 * 4
	size := max((quota/2*5+gib-1)/gib*gib, allowed)
	storage := `"storage":{"size":%[1]q}`
	if volumes.MaxSize(c) > 0 {
		storage = `"storage":{"size":%[1]q,"maxSize":%[1]q}`
	}
	edit := fmt.Sprintf(storage, state.FormatBytes(size))
	if member.QuotaBackendBytes(c.Object, size) < quota {
		edit += fmt.Sprintf(`,"etcd":{"quotaBackendBytes":%q}`, state.FormatBytes(quota))
	}
	return edit
}
