package steps

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Ensures and steps that take over a running etcd. Record names the recovery ConfigMap.
type (
	// BeginTakeOver records the user's approval. From then on, the Pod that copies the source may stop its writes with an
	// alarm, the fence.
	BeginTakeOver struct {
		Record string
		Trial  state.Trial
	}
	// RecordFence records when the fence stopped the source's writes; an ensure.
	RecordFence struct {
		Record string
		At     time.Time
	}
	// RecordFinalCopy records the copy that was taken while the source was fenced.
	RecordFinalCopy struct {
		Record string
		Copy   podresult.SourceReport
	}
	// RecordLaterWrites records that the source has accepted writes since the switch; an ensure.
	RecordLaterWrites struct{ Record string }
	// CancelTakeOver advances the latch to its next generation, so that the copy can never start. SwitchCluster is a
	// conditional write to the same object, so only one of the two can succeed.
	CancelTakeOver struct{ Record, Why string }
	// LiftFence lets the source of a canceled takeover accept writes again.
	LiftFence struct {
		Record string
		// Intact means that the source still has its data, as the fence proves. That is recorded first.
		Intact bool
	}
	// RecordReturn records that the source runs with its data, after which the members stop for the rollback.
	RecordReturn struct{ Record string }
	// RecordRollBack records that the takeover is rolled back to the source. No member starts after this step.
	RecordRollBack struct{ Record string }
	// ResumeSource lifts the fence after a rollback, so that the source accepts writes again.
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

func (BeginTakeOver) needsLiveConfirmation() bool     { return true }
func (RecordFence) needsLiveConfirmation() bool       { return false }
func (RecordFinalCopy) needsLiveConfirmation() bool   { return true }
func (RecordLaterWrites) needsLiveConfirmation() bool { return false }
func (CancelTakeOver) needsLiveConfirmation() bool    { return true }
func (LiftFence) needsLiveConfirmation() bool         { return true }
func (RecordReturn) needsLiveConfirmation() bool      { return true }
func (RecordRollBack) needsLiveConfirmation() bool    { return true }
func (ResumeSource) needsLiveConfirmation() bool      { return true }
