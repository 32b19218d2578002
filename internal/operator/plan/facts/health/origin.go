package health

import "github.com/quorate/quorate/internal/cluster/state"

// Origin identifies the bootstrap attempt that a member comes from, as its volume or Pod records it.
type Origin struct {
	Generation int64
	Token      string
	Size       int
}

// OriginOf returns the bootstrap that the member's volume or Pod records.
func OriginOf(m state.Member) Origin {
	if v := m.Volume; v != nil {
		return Origin{v.Generation, v.Token, v.Size}
	}
	return Origin{m.Pod.Generation, m.Pod.Token, m.Pod.Size}
}
