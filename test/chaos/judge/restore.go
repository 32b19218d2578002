package judge

import (
	"slices"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// storingTime is what the manual allows an archive on top of its interval.
const storingTime = time.Second

// Loss is what a restore did not bring back.
type Loss struct {
	// Writes counts those that were acknowledged before the disaster. Age is how long before it the oldest was.
	Writes       int
	Age, Allowed time.Duration
}

// continueAfterRestore joins a chapter to the restored revision of the chapter before. It reports whether there is one.
func (v *Verdict) continueAfterRestore(c *chapter) bool {
	former, restore := v.chapters[len(v.chapters)-1], c.Restore
	c.first = former.revisionWith(restore.Keys)
	if c.first == 0 {
		v.find(BadRestore, c.From, "the cluster never had the restored state: %v", restore.Keys)
		return false
	}
	if highest := former.last() + former.jump; restore.Revision <= highest {
		v.find(Backwards, c.From, "the restored cluster begins at revision %d, after %d", restore.Revision, highest)
	}
	loss := Loss{Allowed: restore.Interval + storingTime}
	for _, call := range former.settled {
		if call.wrote && call.Answered() && call.revision > c.first && call.To < restore.Disaster {
			loss.Writes++
			loss.Age = max(loss.Age, restore.Disaster-call.To)
		}
	}
	if loss.Age > loss.Allowed {
		v.find(BadRestore, restore.Disaster, "the writes of %s are lost, and %s are allowed", loss.Age, loss.Allowed)
	}
	v.Restores = append(v.Restores, loss)
	c.writes, c.jump = slices.Clone(former.writes[:c.first-1]), restore.Revision-c.first
	c.removeJump()
	return true
}

// revisionWith is the last revision that had exactly these keys, values and versions; 0 if there is none.
func (c *chapter) revisionWith(wanted []model.KeyValue) int64 {
	all := model.EtcdRequest{Type: model.Range, Range: &model.RangeRequest{End: "\xff"}}
	for revision := c.last(); revision > 0; revision-- {
		state, err := c.replay.StateForRevision(revision)
		if _, answer := state.Step(all); err == nil && slices.Equal(answer.Range.KVs, wanted) {
			return revision
		}
	}
	return 0
}
