package quorumloss

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// NeedsAccessSpec reports whether the source's data has authentication, and the spec neither asks for it nor turns it
// off. A recovery from an archive is then refused, and one from a volume turns authentication off.
func NeedsAccessSpec(c *state.Cluster, s state.DataSource) bool {
	return s.Authentication && permissions.OmitsAuthentication(c.Object)
}

// describeMissingAccess warns if the proposed source needs spec.access or, without a proposal, if any source does.
func describeMissingAccess(c *state.Cluster, loss state.QuorumLoss) []string {
	i := slices.IndexFunc(loss.Sources, func(s state.DataSource) bool {
		return (loss.Source == "" || loss.Source == s.Name) && NeedsAccessSpec(c, s)
	})
	if i < 0 {
		return nil
	}
	source, outcome := loss.Sources[i], "turns it off, and every client certificate gets access to all keys"
	if source.Archive != nil {
		outcome = "fails"
	}
	return []string{"Set spec.access before you approve: " + source.Name + " has authentication enabled, but the spec " +
		"does not ask for it, so a recovery from that source " + outcome + ". " +
		reasons.AskForAuthentication.With(c.Object.Name, c.Object.Namespace).String()}
}
