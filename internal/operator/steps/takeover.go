package steps

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
)

// The steps that take over a running etcd, called the source. Record names the ConfigMap that records the takeover.
type (
	// BeginTakeOver records the user's approval. From then on, the Pod that copies the source may stop its writes with an
	// alarm, the fence.
	BeginTakeOver struct {
		Record string
		Trial  state.TrialCopy
	}
	// RecordFence records when the takeover's alarm stopped the source etcd's writes. The step is harmless, and runs
	// alongside others (as an ensure).
	RecordFence struct {
		Record string
		At     time.Time
	}
	// RecordFinalCopy records the copy that was taken while the source etcd's writes were stopped.
	RecordFinalCopy struct {
		Record string
		Copy   podresult.SourceReport
	}
	// RecordLaterWrites records that the source etcd has accepted writes since this cluster replaced it. The step is
	// harmless, and runs alongside others (as an ensure).
	RecordLaterWrites struct{ Record string }
	// CancelTakeOver advances the latch ConfigMap to the next bootstrap attempt, so that the copy can never start.
	// SwitchCluster is a conditional write to the same object, so only one of the two can succeed.
	CancelTakeOver struct{ Record, Why string }
	// LiftFence clears the takeover's alarm, and so lets the source etcd of a canceled takeover accept writes again.
	LiftFence struct {
		Record string
		// Intact means that the source etcd still has its data, as the presence of the takeover's alarm proves. That is
		// recorded first.
		Intact bool
	}
	// RecordReturn records that the etcd which was taken over runs again with its data, after which the members stop for
	// the rollback.
	RecordReturn struct{ Record string }
	// RecordRollBack records that the takeover is rolled back to the source. No member starts after this step.
	RecordRollBack struct{ Record string }
	// ResumeSource clears the takeover's alarm after a rollback, so that the source etcd accepts writes again.
	ResumeSource struct{ Record string }
)

func (BeginTakeOver) String() string   { return "stop all writes to the source, to copy it" }
func (RecordFence) String() string     { return "record that the source is fenced" }
func (RecordFinalCopy) String() string { return "record that the source is copied" }
func (RecordLaterWrites) String() string {
	return "record that the source has writes that the copy lacks"
}
func (CancelTakeOver) String() string { return "cancel the takeover" }
func (LiftFence) String() string      { return "lift the fence of the source" }
func (RecordReturn) String() string   { return "record that the source can take over again" }
func (RecordRollBack) String() string { return "record that this cluster never starts again" }
func (ResumeSource) String() string   { return "lift the fence, so that the source accepts writes again" }

func (BeginTakeOver) needsRecheckWithoutCache() bool     { return true }
func (RecordFence) needsRecheckWithoutCache() bool       { return false }
func (RecordFinalCopy) needsRecheckWithoutCache() bool   { return true }
func (RecordLaterWrites) needsRecheckWithoutCache() bool { return false }
func (CancelTakeOver) needsRecheckWithoutCache() bool    { return true }
func (LiftFence) needsRecheckWithoutCache() bool         { return true }
func (RecordReturn) needsRecheckWithoutCache() bool      { return true }
func (RecordRollBack) needsRecheckWithoutCache() bool    { return true }
func (ResumeSource) needsRecheckWithoutCache() bool      { return true }
