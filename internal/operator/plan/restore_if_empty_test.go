package plan_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// startsIfEmpty asks for the latest state of an archive, or for an empty cluster if it has none.
func startsIfEmpty(b *statetest.Builder) *statetest.Builder {
	return asks(b, nil).With(func(c *state.Cluster) {
		c.Object.Spec.Restore.IfEmpty = new(v1alpha1.IfEmptyStart)
		c.Restore.Asked = *c.Object.Spec.Restore
	})
}

func newRestoring() *statetest.Builder {
	b := startsIfEmpty(statetest.Bootstrap(3))
	return b.Restoring(begins(b).Restore)
}

func withoutArchive(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) { c.Restore, c.RestoreProblem = nil, "there is no such archive. Create it" })
}

func TestRestore_IfEmptyStart(t *testing.T) {
	fresh, record := startsIfEmpty(statetest.Bootstrap(3)), newRestoring().Build().Reseeds[0]
	startOver := steps.GiveUpRestore{Record: record.Object, UID: record.UID}
	scenarios{
		"a new cluster asks the archive first": {cluster: fresh, step: begins(fresh), absent: []steps.Step{steps.StartMembers{}}},
		"also if a deleted predecessor has left the record of the same restore": {
			cluster: newRestoring().Reseed(func(r *state.Reseed) { r.From, r.Finished = "a former token", true }),
			step:    begins(fresh),
		},
		"a cluster with data is left alone": {cluster: startsIfEmpty(statetest.Formed(3))},
		"even without its EtcdArchive":      {cluster: withoutArchive(startsIfEmpty(statetest.Formed(3)))},
		"the restore starts over when the EtcdArchive is corrected": {
			cluster: newRestoring().With(func(c *state.Cluster) { c.Restore.Archive.ServiceAccountName = new("backup") }),
			step:    startOver,
		},
		"the restore starts over when ifEmpty is removed": {
			cluster: newRestoring().With(func(c *state.Cluster) { c.Object.Spec.Restore.IfEmpty = nil }), step: startOver,
		},
		"a one-time restore of an earlier cluster does not run again": {
			cluster: asks(statetest.Bootstrap(3), new("1234")), blocked: []string{"RestoreRefused with action: 1234"},
		},
	}.run(t)
}

// actionRequired is the condition that the decision's waits lead to, once they have lasted so long.
func actionRequired(c *state.Cluster, lasted time.Duration) metav1.Condition {
	var all []reasons.Problem
	for _, b := range plan.Next(c).Problems.Blockers() {
		all = append(all, b)
	}
	return reasons.ActionRequired(reasons.Waits(c.Now.Add(lasted), all, reasons.Waits(c.Now, all, nil)))
}

func TestRestore_ArchiveAppliedAfterCluster(t *testing.T) {
	c := withoutArchive(startsIfEmpty(statetest.Bootstrap(3))).Build()
	if step := plan.Next(c).Step; step != nil {
		t.Errorf("the step is %v, want none", step)
	}
	if got := actionRequired(c, time.Minute); got.Status != metav1.ConditionFalse {
		t.Errorf("after a minute ActionRequired is %s: %s", got.Status, got.Message)
	}
	if got := actionRequired(c, 3*time.Minute); got.Reason != v1alpha1.ReasonRestoreRefused {
		t.Errorf("after three minutes ActionRequired has the reason %s: %s", got.Reason, got.Message)
	}
}

// A refused restore requires action at once, and its message is not shortened.
func TestRestore_RefusalRequiresAction(t *testing.T) {
	refusal := "several lineages match: " + strings.Repeat("lineage 20261225-191638-9769a604 has 602 keys; ", 30) + "choose one"
	c := newRestoring().Seeded().Build()
	r := c.Reseeds[0]
	r.Volume.Started = false
	r.SeedPod = &state.SeedPod{
		Pod: "restore", Spec: jobs.HelperSpec(jobs.SeedPod(c, *r)),
		Failure: refusal, Refused: true,
	}
	got := actionRequired(c, 0)
	if got.Status != metav1.ConditionTrue || got.Reason != v1alpha1.ReasonRestoreRefused ||
		!strings.Contains(got.Message, refusal) {
		t.Errorf("ActionRequired is %s (%s): %s", got.Status, got.Reason, got.Message)
	}
}
