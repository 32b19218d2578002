package plan_test

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// nextWithoutPatchNote leaves out the note of fixedBugs, so that a new row in the table of bugs does not change every
// scenario that names an older release.
func nextWithoutPatchNote(c *state.Cluster) plan.Decision {
	d := plan.Next(c)
	d.Problems = slices.DeleteFunc(d.Problems, func(p reasons.Problem) bool {
		return p.Level == reasons.LevelRecommendation && p.Subject == c.Version()
	})
	return d
}

func TestUpgrade_FixedBugs(t *testing.T) {
	for release, want := range map[string][]string{
		"3.5.36":        {`AsSpecified: defragmentation | "version":"` + releases.Etcd35},
		"3.6.14":        {`AsSpecified: defragmentation | "version":"` + releases.Etcd36},
		"3.7.4":         {`AsSpecified: defragmentation | "version":"` + releases.Etcd37},
		releases.Etcd35: nil, releases.Etcd36: nil, releases.Etcd37: nil,
	} {
		t.Run(release, func(t *testing.T) {
			d := plan.Next(statetest.Formed(3).SettledOn(release).Build())
			if why := problemsDiffer(want, d.Problems); why != "" || d.Step != nil || len(wordy(d)) > 0 {
				t.Errorf("%s: step %v, problems %q, want %q", why, d.Step, heard(d.Problems), want)
			}
		})
	}
}
