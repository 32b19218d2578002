package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

const storeDown = "list shop/demo: dial tcp 10.0.0.1:443: connect: connection refused"

// restoreRequested has consent to a restore that has not begun yet.
func restoreRequested(b *statetest.Builder) *statetest.Builder {
	return asks(b, new(metadata.FormatID(b.Build().Latch.ClusterID)))
}

// restoreBegun has the record of a restore, and nothing else of it yet.
func restoreBegun(b *statetest.Builder) *statetest.Builder {
	b = restoreRequested(b)
	return b.Restoring(begins(b).Restore).Reseed(func(r *state.Reseed) { r.Version = b.Build().Version() })
}

// restoreFailing has a restore whose Pod cannot reach the object storage.
func restoreFailing(b *statetest.Builder) *statetest.Builder {
	b = restoreBegun(b).Seeded()
	return b.Reseed(func(r *state.Reseed) {
		r.Volume.Started = false
		r.SeedPod = &state.SeedPod{Pod: "p", Spec: jobs.HelperSpec(jobs.SeedPod(b.Build(), *r)), Failure: storeDown}
	})
}

func TestRestore_PendingRestore_RepairsContinue(t *testing.T) {
	for damage, cluster := range map[string]func() *statetest.Builder{
		"a Pod is deleted":      func() *statetest.Builder { return statetest.Formed(3).NoPod(2) },
		"a majority is deleted": func() *statetest.Builder { return statetest.Formed(3).NoPod(1, 2).Unlisted() },
		"a member is lost":      func() *statetest.Builder { return statetest.Formed(3).NoPod(2).NoVolume(2) },
		"a member is missing":   func() *statetest.Builder { return statetest.Formed(3).Replicas(5) },
	} {
		for stage, restore := range map[string]func(*statetest.Builder) *statetest.Builder{
			"requested": restoreRequested, "begun": restoreBegun, "failing": restoreFailing,
		} {
			usual, got := plan.Next(cluster().Build()), plan.Next(restore(cluster()).Build())
			if usual.Step == nil && len(usual.Problems.Blockers()) == 0 {
				t.Fatalf("%s: nothing is planned even without a restore", damage)
			}
			waits := heard(got.Problems.Blockers())
			if usual.Step != nil && !got.Proposes(usual.Step) || len(waits) < len(usual.Problems.Blockers()) ||
				!slices.Equal(waits[:len(usual.Problems.Blockers())], heard(usual.Problems.Blockers())) {
				t.Errorf("%s, restore %s: step %v and waits %q, want %v and first %q", damage, stage, got.Step, waits, usual.Step, heard(usual.Problems.Blockers()))
			}
		}
	}
}

func TestRestore_PendingRestore_NotStarvedByRepair(t *testing.T) {
	b := restoreRequested(statetest.Formed(3).NoPod(2))
	d := plan.Next(b.Build())
	if _, starts := d.Step.(steps.StartMembers); !starts || !d.Proposes(begins(b)) {
		t.Errorf("the step is %v and the ensures are %v, want both the repair and the restore", d.Step, d.Ensures)
	}
}

func TestRestore_PendingRestore_ReportsFailure(t *testing.T) {
	d := plan.Next(restoreFailing(statetest.Formed(3)).Build())
	if len(d.Problems.Blockers()) != 1 || len(d.Problems.Warnings()) > 0 {
		t.Fatalf("waits %q and problems %v, want only the restore", heard(d.Problems.Blockers()), d.Problems.Warnings())
	}
	b := d.Problems.Blockers()[0]
	if b.Reason != v1alpha1.ReasonRestoring || !strings.HasSuffix(b.Text(), storeDown) ||
		b.Cause != reasons.RestoreFailed || !strings.HasSuffix(b.Advice().String(), "delete pod p") {
		t.Errorf("got %+v", b)
	}
}

func TestRestore_PendingRestore_BlocksIrreversibleSteps(t *testing.T) {
	version := func(v string) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { c.Object.Spec.Version = &v })
	}
	loss := lossOf(t, lostQuorum())
	scenarios{
		"an upgrade": {cluster: restoreFailing(version("3.7.4")), blocked: []string{"Restoring as RestoreFailed with action: shop/demo | 10.0.0.1 | 443"}},
		"a downgrade": {
			cluster: restoreFailing(version("3.5.35")),
			blocked: []string{"Restoring as RestoreFailed with action: shop/demo | 10.0.0.1 | 443"},
		},
		"a recovery": {
			cluster: restoreFailing(lostQuorum().Consent(loss.ID, "demo-1", "demo-2")),
			blocked: []string{
				"QuorumLost: spec.restore", "QuorumLost", "StartingMember",
				"Restoring as RestoreFailed with action: shop/demo | 10.0.0.1 | 443",
			},
		},
	}.run(t)
}
