package quorumloss

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A history forks when members on restored volumes take writes, while an archive has other writes from after the copy.

// findOtherSideOfFork returns the best of the ranked sources on the other side of a fork from f, or an abandoned
// lineage.
func findOtherSideOfFork(f sourceCandidate, ranked []sourceCandidate) state.ForkedHistory {
	if i := slices.IndexFunc(ranked, func(a sourceCandidate) bool { return a.Name == f.check.AbandonedIn }); i >= 0 {
		return state.ForkedHistory{Source: ranked[i].Name, Lineage: ranked[i].report.Abandoned}
	}
	for _, other := range ranked {
		disputed := slices.Contains(f.check.DisputedBy, other.Name) && (f.Archive != nil || other.Archive != nil)
		outvoted := f.State == v1alpha1.SourceContradicted && mayHaveForked(other, f, ranked)
		if disputed || outvoted || mayHaveForked(f, other, ranked) {
			return state.ForkedHistory{Source: other.Name}
		}
	}
	return state.ForkedHistory{}
}

// mayHaveForked reports whether a restored volume may have writes that a good archive lacks: the archive ranks higher,
// but no volume is known to share the archive's history. The volume has then been contradicted by other sources, or a
// compaction prevents the comparison.
func mayHaveForked(archive, volume sourceCandidate, all []sourceCandidate) bool {
	confirms := func(f sourceCandidate) bool {
		return f.Volume != nil && slices.Contains(archive.check.Witnesses, f.Name)
	}
	good := archive.Archive != nil && archive.State == v1alpha1.SourceGood
	restored := volume.Volume != nil && volume.Volume.Rebound && volume.ClusterID == archive.ClusterID
	outranked := volume.Revision < archive.Revision || volume.State == v1alpha1.SourceContradicted
	return good && restored && volume.Revision > 1 && outranked && !slices.ContainsFunc(all, confirms)
}

// forkedSource returns the best source if that source is on one side of a forked history, and otherwise nil.
func forkedSource(loss state.QuorumLoss) *state.DataSource {
	if len(loss.Sources) == 0 || loss.Sources[0].Rival.Source == "" {
		return nil
	}
	return &loss.Sources[0]
}

// ForkAdvice asks the user to choose one side of a fork. Without a known fork, the result is reasons.NoAction.
func ForkAdvice(c *state.Cluster, loss state.QuorumLoss) reasons.Action {
	s := forkedSource(loss)
	if s == nil || s.State != v1alpha1.SourceDisputed {
		return reasons.NoAction
	}
	return reasons.ChooseHistory.With(s.Name, s.Rival, commandToKeepForkSide(c, state.ForkedHistory{Source: s.Name}),
		commandToKeepForkSide(c, s.Rival))
}

// describeFork is the part of a plan that says what each side of a fork loses, until a recovery has begun.
func describeFork(c *state.Cluster, loss state.QuorumLoss) []string {
	s := forkedSource(loss)
	if s == nil || c.ActiveReseed() != nil {
		return nil
	}
	fork := "The history has forked, for example because clients wrote to restored members:"
	if s.State != v1alpha1.SourceDisputed {
		fork = "If clients wrote to the restored members,"
	}
	leased := ""
	if s.Rival.Lineage != "" {
		leased = " and all keys with a lease"
	}
	const choice = "To keep %s, and lose the writes that only %s has%s: %s"
	return []string{
		fmt.Sprintf("%s %s and %s each have writes that the other lacks. Choose one. You can copy keys from the other "+
			"afterward.", fork, s.Name, s.Rival),
		fmt.Sprintf(choice, s.Name, s.Rival, "", commandToKeepForkSide(c, state.ForkedHistory{Source: s.Name})),
		fmt.Sprintf(choice, s.Rival, s.Name, leased, commandToKeepForkSide(c, s.Rival)),
	}
}

// commandToKeepForkSide returns the command that continues the cluster from one side of a fork. A restore in place
// requires --leased-keys, because no member runs that could show the present lock holders.
func commandToKeepForkSide(c *state.Cluster, side state.ForkedHistory) string {
	if side.Lineage != "" {
		return fmt.Sprintf("kubectl quorate restore %s -n %s --in-place --archive %s --lineage %s --leased-keys drop",
			c.Object.Name, c.Object.Namespace, strings.TrimPrefix(side.Source, state.ArchivePrefix),
			reasons.ShellQuote(side.Lineage))
	}
	return fmt.Sprintf("kubectl quorate recover %s -n %s --source %s", c.Object.Name, c.Object.Namespace, side.Source)
}
