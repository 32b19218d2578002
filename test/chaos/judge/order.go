package judge

import (
	"cmp"
	"slices"
)

// checkOrder checks real time. Whoever asks after an answer sees at least its revision, and writes a later one.
func (v *Verdict) checkOrder(c *chapter) {
	answered := slices.DeleteFunc(slices.Clone(c.settled), func(c *call) bool { return !c.Answered() })
	slices.SortFunc(answered, func(a, b *call) int { return cmp.Compare(a.To, b.To) })
	newest, own := &call{}, map[int]int64{}
	for _, next := range c.settled {
		for ; len(answered) > 0 && answered[0].To < next.From; answered = answered[1:] {
			own[answered[0].Client] = answered[0].revision
			if answered[0].revision > newest.revision {
				newest = answered[0]
			}
		}
		switch {
		case next.revision < own[next.Client]:
			v.find(Backwards, next.To, "after its own revision %d came %s", own[next.Client], next)
		case next.revision < newest.revision, next.wrote && next.revision == newest.revision:
			v.find(Stale, next.To, "after revision %d of client %d came %s", newest.revision, newest.Client, next)
		}
	}
}
