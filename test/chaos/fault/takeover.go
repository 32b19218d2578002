package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

const (
	copyProgram = "quorate-archive"
	// copySlice is how long the program runs between two checks of the source.
	copySlice = 10 * time.Millisecond
)

// Kinds that only a takeover can meet.
var (
	TrialKilled  = Kind{"trial copy killed", Instant, (*scene).killCopy}
	CopyKilled   = Kind{"final copy killed", Instant, (*scene).killFencedCopy}
	CopyDeleted  = Kind{"restore Pod deleted", Instant, (*scene).deleteCopyPod}
	SourceKilled = Kind{"source leader killed", Instant, (*scene).killSourceLeader}
)

// TakeoverKinds are the faults that only a takeover can meet.
func TakeoverKinds() []Kind { return []Kind{TrialKilled, CopyKilled, CopyDeleted, SourceKilled} }

// copyPod is the restore Pod, until it has finished.
func (s *scene) copyPod(ctx context.Context) (*corev1.Pod, error) {
	var pods corev1.PodList
	if err := s.Client.List(ctx, &pods, client.InNamespace(s.Namespace),
		client.MatchingLabels{metadata.ComponentLabel: metadata.ComponentSalvage}); err != nil {
		return nil, err
	}
	for _, pod := range pods.Items {
		// The Pod's phase follows its container's exit only seconds later.
		finished := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
			return c.State.Terminated != nil && c.State.Terminated.ExitCode == 0
		})
		if pod.DeletionTimestamp == nil && !finished {
			return &pod, nil
		}
	}
	return nil, errors.New("no restore Pod is running")
}

// catchCopy stops the program in the restore Pod before it has done anything. It could finish within 200 ms, so a
// member of the source is paused meanwhile: the program first waits for each member to identify itself.
func (s *scene) catchCopy(ctx context.Context) (process *os.Process, err error) {
	pod, err := s.copyPod(ctx)
	source := s.Objects().Source.Items
	if err != nil || len(source) == 0 {
		return nil, cmp.Or(err, errors.New("the source has no Pod"))
	}
	member, err := framework.Freeze(&source[0], "etcd")
	if err != nil {
		return nil, err
	}
	defer func() { _ = member.Signal(syscall.SIGCONT) }() // it fails only if the process has exited
	err = cluster.Retry(ctx, aimTime, func(context.Context) (err error) {
		process, err = framework.Freeze(pod, copyProgram)
		return err
	})
	return process, err
}

func (s *scene) killCopy(ctx context.Context) error {
	process, err := s.catchCopy(ctx)
	if err != nil {
		return err
	}
	s.record.From = s.Now()
	return process.Kill()
}

// killFencedCopy hits between the fence and the report. The program only runs in slices, so it cannot finish unnoticed.
func (s *scene) killFencedCopy(ctx context.Context) error {
	pool := s.NewPool()
	defer pool.Close()
	process, err := s.catchCopy(ctx)
	for err == nil && ctx.Err() == nil {
		if alarms, _ := pool.SourceAlarms(ctx); alarms > 0 {
			s.record.From = s.Now()
			return process.Kill()
		}
		_ = process.Signal(syscall.SIGCONT) // if it has exited, the next signal fails too
		time.Sleep(copySlice)
		err = process.Signal(syscall.SIGSTOP)
	}
	if err == nil {
		err = errors.Join(ctx.Err(), process.Signal(syscall.SIGCONT))
	}
	return err
}

func (s *scene) deleteCopyPod(ctx context.Context) (err error) {
	if s.pod, err = s.copyPod(ctx); err != nil {
		return err
	}
	return s.deletePod(ctx)
}

func (s *scene) killSourceLeader(ctx context.Context) error {
	pool := s.NewPool()
	defer pool.Close()
	pod, err := pool.SourceLeader(ctx)
	if err != nil {
		return fmt.Errorf("find the source's leader: %w", err)
	}
	s.record.Members = []string{pod.Name}
	return framework.KillEtcd(pod)
}
