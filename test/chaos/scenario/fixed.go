package scenario

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/framework"
)

// ComparedLength is how long each fault of a comparison lasts.
const ComparedLength = 10 * time.Second

// Short is the round for each change. It has the faults that expose the mutants, so it is their control, too.
func Short() Plan {
	return Plan{Name: "short", Seed: 1, Steps: []Step{
		create(etcd36).with(fault.Fault{Kind: fault.BetweenSteps, Length: 5 * time.Second}),
		restartWithoutOne(),
		serve().with(
			fault.Fault{Kind: fault.EtcdPaused, Target: fault.Leader, Length: 4 * time.Second},
			fault.Fault{Kind: fault.VolumeWiped, Target: fault.Follower, Start: 6 * time.Second}),
		blackoutAfterSync(),
	}}
}

// Sample gives a small history with unanswered writes and a restore, which the tests of the judge falsify.
func Sample() Plan {
	pause := fault.Fault{Kind: fault.EtcdPaused, Target: fault.Leader, Length: 4 * time.Second}
	return Plan{Name: "sample", Steps: []Step{createWithArchive(), serve().with(pause), restore()}}
}

// PowerLoss exposes an etcd that does not sync.
func PowerLoss() Plan { return Plan{Steps: []Step{create(etcd36), blackoutAfterSync()}} }

// RiskyRestart exposes an operator that stops a member while another one is away.
func RiskyRestart() Plan { return Plan{Steps: []Step{create(etcd36), restartWithoutOne()}} }

// Amnesia exposes an operator that lets members start empty under their old IDs.
func Amnesia() Plan {
	wipe := fault.Fault{Kind: fault.Amnesia, Target: fault.Leader, Start: 3 * time.Second}
	return Plan{Steps: []Step{create(etcd36), serve().with(wipe)}}
}

// Alone is one fault that hits the leader of a new cluster. Without the operator, the same Pods are left to Kubernetes.
func Alone(kind fault.Kind, operator bool) Plan {
	f := fault.Fault{Kind: kind, Target: fault.Leader, Start: time.Second}
	if !kind.Is(fault.Instant) {
		f.Length = ComparedLength
	}
	name, step := nameOf(kind), serve().with(f)
	if !operator {
		name, step.begin = name+"-no-operator", (*scenario).dismissOperator
	}
	return Plan{Name: name, Steps: []Step{create(etcd36), step}}
}

func serve() Step { return Step{Name: "serve"} }

func restartWithoutOne() Step {
	step := Step{Name: "restart", delay: 6 * time.Second, begin: edit(`{"restartedAt": "now"}`)}
	return step.with(fault.Fault{Kind: fault.PeersCut, Target: fault.Follower, Length: 30 * time.Second})
}

// blackoutAfterSync syncs first, as the kernel does every 30 s. So even an etcd that never syncs can start again.
func blackoutAfterSync() Step {
	step := Step{Name: "sync", begin: (*scenario).syncVolumes}
	return step.with(fault.Fault{Kind: fault.Blackout, Start: 2 * time.Second, Length: 2 * time.Second})
}

func (s *scenario) syncVolumes(ctx context.Context) error {
	for _, pod := range s.Objects().Pods.Items {
		path, err := s.VolumePath(ctx, &pod)
		if err != nil {
			return err
		}
		process, err := framework.Freeze(&pod, "etcd")
		if err != nil {
			return err
		}
		_, err = s.Run(ctx, "sync", "--file-system", path)
		if err := errors.Join(err, process.Signal(syscall.SIGCONT)); err != nil {
			return err
		}
	}
	return nil
}

func (s *scenario) dismissOperator(ctx context.Context) error {
	s.unattended = true
	return s.ScaleOperator(ctx, 0)
}
