package steps

import "github.com/quorate/quorate/internal/cluster/state"

// RestartRecord names the PVC and the annotation in which a restart is counted, so that repeated restarts back off.
type RestartRecord struct{ Volume, Annotation string }

// RecordLearners records in the latch ConfigMap how often a learner was removed because it never got its data. The step
// is harmless, and runs alongside others (as an ensure).
type RecordLearners struct{ Backoff state.Backoff }

func (RecordLearners) String() string                 { return "record the attempts to add a learner" }
func (RecordLearners) needsRecheckWithoutCache() bool { return false }
