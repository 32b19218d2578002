package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/quorate/quorate/test/framework"
)

// sample is one run of one operation on one side. Its figures are seconds by name, except for the counts of writes.
type sample struct {
	operation, size string
	hand            bool
	// failure is why the operation failed or did not run. Its figures may be incomplete.
	failure error

	times, writing map[string]float64
}

func side(hand bool) string {
	if hand {
		return "baseline"
	}
	return "operator"
}

// stage is where a life takes place: a namespace of its own, what runs the cluster in it, and who observes it.
type stage struct {
	env      *framework.Environment
	options  options
	subject  subject
	observer *observer
	// hand tells that a person runs the cluster.
	hand bool
	// network is where clients connect from: the operator's node, which no operation loses.
	network *framework.NodeNetwork
	// size of the database.
	size string
	// connected is the last time at which a member may have connected to the others.
	connected time.Time
	samples   []sample
}

// live measures a cluster from its creation to its deletion, by hand or by the operator. A failed operation is reported
// in its sample. An error means that the namespace could not be set up or removed.
func live(
	ctx context.Context, e *framework.Environment, o options, size string, hand bool, plan []operation,
) (_ []sample, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer func() { err = errors.Join(err, removeNamespaces(ctx, e)) }()
	s, err := prepare(ctx, e, o.sized(size), hand)
	if err != nil {
		return nil, err
	}
	defer s.observer.close()
	s.size = size
	s.play(ctx, plan)
	return s.samples, nil
}

func diagnosis(ctx context.Context, e *framework.Environment, namespace string) string {
	if ctx.Err() != nil {
		return ""
	}
	return e.Diagnose(ctx, namespace)
}

// prepare returns a stage in a new namespace. It has no cluster yet.
func prepare(ctx context.Context, e *framework.Environment, o options, hand bool) (*stage, error) {
	namespace := newNamespaceName()
	if err := createNamespace(ctx, e, namespace); err != nil {
		return nil, err
	}
	objects, err := cache.New(e.Config, cache.Options{
		Scheme: e.Client.Scheme(), DefaultNamespaces: map[string]cache.Config{namespace: {}},
	})
	if err != nil {
		return nil, fmt.Errorf("watch namespace %s: %w", namespace, err)
	}
	s := &stage{env: e, options: o, hand: hand}
	operator, err := e.OperatorPod(ctx)
	if err != nil {
		return nil, err
	}
	if s.network, err = e.NodeNetwork(ctx, operator.Spec.NodeName); err != nil {
		return nil, err
	}
	go func() { _ = objects.Start(ctx) }() // it fails only if it was started before
	if !objects.WaitForCacheSync(ctx) {
		return nil, fmt.Errorf("watch namespace %s: %w", namespace, ctx.Err())
	}
	if hand {
		m, err := o.manifest(namespace, clusterName, time.Now())
		if err != nil {
			return nil, err
		}
		s.observer = newObserver(objects, namespace, m.Certificates.credentials)
		s.subject = &byHand{client: e.Client, observer: s.observer, manifest: m}
		return s, nil
	}
	s.observer = newObserver(objects, namespace, o.credentials(objects, namespace))
	s.subject = operated{client: e.Client, options: o, namespace: namespace, observer: s.observer}
	return s, nil
}

// play runs the plan. After a failed operation it continues if the cluster recovers.
func (s *stage) play(ctx context.Context, plan []operation) {
	broken := s.take(ctx, operation{name: createVoters, run: (*stage).create}, sizeEmpty)
	if broken == nil && len(plan) > 0 {
		broken = s.load(ctx)
	}
	for _, op := range plan {
		if broken == nil {
			broken = s.settle(ctx, op)
		}
		if broken != nil {
			s.note(sample{operation: op.name, size: s.size, hand: s.hand, failure: fmt.Errorf("not run: %w", broken)})
			continue
		}
		_ = s.take(ctx, op, s.size) // the sample has the error
	}
}

// take runs an operation and records its sample.
func (s *stage) take(ctx context.Context, op operation, size string) error {
	l := sample{operation: op.name, size: size, hand: s.hand, times: map[string]float64{}}
	limited, cancel := context.WithTimeout(ctx, s.options.timeout)
	defer cancel()
	l.failure = op.run(s, limited, &l)
	if op.name != scaleDown {
		s.connected = time.Now()
	}
	s.note(l)
	if l.failure != nil {
		s.say("%s", diagnosis(ctx, s.env, s.observer.namespace))
	}
	return l.failure
}

func (s *stage) note(l sample) {
	s.samples = append(s.samples, l)
	s.say("%s", l)
}

func (s *stage) say(format string, args ...any) {
	say("%s %s  %s", side(s.hand), s.size, fmt.Sprintf(format, args...))
}

// connectedFor is for how long etcd wants all members connected before it changes the membership (5 s: etcd
// server/etcdserver, HealthInterval), and a little more. It would else be part of the first change that is measured.
const connectedFor = 5500 * time.Millisecond

// kubeletPeriod is how often kubelets look at their containers and ask new ones whether they have started. What is
// measured begins at any moment in between: a side that always did right after such a look would be lucky, or not.
const kubeletPeriod = time.Second

// settlePatience is how long a cluster has to get ready for the next operation.
const settlePatience = 45 * time.Second

// settle waits until the operation can begin, by the same rules on both sides.
func (s *stage) settle(ctx context.Context, next operation) error {
	waiting, cancel := context.WithTimeout(ctx, settlePatience)
	defer cancel()
	err := framework.Eventually(waiting, func(ctx context.Context) string {
		pods, err := s.observer.list(ctx)
		if err != nil {
			return err.Error()
		}
		s.observer.forget(pods)
		for i := range pods {
			if !ready(&pods[i]) || pods[i].DeletionTimestamp != nil {
				return "Pod " + pods[i].Name + " is not ready"
			}
		}
		return s.operatorBusy(ctx)
	})
	if err == nil {
		_, err = s.observer.awaitWhole(waiting, whole{voters: next.from})
	}
	if err != nil {
		return fmt.Errorf("before %s: %w", next.name, err)
	}
	if next.name == restartDone || next.name == upgradeDone {
		pause(ctx, minReady) // or the operator would wait for it before the first member
	}
	if next.reconfigures {
		pause(ctx, time.Until(s.connected.Add(connectedFor)))
	}
	pause(ctx, rand.N(kubeletPeriod))
	return ctx.Err()
}

// operatorBusy says what the operator still does; empty when nothing, or when there is none.
func (s *stage) operatorBusy(ctx context.Context) string {
	if s.hand {
		return ""
	}
	c, err := s.observer.cluster(ctx)
	if err != nil {
		return err.Error()
	}
	return framework.Ready(c)
}
