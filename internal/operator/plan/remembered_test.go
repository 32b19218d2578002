package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/steps"
)

// reportedFor puts the problems in the status, where they have been for that long.
func reportedFor(d time.Duration, problems ...reasons.Problem) func(*state.Cluster) {
	return func(c *state.Cluster) {
		c.Object.Status.Waits = reasons.Waits(c.Now, problems, reasons.Waits(c.Now.Add(-d), problems, nil))
	}
}

func TestRemembered_RecoveryFromFullVolumes(t *testing.T) {
	notExpanded, retried := reasons.VolumeNotExpanded.With("demo-1"), reasons.GrowthRetried.With("demo-1")
	for name, row := range map[string]struct {
		status   func(*state.Cluster)
		examined bool
	}{
		"not while the volumes may grow":      {reportedFor(time.Hour), false},
		"not while a resizer may still begin": {reportedFor(4*time.Minute, notExpanded), false},
		"once no resizer has begun":           {reportedFor(5*time.Minute, notExpanded), true},
		"not while the provider is retried":   {reportedFor(14*time.Minute, retried), false},
		"once the provider keeps failing":     {reportedFor(15*time.Minute, retried), true},
		"at once if Kubernetes refuses":       {reportedFor(0, reasons.GrowthRefused.With("8Gi")), true},
	} {
		t.Run(name, func(t *testing.T) {
			full := func(m *state.Member) { m.Pod.LastExit.Message = "write wal: no space left on device" }
			c := statetest.Formed(3).Volumes("8Gi").MaxSize("64Gi").Request("16Gi", 0, 1, 2).Crash(0, 1, 2).
				Member(0, full).Member(1, full).Member(2, full).Unlisted().With(row.status).Build()
			if got := quorumloss.Examine(c); (len(got.Doubts) > 0) != row.examined {
				t.Errorf("the examination is %+v", got)
			}
		})
	}
}

func TestRemembered_RefusedCanary(t *testing.T) {
	quota := reasons.QuotaExceeded.With("memory is exceeded")
	for name, row := range map[string]struct {
		status func(*state.Cluster)
		fails  bool
	}{
		"is tried while nothing refuses it":     {reportedFor(time.Hour), false},
		"fails if a quota refuses it":           {reportedFor(time.Hour, quota), true},
		"is tried again after an unknown error": {reportedFor(time.Hour, reasons.Failed.With("timeout")), false},
		"ignores another Pod's missing Secret": {
			reportedFor(time.Hour, reasons.ObjectNotFound.With("Secret a does not exist").Of("demo-0")), false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(mistyped(3).NoPod(2).Crash(1).Unlisted().With(row.status).Build())
			record, _ := ensureLike(d, steps.RecordTemplate{}).(steps.RecordTemplate)
			if got := record.Canaries.Failure; (got != nil) != row.fails {
				t.Errorf("the recorded failure is %+v", got)
			}
		})
	}
}

func TestRemembered_RetiredVolumeAfterDifference(t *testing.T) {
	for name, row := range map[string]struct {
		status   func(*state.Cluster)
		diverged bool
	}{
		"is ordinary while the data agrees": {reportedFor(0), false},
		"is kept if the hashes differed":    {reportedFor(0, reasons.HashesDiffer.Problem()), true},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(statetest.Formed(3).LeftoverVolume(3, false).With(row.status).Build())
			if record, retires := d.Step.(steps.RecordRetired); !retires || record.Diverged != row.diverged {
				t.Errorf("the step is %#v", d.Step)
			}
		})
	}
}
