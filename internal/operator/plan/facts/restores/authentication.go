package restores

import (
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// HasOutdatedAuthentication reports whether spec.access has changed since the data was put on the new volume.
func HasOutdatedAuthentication(c *state.Cluster, r *state.Reseed) bool {
	return r.HasDataOnNewVolume() && r.Volume.Authentication != jobs.InitialAuthentication(c)
}
