package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/history"
)

// call is a recorded call with the revision that it made or saw.
type call struct {
	history.Call
	revision int64
	wrote    bool
}

func (c *call) String() string {
	return fmt.Sprintf("client %d: %s", c.Client, model.NonDeterministicModel(nil).DescribeOperation(c.Request, c.Answer))
}

func (c *call) operation() porcupine.Operation {
	answer := c.Answer
	if !c.Answered() {
		answer = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: c.revision}
	}
	return porcupine.Operation{
		ClientId: c.Stream, Input: c.Request, Output: answer, Call: int64(c.From), Return: int64(c.To),
	}
}

func byRequestTime(a, b *call) int { return cmp.Compare(a.From, b.From) }

// place gives a call the revision, if etcd's model comes to the remembered state and to the same answer with it.
func (c *chapter) place(call *call, revision int64) bool {
	if revision < c.first || revision > c.last() {
		return false
	}
	after, _ := c.replay.StateForRevision(revision)
	before, _ := c.replay.StateForRevision(max(c.first, revision-1))
	for _, from := range []model.EtcdState{after, before} {
		if from.Keys == nil {
			return false // a remembered write changed nothing, so the replay is shorter
		}
		state, answer := from.Step(call.Request)
		wrote := from.Revision < revision
		if state.Equal(after) && (call.Answered() && model.Match(answer, call.Answer) || !call.Answered() && wrote) {
			call.revision, call.wrote = revision, wrote
			return true
		}
	}
	return false
}

// settle holds the answers against what the cluster remembers. Every answer must fit its revision, and every revision
// must have one author.
func (v *Verdict) settle(c *chapter) {
	var unanswered []*call
	authors := map[int64]*call{}
	for _, recorded := range c.Calls {
		next := &call{Call: recorded, revision: recorded.Answer.Revision}
		switch {
		case !next.Answered():
			if !next.Request.IsRead() {
				unanswered = append(unanswered, next)
			}
			continue
		case !c.place(next, next.revision):
			v.find(Lost, next.To, "the cluster does not remember what it answered to %s", next)
		case next.wrote && authors[next.revision] != nil:
			v.find(Lost, next.To, "one revision was given to %s, and to %s", next, authors[next.revision])
		case next.wrote:
			authors[next.revision] = next
		}
		c.settled = append(c.settled, next)
	}
	v.Unanswered += len(unanswered)
	v.findAuthors(c, authors, unanswered)
	slices.SortFunc(c.settled, byRequestTime)
}

// findAuthors gives each revision without an author to the earliest unanswered write that fits. The rest did nothing.
func (v *Verdict) findAuthors(c *chapter, authors map[int64]*call, unanswered []*call) {
	slices.SortFunc(unanswered, byRequestTime)
	seen := c.firstSeen()
	for revision := c.first + 1; revision <= c.last(); revision++ {
		if authors[revision] != nil {
			continue
		}
		i := slices.IndexFunc(unanswered, func(write *call) bool { return c.place(write, revision) })
		if i < 0 {
			v.find(Nobody, seen[revision], "no client made revision %d", revision+c.jump)
			continue
		}
		unanswered[i].To = max(seen[revision], unanswered[i].From+1)
		c.settled = append(c.settled, unanswered[i])
		unanswered = slices.Delete(unanswered, i, i+1)
		v.Happened++
	}
}

// firstSeen has, for each revision, the time of the first answer with this revision or a later one. A watch cannot date
// a write: it may tell the write before reads see it.
func (c *chapter) firstSeen() []time.Duration {
	seen := slices.Repeat([]time.Duration{c.To}, int(c.last())+1)
	for _, call := range c.settled {
		revision := max(0, min(call.revision, c.last()))
		seen[revision] = min(seen[revision], call.To)
	}
	for i := len(seen) - 2; i >= 0; i-- {
		seen[i] = min(seen[i], seen[i+1])
	}
	return seen
}
