package etcdmodel_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/test/etcdmodel"
)

// add, remove and moveLeader are calls at the leader.
func add(name string) func(*modelWorld) error {
	return func(w *modelWorld) error {
		_, err := w.leader().AddLearner(w.t.Context(), w.peerURL(name))
		return err
	}
}

func remove(name string) func(*modelWorld) error {
	return func(w *modelWorld) error { return w.leader().Remove(w.t.Context(), w.id(name)) }
}

func moveLeader(name string) func(*modelWorld) error {
	return func(w *modelWorld) error { return w.leader().MoveLeader(w.t.Context(), w.id(name)) }
}

// lead makes a member the leader.
func lead(w *modelWorld, name string) {
	w.t.Helper()
	if w.leaderName() != name {
		if err := moveLeader(name)(w); err != nil {
			w.t.Fatalf("making %s the leader: %v", name, err)
		}
	}
}

// A partitioned leader writes an addition only to its own log. The outcome depends on the next leader.
func TestModel_AddLearnerTimeout(t *testing.T) {
	for _, test := range []struct {
		name    string
		heal    time.Duration
		members int
	}{
		{"happens later if the leader finds its quorum in time", 300 * time.Millisecond, 4},
		{"never happens if another leader was elected", 5 * time.Second, 3},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newCluster(t, "a", "b", "c")
			name := w.leaderName()
			c := w.leader()
			w.model.Partition(name, true)
			_, err := c.AddLearner(t.Context(), w.peerURL("d"))
			wantOutcome(t, errUnknown, err)
			w.pass(test.heal)
			w.model.Partition(name, false)
			w.pass(time.Second)
			list, err := w.leader().Members(t.Context())
			wantOutcome(t, nil, err)
			if len(list.Members) != test.members {
				t.Errorf("%d members are listed, want %d: %+v", len(list.Members), test.members, list.Members)
			}
			w.wantViolations()
		})
	}
}

func TestModel_SecondChangeInFlight(t *testing.T) {
	w := newCluster(t, "a", "b", "c")
	name := w.leaderName()
	c := w.leader()
	w.model.Partition(name, true)
	_, err := c.AddLearner(t.Context(), w.peerURL("d"))
	wantOutcome(t, errUnknown, err)
	w.clock = w.clock.Add(time.Second) // another ID
	_, err = c.AddLearner(t.Context(), w.peerURL("e"))
	wantOutcome(t, errUnknown, err)
	w.model.Partition(name, false)
	w.pass(time.Second)
	list, err := w.leader().Members(t.Context())
	wantOutcome(t, nil, err)
	if len(list.Members) != 4 {
		t.Errorf("%d members are listed, want the first addition only: %+v", len(list.Members), list.Members)
	}
}

func TestModel_InjectedFaults(t *testing.T) {
	for _, test := range []struct {
		name    string
		outcome etcdmodel.Outcome
		listed  bool
	}{
		{"a request that is lost changes nothing", etcdmodel.DropRequest, false},
		{"an answer that is lost hides the change", etcdmodel.LoseReply, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newCluster(t, "a", "b", "c")
			seen := etcdmodel.Call{}
			w.model.Fault = func(call etcdmodel.Call) etcdmodel.Outcome {
				if call.Method != etcdmodel.MethodAddLearner {
					return etcdmodel.OK
				}
				seen = call
				return test.outcome
			}
			wantOutcome(t, errUnknown, add("d")(w))
			if seen.PeerURL != w.peerURL("d") || seen.Target.Cluster != "ns/demo" {
				t.Errorf("the fault saw %+v", seen)
			}
			list, err := w.leader().Members(t.Context())
			wantOutcome(t, nil, err)
			if got := len(list.Members) == 4; got != test.listed {
				t.Errorf("the learner is listed: %v, want %v", got, test.listed)
			}
		})
	}
}
