package health

import "github.com/quorate/quorate/internal/cluster/state"

// BootstrapOrigin identifies the bootstrap attempt that a member comes from, as its volume or Pod records it.
type BootstrapOrigin struct {
	Generation int64
	Token      string
	Size       int
}

// BootstrapOriginOf returns the bootstrap that the member's volume or Pod records.
func BootstrapOriginOf(m state.Member) BootstrapOrigin {
	if v := m.Volume; v != nil {
		return BootstrapOrigin{v.Generation, v.Token, v.Size}
	}
	return BootstrapOrigin{m.Pod.Generation, m.Pod.Token, m.Pod.Size}
}
