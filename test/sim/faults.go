package sim

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/etcdmodel"
)

// fault happens at the n-th call of an operator from now.
type fault struct {
	in int
	// at is the prefix of the calls that count. If it is empty, all do.
	at   string
	what etcdmodel.Outcome
	// crash kills the operator instead, before or (after set) after the call.
	crash, after bool
	// other lets the other operator reconcile in the middle of the call.
	other bool
	// refusal is how the API server rejects the call: one of refusals, or "".
	refusal string
	// evicted is the Pod that is evicted during the call, counted from 1 in name order.
	evicted int
	// meanwhile is what users do while the call is in flight.
	meanwhile *interruption
	// happened, if set, is called when the fault is due.
	happened func()
}

func (f fault) String() string {
	switch {
	case f.meanwhile != nil:
		return "in the middle of a call " + f.meanwhile.name
	case f.evicted > 0:
		return "a Pod is evicted in the middle of a call"
	case f.refusal != "":
		return "the API server answers: " + f.refusal
	case f.other:
		return "the other operator reconciles in the middle of a call"
	case f.crash && f.after:
		return "the operator crashes after a call"
	case f.crash:
		return "the operator crashes before a call"
	case f.what == etcdmodel.LoseReply:
		return "the reply is lost"
	default:
		return "the request is lost"
	}
}

// faultAt consumes the faults that are due at this call.
func (w *world) faultAt(op *operator, call string) (outcome etcdmodel.Outcome, refusal string) {
	w.log("operator %d: %s", w.indexOf(op), call)
	w.calls = append(w.calls, call)
	var left []fault
	due := []fault{}
	for _, f := range w.faults {
		if strings.HasPrefix(call, f.at) {
			f.in--
		}
		if f.in > 0 {
			left = append(left, f)
		} else {
			due = append(due, f)
		}
	}
	w.faults = left
	for _, f := range due {
		w.seen.faults[f.String()]++
		if f.happened != nil {
			f.happened()
		}
		switch {
		case f.meanwhile != nil:
			w.interruptions = append(w.interruptions, *f.meanwhile)
		case f.evicted > 0:
			w.kube.evictOne(f.evicted)
		case f.other:
			w.log("meanwhile the other operator reconciles")
			before := w.caVersions()
			w.operators[1-w.indexOf(op)].cache.sync()
			w.reconcile(1 - w.indexOf(op))
			// A Pod that the first operator is about to create loads the previous trust bundle.
			w.interrupted = w.interrupted || w.caVersions() != before
		case f.crash && !f.after:
			panic(crash{})
		case f.crash:
			op.dieAfter = true
		case f.refusal != "":
			w.log("fault: %s", f)
			refusal = f.refusal
		default:
			w.log("fault: %s", f)
			outcome = f.what
		}
	}
	return outcome, refusal
}

// writeHeartbeat stands for a harmless API write that a later operator might add. It is a call that faults can hit, and
// an event in a watch. It is not counted in w.writes, because the cluster would never be at rest.
func (w *world) writeHeartbeat(op *operator) {
	w.faultAt(op, "update ConfigMap heartbeat")
	w.store.put(&corev1.ConfigMap{Namespace: "operator", Name: "heartbeat"})
	w.crashAfter(op)
}

func (w *world) crashAfter(op *operator) {
	if op.dieAfter {
		op.dieAfter = false
		panic(crash{})
	}
}

func (w *world) indexOf(op *operator) int {
	for i, o := range w.operators {
		if o == op {
			return i
		}
	}
	return 0
}

// manualCaller replaces the cluster's name in etcd calls that do not come from the operator.
const manualCaller = "by hand"

// etcdFault checks and disturbs the operator's changes of the membership. Reads are not disturbed here: partitions do.
func (w *world) etcdFault(call etcdmodel.Call) etcdmodel.Outcome {
	if call.Target.Cluster == manualCaller {
		return etcdmodel.OK
	}
	switch call.Method {
	case etcdmodel.MethodAddLearner, etcdmodel.MethodPromote, etcdmodel.MethodRemove, etcdmodel.MethodMoveLeader,
		etcdmodel.MethodDisarm, etcdmodel.MethodUpdatePeerURL, etcdmodel.MethodRaiseCorrupt:
	default:
		return etcdmodel.OK
	}
	op := w.operators[0]
	for _, o := range w.operators {
		if o.busy {
			op = o
		}
	}
	if call.Method == etcdmodel.MethodUpdatePeerURL {
		w.secured[call.ID] = true
	}
	if !op.surprised {
		w.checkIntent(call)
	}
	outcome, refusal := w.faultAt(op, fmt.Sprintf("%s %x%s", call.Method, call.ID, call.PeerURL))
	if refusal != "" {
		return etcdmodel.DropRequest
	}
	if !op.surprised {
		w.checkMembership(call)
	}
	w.interrupt(true)
	if op.blind != "" {
		w.fail("%s %x is sent by an operator whose cache does not show its own write of %s", call.Method, call.ID, op.blind)
	}
	return outcome
}
