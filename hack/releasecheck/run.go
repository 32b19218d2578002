package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// runPart runs a part and records the run. An error means that it could not do so, and not that the part failed.
func runPart(ctx context.Context, o options, p *part, out io.Writer) error {
	tested, err := currentRevision()
	if err != nil {
		return err
	}
	r := run{Number: p.last().Number + 1, Result: unfinished, Revision: tested, Seed: p.nextSeed(o.seed)}
	base := filepath.Join(o.dir, p.name, strconv.Itoa(r.Number))
	r.Log = base + ".log"
	if err := os.MkdirAll(filepath.Dir(base), 0o755); err != nil {
		return err
	}
	// The first record keeps the seed if the machine goes down.
	if err := r.write(base + ".json"); err != nil {
		return err
	}
	fmt.Fprintf(out, "    %s\n", r.describe())

	began := time.Now()
	r.Result, err = execute(ctx, p.command, r, o.grace)
	if err != nil {
		return err
	}
	r.Seconds = int(time.Since(began).Seconds())
	if after, err := currentRevision(); err != nil || after != tested {
		r.Revision.Dirty = true
	}
	log, logErr := os.ReadFile(r.Log)
	r.Closing, r.Flaky = closingLine(string(log), r.Result), flakyTests(string(log))
	p.runs = append(p.runs, r)
	err = r.write(base + ".json")
	printEnd(out, p.name, r, string(log))
	return errors.Join(err, logErr)
}

// execute runs a command in a process group of its own, so that an interruption reaches all its children.
func execute(ctx context.Context, command string, r run, grace time.Duration) (result, error) {
	log, err := os.Create(r.Log)
	if err != nil {
		return unfinished, err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", command)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if r.Seed != nil {
		cmd.Env = append(os.Environ(), fmt.Sprint("SEED=", *r.Seed))
	}
	if err := cmd.Start(); err != nil {
		return unfinished, err
	}
	exited := make(chan result, 1)
	go func() { exited <- resultOf(cmd.Wait()) }()
	select {
	case ended := <-exited:
		return ended, nil
	case <-ctx.Done():
		// The exit code does not count: chaos, for one, judges what it has done so far and may succeed.
		stopGroup(cmd.Process.Pid, grace)
		<-exited
		return unfinished, nil
	}
}

func resultOf(exit error) result {
	if exit != nil {
		return failed
	}
	return passed
}

// stopGroup interrupts a process group as Ctrl-C would, and kills what is left of it after the grace period.
func stopGroup(group int, grace time.Duration) {
	err := syscall.Kill(-group, syscall.SIGINT)
	for deadline := time.Now().Add(grace); err == nil && time.Now().Before(deadline); {
		time.Sleep(50 * time.Millisecond)
		err = syscall.Kill(-group, 0)
	}
	if err == nil {
		_ = syscall.Kill(-group, syscall.SIGKILL)
	}
}
