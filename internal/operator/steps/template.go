package steps

import "github.com/quorate/quorate/internal/cluster/state"

// RecordTemplate records in the latch ConfigMap the last template that worked, and which members get the spec's
// template instead.
type RecordTemplate struct {
	Template string
	Canaries state.Canaries
}

func (RecordTemplate) String() string { return "record the proven template in the bootstrap ConfigMap" }

func (RecordTemplate) needsRecheckWithoutCache() bool { return false }
