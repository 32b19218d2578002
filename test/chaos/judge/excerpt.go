package judge

import (
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// So many calls stand before and after the moment of an excerpt.
const callsBefore, callsAfter = 8, 1000

// Excerpt returns the calls around a moment, and etcd's model in the state before them. It has no calls if no chapter
// could be judged.
func (v *Verdict) Excerpt(at time.Duration) (porcupine.Model, []porcupine.Operation) {
	for i, c := range v.chapters {
		if len(c.settled) > 0 && (at <= c.To || i == len(v.chapters)-1) {
			return c.excerpt(at)
		}
	}
	return porcupine.Model{}, nil
}

// excerpt cuts by revisions as well as by time, so that no call sees a write that was left out.
func (c *chapter) excerpt(at time.Duration) (porcupine.Model, []porcupine.Operation) {
	middle := sort.Search(len(c.settled), func(i int) bool { return c.settled[i].From >= at })
	around := c.settled[max(0, middle-callsBefore):min(len(c.settled), middle+callsAfter)]
	low, high, end := c.first, c.first, around[len(around)-1].From
	for _, call := range c.settled {
		if call.To < around[0].From {
			low = max(low, min(call.revision, c.last()))
		}
		if call.To < end {
			high = max(high, call.revision)
		}
	}
	var operations []porcupine.Operation
	for _, call := range c.settled {
		if (call.revision > low || call.From >= around[0].From) && call.revision <= high && call.From <= end {
			op := call.operation()
			op.ClientId = call.Client
			operations = append(operations, op)
		}
	}
	state, _ := c.replay.StateForRevision(low)
	return modelFrom(state), operations
}

func modelFrom(state model.EtcdState) porcupine.Model {
	m := model.DeterministicModel(state.Keys)
	m.Init = func() any { return state }
	m.Step = func(before, request, answer any) (bool, any) {
		after, wanted := before.(model.EtcdState).Step(request.(model.EtcdRequest))
		return model.Match(wanted, answer.(model.MaybeEtcdResponse)), after
	}
	m.DescribeOperation = model.NonDeterministicModel(nil).DescribeOperation
	return m
}
