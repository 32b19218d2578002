package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/traffic"
	"github.com/quorate/quorate/test/framework"
)

const (
	// stepLimit counts from the end of a step's faults. A kubelet may wait 5 minutes before it restarts a container.
	stepLimit = 6 * time.Minute
	// UnattendedLimit is how long Pods without an operator get to become a whole cluster again.
	UnattendedLimit = 30 * time.Second
	// logTime is how long a line may take to reach a log file and be read.
	logTime = 10 * time.Second
	// calmTime passes after the faults, so that no look from before them ends the step.
	calmTime = 2 * time.Second
)

// take does one step with its faults, and waits until the cluster is whole.
func (s *scenario) take(ctx context.Context, step Step) error {
	if s.traffic != nil {
		s.traffic.SetLoad(step.load)
	}
	if step.load == traffic.Idle {
		from := s.Now()
		defer func() { s.history.Idle = append(s.history.Idle, history.Span{From: from, To: s.Now()}) }()
	}
	if step.prepare != nil {
		if err := step.prepare(s, ctx); err != nil {
			return err
		}
	}
	s.say("%s", step.title())
	s.before = s.Look()
	record := history.Step{Name: step.Name, StopsAll: step.stopsAll,
		From: s.Now()}
	err := s.disturb(ctx, step)
	if err == nil {
		err = s.awaitEnd(ctx, step)
	}
	record.To = s.Now()
	s.history.Steps = append(s.history.Steps, record)
	if err != nil || step.early || s.unattended {
		return err
	}
	return s.inspect(ctx)
}

// inspect records what clients cannot see, while the cluster is at rest.
func (s *scenario) inspect(ctx context.Context) error {
	err := cluster.Retry(ctx, logTime, func(context.Context) error { return s.CheckRaftVoters(s.Look()) })
	if err != nil && ctx.Err() == nil {
		s.history.WrongVoters = append(s.history.WrongVoters, history.Act{At: s.Now(), What: err.Error()})
		s.say("  %v", err)
	}
	if s.plan.next == nil {
		return nil
	}
	return s.retry(ctx, (*scenario).readUsage)
}

func (s *scenario) readUsage(ctx context.Context) error {
	u, err := s.OperatorUsage(ctx)
	if err == nil {
		s.history.Usages = append(s.history.Usages, u)
		s.say("  operator: %.0f goroutines, %.1f MiB of heap, %.0f MiB resident", u.Goroutines, u.Heap/(1<<20),
			u.Resident/(1<<20))
	}
	return err
}

// disturb begins the step, and causes its faults.
func (s *scenario) disturb(ctx context.Context, step Step) error {
	early, late := step.begin, action(nil)
	if step.delay > 0 {
		early, late = late, early
	}
	if err := s.retry(ctx, early); err != nil {
		return err
	}
	faults := make(chan error)
	go func() { faults <- s.causeAll(ctx, step.Faults) }()
	cluster.Sleep(ctx, step.delay)
	return errors.Join(s.retry(ctx, late), s.retry(ctx, step.meanwhile), <-faults)
}

func (s *scenario) retry(ctx context.Context, do action) error {
	if do == nil {
		return nil
	}
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error { return do(s, ctx) })
}

// causeAll lets faults overlap only where the plan does, even if one of them is late.
func (s *scenario) causeAll(ctx context.Context, faults []fault.Fault) error {
	failures := make([]error, len(faults))
	var running sync.WaitGroup
	var before fault.Fault
	for i, f := range faults {
		pause := f.Start - before.Start
		if pause >= before.Length {
			running.Wait()
			pause -= before.Length
		}
		if !cluster.Sleep(ctx, pause) {
			break
		}
		running.Go(func() { failures[i] = s.cause(ctx, f) })
		before = f
	}
	running.Wait()
	return errors.Join(failures...)
}

func (s *scenario) cause(ctx context.Context, f fault.Fault) error {
	record, err := f.Run(ctx, s.Cluster)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history.Faults = append(s.history.Faults, record)
	if r := record.Remedy; r != nil {
		s.say("  at %.1f s the status said: %s", r.At.Seconds(), r.Advice)
	}
	if record.Missed != "" {
		s.say("  MISSED %s: %s", record.Kind, record.Missed)
	} else {
		s.say("  %s, since %.1f s %s %s", record.Kind, record.From.Seconds(), strings.Join(record.Members, " "), record.Note)
	}
	return err
}

func (s *scenario) awaitEnd(ctx context.Context, step Step) error {
	cluster.Sleep(ctx, calmTime)
	if s.unattended {
		// The last look of the history tells whether the cluster became whole.
		for end := s.Now() + UnattendedLimit; s.Now() < end && !s.Look().Whole() && ctx.Err() == nil; {
			cluster.Sleep(ctx, time.Second)
		}
		cluster.Sleep(ctx, calmTime)
		return ctx.Err()
	}
	if step.early {
		return s.retry(ctx, step.done)
	}
	return s.retry(ctx, func(s *scenario, ctx context.Context) error {
		if err := s.atRest(ctx); err != nil {
			return err
		}
		if err := s.userKeepsPermissions(ctx); err != nil || step.done == nil {
			return err
		}
		return step.done(s, ctx)
	})
}

// atRest fails until status and etcd agree that the cluster is as the spec asks.
func (s *scenario) atRest(ctx context.Context) error {
	look, obj := s.Look(), &s.Objects().Cluster
	if framework.Ready(obj) == "" { // the copy may be from before the edit
		obj = &v1alpha1.EtcdCluster{}
		if err := s.Client.Get(ctx, s.Key(cluster.Name), obj); err != nil {
			return err
		}
	}
	switch missing := framework.Ready(obj); {
	case missing != "":
		return errors.New(missing)
	case !look.OperatorRuns:
		return errors.New("no operator renews its Lease")
	case ptr.Deref(obj.Spec.Hibernated, false):
		return s.noMember("still serves", func(m history.Member) bool { return m.Serves })
	case !look.Whole():
		return fmt.Errorf("%d of %d members serve", len(look.Serving()), len(look.Members))
	default:
		return s.noMember("loses its Pod", func(m history.Member) bool { return m.Pod == "" })
	}
}
