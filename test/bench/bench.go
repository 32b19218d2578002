package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

// measure runs all that the options want. Whatever happens, no namespace of it is left. The results are nil only
// if nothing was started.
func measure(ctx context.Context, g *gate.Gate, o options) (*results, error) {
	log.SetLogger(logr.Discard()) // of the watches; their callers report failures
	kube, err := framework.NewKube()
	if err != nil {
		return nil, err
	}
	if kube.Provider != framework.Local {
		return nil, fmt.Errorf("measure: %w", framework.ErrLocalOnly)
	}
	unlock, err := lock(filepath.Join(kube.Root, "bin"))
	if err != nil {
		return nil, err
	}
	defer unlock()
	e, err := kube.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := e.RequireOperator(ctx); err != nil {
		return nil, err
	}
	if err := removeNamespaces(ctx, e); err != nil {
		return nil, fmt.Errorf("remove what an earlier benchmark left: %w", err)
	}
	r := &results{
		Started: time.Now().UTC(), root: kube.Root, EtcdVersion: o.version, VolumeSize: o.size.String(), TLS: o.tls,
	}
	if o.wants(partUpgrade, partPlanned) {
		r.UpgradedTo = o.upgradeTo
	}
	if r.Machine, err = describeMachine(ctx, e); err != nil {
		return nil, err
	}
	if large := o.sized(sizeLarge); slices.Contains(o.sizes, sizeLarge) {
		r.LargeVolumeSize = large.size.String()
	}
	return r, r.measureParts(ctx, g, e, o.selectedParts())
}

// lock keeps a second benchmark away: it would disturb the first one, and take its namespaces for leftovers.
func lock(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("lock the benchmark: %w", err)
	}
	file, err := os.OpenFile(filepath.Join(dir, "bench.lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock the benchmark: %w", err)
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = file.Close()
		return nil, fmt.Errorf("another benchmark is running (%s is locked): wait until it has ended", file.Name())
	}
	return func() { _ = file.Close() }, nil
}

// takeTurns alternates between baseline and operator, so that changes on the machine affect both. Each goes
// first in turn: the end of the one before may still cost something.
func takeTurns(ctx context.Context, e *framework.Environment, o options, r *results) error {
	var samples []sample
	defer func() { r.compare(samples) }()
	for turn := 1; turn <= o.repeats; turn++ {
		for i, size := range o.sizes {
			handFirst := (turn+i)%2 == 1
			for _, hand := range []bool{handFirst, !handFirst} {
				say("%s %s  cluster %d of %d", side(hand), size, turn, o.repeats)
				taken, err := measureWithUpgrade(ctx, e, o, size, hand, o.plan(size))
				samples = append(samples, taken...)
				if err := errors.Join(err, ctx.Err()); err != nil {
					return fmt.Errorf("%s, %s, %d of %d: %w", side(hand), size, turn, o.repeats, err)
				}
			}
		}
	}
	return nil
}

// say tells of the progress; the results go to the standard output.
func say(format string, args ...any) {
	fmt.Fprintf(os.Stderr, time.Now().Format("15:04:05 ")+format+"\n", args...)
}
