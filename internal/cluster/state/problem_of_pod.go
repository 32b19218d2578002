package state

import "github.com/quorate/quorate/internal/cluster/reasons"

// FindStartProblem returns what keeps any Pod with this volume from running, as for a member. The volume may be nil.
func FindStartProblem(pod Pod, volume *Volume) *reasons.Problem {
	m := Member{Pod: &pod, Volume: volume}
	return m.findStartProblem()
}
