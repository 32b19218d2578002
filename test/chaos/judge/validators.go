package judge

import (
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// validatorsTimeout is the limit that etcd's own tests set. To exceed it is a finding.
const validatorsTimeout = 5 * time.Minute

// validate asks etcd's validators about linearizability, watches, and reads of old revisions.
func (v *Verdict) validate(c *chapter) {
	all := report.ClientReport{KeyValue: c.prologue()}
	for _, call := range c.settled {
		all.KeyValue = append(all.KeyValue, call.operation())
	}
	for _, watch := range c.Watches {
		if v.checkWatchedRevisions(c, watch) {
			all.Watch = append(all.Watch, watch)
		}
	}
	result := validate.ValidateAndReturnVisualize(zap.NewNop(), validate.Config{}, []report.ClientReport{all}, c.writes,
		validatorsTimeout)
	if err := result.Error(); err != nil {
		v.find(Invalid, c.To, "etcd's validators: %v", err)
	}
}

// checkWatchedRevisions reports whether the cluster remembers all revisions of a watch. The validators panic on others.
func (v *Verdict) checkWatchedRevisions(c *chapter, watch model.WatchOperation) bool {
	for _, answer := range watch.Responses {
		for _, event := range answer.Events {
			if event.Revision <= c.first || event.Revision > c.last() {
				v.find(Lost, answer.Time, "a watch saw revision %d, which the cluster does not remember", event.Revision)
				return false
			}
		}
	}
	return true
}

// prologue brings the validators from an empty cluster to the restored state, in the first nanoseconds.
func (c *chapter) prologue() []porcupine.Operation {
	if c.Restore == nil {
		return nil
	}
	read := model.EtcdRequest{Type: model.Range, Range: &model.RangeRequest{}}
	state, _ := c.replay.StateForRevision(1)
	var operations []porcupine.Operation
	for i, request := range append([]model.EtcdRequest{read}, c.writes[:c.first-1]...) {
		op := porcupine.Operation{Input: request, Call: int64(2*i + 1), Return: int64(2*i + 2)}
		state, op.Output = state.Step(request)
		operations = append(operations, op)
	}
	return operations
}
