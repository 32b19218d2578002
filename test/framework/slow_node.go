package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"time"
)

// OnAndOff causes a fault for the first part of every period.
func OnAndOff(ctx context.Context, on, period time.Duration, cause func() (Undo, error)) (Undo, error) {
	undo, err := cause()
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	began, result := time.Now(), make(chan error, 1)
	go func() {
		var failures error
		for ctx.Err() == nil {
			time.Sleep(followInterval)
			switch wanted := time.Since(began)%period < on && ctx.Err() == nil; {
			case wanted && undo == nil:
				undo, _ = cause() // it fails while the Pod is being recreated, and is tried again
			case !wanted && undo != nil:
				failures, undo = errors.Join(failures, undo()), nil
			}
		}
		if undo != nil {
			failures = errors.Join(failures, undo())
		}
		result <- failures
	}()
	return sync.OnceValue(func() error { stop(); return <-result }), nil
}

// StarveNode gives all Pods of a node a quarter of a core, and a busy neighbor with the CPU weight of four cores. The
// nodes share one machine, so without that quota the neighbor would starve them all. The longer the quota's period,
// the harder the fault. At 100 ms, the neighbor's bursts on every CPU can also double the p99 latency of healthy nodes.
func (e *Environment) StarveNode(ctx context.Context, node string, every time.Duration) (Undo, error) {
	root, quota, none, weight, heavy := "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us", "-1", "cpu.shares", "4096"
	period, length := "cpu.cfs_period_us", fmt.Sprint(every.Microseconds())
	if _, err := os.Stat(root); err != nil { // version 2
		root, quota, none, weight, heavy = "/sys/fs/cgroup", "cpu.max", "max", "cpu.weight", "157"
		period, length = "cpu.max", "max "+length
	}
	pods := filepath.Join(root, filepath.Base(e.Dir()), node, "pods")
	neighbors := filepath.Join(pods, "kubepods", "burstable", "neighbor")
	if err := os.Mkdir(neighbors, 0o750); err != nil {
		return nil, fmt.Errorf("starve node %s: %w", node, err)
	}
	write := func(dir, file, value string) error { return os.WriteFile(filepath.Join(dir, file), []byte(value), 0) }
	running, stop := context.WithCancel(ctx)
	var exited sync.WaitGroup
	undo := sync.OnceValue(func() error {
		stop()
		exited.Wait()
		return errors.Join(write(pods, quota, none), os.Remove(neighbors))
	})
	err := errors.Join(write(neighbors, weight, heavy), write(pods, period, length),
		write(pods, quota, fmt.Sprint(every.Microseconds()/4)))
	for i := 0; i < runtime.NumCPU() && err == nil; i++ { // or etcd would find an idle CPU
		loop := exec.CommandContext(running, "taskset", "--cpu-list", strconv.Itoa(i), "sh", "-c", "while :; do :; done")
		if err = loop.Start(); err == nil {
			exited.Go(func() { _ = loop.Wait() }) // it is killed
			err = write(neighbors, "cgroup.procs", strconv.Itoa(loop.Process.Pid))
		}
	}
	if err != nil {
		return nil, errors.Join(err, undo())
	}
	return undo, nil
}
