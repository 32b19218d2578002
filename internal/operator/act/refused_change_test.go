package act

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

// behind is an etcd whose learners are never in sync.
type behind struct{ remembered }

type behindClient struct{ etcd.Client }

func (d *behind) Client(t etcd.Target) (etcd.Client, error) {
	client, err := d.remembered.Client(t)
	return behindClient{client}, err
}

func (behindClient) Promote(context.Context, uint64) error {
	return fmt.Errorf("%w: etcdserver: can only promote a learner member which is in sync with leader", etcd.ErrLater)
}

// promoteAt tries to promote demo-3 at these seconds, and returns the last error.
func promoteAt(t *testing.T, seconds []int, forget bool) (err error) {
	t.Helper()
	b := statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3)
	c := b.Build()
	e, _ := idle(t)
	e.Etcd = &behind{remembered{cluster: c}}
	createPod(t, e, c, "demo-3")
	for _, at := range seconds {
		if forget {
			e.Forget("default/demo")
		}
		c.Now = statetest.Now.Add(time.Duration(at) * time.Second)
		err = e.Do(t.Context(), c, steps.Promote{Name: "demo-3", ID: b.ID(3)})
	}
	return err
}

func TestPromote_ReportsPersistentRefusal(t *testing.T) {
	const want = `etcd temporarily rejects the request to promote demo-3 to a voter ` +
		`("can only promote a learner member which is in sync with leader")`
	for name, row := range map[string]struct {
		seconds []int // at which it is tried
		forget  bool
		told    bool
	}{
		"a learner that catches up within seconds is not reported": {seconds: []int{0, 1, 29}},
		"a learner that stays behind is reported":                  {seconds: []int{0, 1, 29, 30}, told: true},
		"it is also reported with gaps between attempts":           {seconds: []int{0, 20, 40}, told: true},
		"a refusal long after another one is a new one":            {seconds: []int{0, 1, 600}},
		"refusals are forgotten when the cluster is deleted":       {seconds: []int{0, 20, 40}, forget: true},
	} {
		t.Run(name, func(t *testing.T) {
			err := promoteAt(t, row.seconds, row.forget)
			var refused *RefusedError
			if reported := errors.As(err, &refused); reported != row.told || reported && refused.Problems[0].Text() != want {
				t.Errorf("reported: %t (%v), want %t", reported, err, row.told)
			}
			if after, later := Later(err); !later || after != etcdRetry {
				t.Errorf("retried after %s (%t), want %s", after, later, etcdRetry)
			}
		})
	}
}

// forgetful is an etcd in which one member still considers a restored connection lost.
type forgetful struct {
	remembered
	wrong string
	asked []string
}

type forgetfulClient struct {
	etcd.Client
	d   *forgetful
	pod string
}

func (d *forgetful) Client(t etcd.Target) (etcd.Client, error) {
	client, err := d.remembered.Client(t)
	return forgetfulClient{client, d, t.PodUID}, err
}

func (c forgetfulClient) AddLearner(context.Context, string) (uint64, error) {
	c.d.asked = append(c.d.asked, c.pod)
	if c.pod == c.d.wrong {
		return 0, fmt.Errorf("%w: etcdserver: unhealthy cluster", etcd.ErrLater)
	}
	return 1, nil
}

func (c forgetfulClient) Remove(context.Context, uint64) error {
	c.d.asked = append(c.d.asked, c.pod)
	return fmt.Errorf("%w: etcdserver: unhealthy cluster", etcd.ErrLater)
}

func TestRemoveMember_RefusalIsRetriedOnLeaderOnly(t *testing.T) {
	b := statetest.Formed(3).Replicas(1)
	c := b.Build()
	leader := string(c.MemberByID(c.Etcd.Leader).Pod.UID)
	d := &forgetful{remembered: remembered{cluster: c}}
	e := &Executor{Etcd: d, Operations: &etcd.Operations{}}
	for at := range 20 {
		c.Now = statetest.Now.Add(time.Duration(at) * time.Second)
		_ = e.execute(t.Context(), c, steps.RemoveMember{Name: "demo-2", ID: b.ID(2)}) // it is refused each time
	}
	if len(d.asked) != 20 || slices.ContainsFunc(d.asked, func(pod string) bool { return pod != leader }) {
		t.Errorf("the requests went to %v, want the leader 20 times", d.asked)
	}
}

func TestAddLearner_RefusalIsRetriedOnFollower(t *testing.T) {
	c := statetest.Formed(3).Replicas(5).Build()
	leader := string(c.MemberByID(c.Etcd.Leader).Pod.UID)
	d := &forgetful{remembered: remembered{cluster: c}, wrong: leader}
	e := &Executor{Etcd: d, Operations: &etcd.Operations{}}
	add := steps.AddLearner{Slot: 3, Name: "demo-3", PeerURL: "https://demo-3:2380"}
	if err := e.Do(t.Context(), c, add); err != nil {
		t.Errorf("the learner was not added: %v", err)
	}
	if len(d.asked) != 2 || d.asked[0] != leader || d.asked[1] == leader {
		t.Errorf("the requests went to %v, want the leader %s and then one other", d.asked, leader)
	}
}
