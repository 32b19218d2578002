package steps

import "github.com/quorate/quorate/internal/cluster/state"

// RestartRecord is the annotation of a PVC whose state.Backoff counts a restart.
type RestartRecord struct{ Volume, Annotation string }

// RecordLearners is an ensure that sets state.Latch.Learners.
type RecordLearners struct{ Backoff state.Backoff }

func (RecordLearners) String() string { return "record the attempts to add a learner" }
func (RecordLearners) live() bool     { return false }
