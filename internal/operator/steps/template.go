package steps

import "github.com/quorate/quorate/internal/cluster/state"

// RecordTemplate records in the latch the last template that worked, and who gets the spec's instead.
type RecordTemplate struct {
	Template string
	Canaries state.Canaries
}

func (RecordTemplate) String() string { return "record the proven template in the bootstrap ConfigMap" }

func (RecordTemplate) live() bool { return false }
