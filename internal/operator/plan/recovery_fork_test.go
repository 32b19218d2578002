package plan_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/steps"
)

// restoredWithHashes is a cluster whose restored volumes end at survivorRevision, with one of these hashes each.
func restoredWithHashes(hashes ...uint32) *statetest.Builder {
	b := statetest.Formed(len(hashes))
	for slot := range hashes {
		rebind(b, slot).NoPod(slot)
	}
	b.Lose()
	for slot, hash := range hashes {
		b.Inspect(slot, 4, 120).Report(hashed(hash))
	}
	return b
}

func TestRecovery_Fork(t *testing.T) {
	const (
		archive = "kubectl quorate recover demo -n default --source archive/vault"
		volume  = "kubectl quorate recover demo -n default --source demo-0"
		lineage = "kubectl quorate restore demo -n default --in-place --archive vault --lineage earlier --leased-keys drop"
	)
	ahead, level := archivedAt(survivorRevision+20), archivedAt(survivorRevision)
	report := func(edit func(*podresult.DataReport)) func(*state.Inspection) {
		return func(i *state.Inspection) { edit(i.Report) }
	}
	rolledBack := report(func(r *podresult.DataReport) { r.Abandoned = "earlier" })
	superseded := report(func(r *podresult.DataReport) { r.Superseded = true })
	foreign := report(func(r *podresult.DataReport) { r.ClusterID = 7 })
	with := func(r podresult.DataReport, hash uint32, volumes ...uint32) *statetest.Builder {
		return restoredWithHashes(volumes...).Archive("vault", r).Report(hashed(hash))
	}
	for name, test := range map[string]struct {
		cluster  *statetest.Builder
		proposed string
		commands []string
	}{
		"the volumes took other writes":      {with(ahead, 2, 1, 1, 1), "", []string{archive, volume}},
		"as many as the archive has":         {with(level, 2, 1, 1, 1), "", []string{volume, archive}},
		"the archive continued with them":    {with(level, 1, 1, 1, 1).Report(rolledBack), "", []string{volume, lineage}},
		"a single member loses the vote":     {with(ahead, 2, 1), "archive/vault", []string{archive, volume}},
		"a compaction prevents a comparison": {restoredWithHashes(1, 1, 1).Archive("vault", ahead), "archive/vault", []string{archive, volume}},
		"the volumes took no writes":         {with(ahead, 1, 1, 1, 1), "archive/vault", nil},
		"the volumes continue the archive":   {with(level, 1, 1, 1, 1), "demo-0", nil},
		"one volume is torn":                 {with(level, 1, 3, 1, 1), "demo-1", nil},
		"the other lineage is superseded":    {with(ahead, 2, 1, 1, 1).Report(superseded), "demo-0", nil},
		"another cluster has forked":         {with(ahead, 2, 1, 1, 1).Report(rolledBack).Report(foreign), "demo-0", nil},
	} {
		t.Run(name, func(t *testing.T) {
			c := test.cluster.Consent(quorumloss.UninspectedLoss(test.cluster.Build()).ID).Build()
			loss := *quorumloss.Current(c)
			text := strings.Join(quorumloss.DescribePlan(c, loss), "\n")
			commands := regexp.MustCompile(`kubectl .*`).FindAllString(text, -1)
			if loss.Source != test.proposed || !slices.Equal(commands, test.commands) {
				t.Errorf("%q is proposed, want %q and the commands %q in the plan:\n%s", loss.Source, test.proposed, test.commands, text)
			}
			d, suffices := plan.Next(c), strings.HasPrefix(test.proposed, "demo-")
			_, begins := d.Step.(steps.BeginRecovery)
			if sameID := loss.ID == c.Object.Spec.Recovery.QuorumLossID; begins != suffices || sameID != suffices {
				t.Errorf("the consent from before the inspection leads to the step %v, and has the plan's ID: %t", d.Step, sameID)
			}
		})
	}
}
