package state

import "github.com/quorate/quorate/internal/cluster/reasons"

// HeldUp returns what keeps any Pod with this volume from running, as for a member. The volume may be nil.
func HeldUp(pod Pod, volume *Volume) *reasons.Problem {
	m := Member{Pod: &pod, Volume: volume}
	return m.heldUp()
}
