package main

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/test/etcdtest"
)

const (
	startTime = time.Minute
	poll      = 50 * time.Millisecond
	// ticks of the kernel's clock in a second, in which it counts the time of processes.
	ticks = 100
)

// programs are where those lie that are measured.
type programs struct{ etcd, s3, archive string }

// process is a running program whose memory is measured.
type process struct {
	*etcdtest.Process
	// memory is the most that it had for itself: pages of files are the kernel's, which takes them back when it wants.
	memory chan int64
}

func start(program string, env []string, args ...string) (*process, error) {
	started, err := etcdtest.StartProcess(program, env, args...)
	if err != nil {
		return nil, err
	}
	p := &process{Process: started, memory: make(chan int64, 1)}
	go func() { p.memory <- p.watchMemory() }()
	return p, nil
}

// end lets it finish what it does.
func (p *process) end() error {
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	err := p.Wait()
	if exit, is := errors.AsType[*exec.ExitError](err); is && !exit.Exited() {
		return nil // it ended by the signal
	}
	return err
}

// cpuTime is how much CPU time a process has used.
func cpuTime(pid int) (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, fmt.Errorf("read the time of process %d: %w", pid, err)
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	user, errUser := strconv.Atoi(fields[11])
	system, errSystem := strconv.Atoi(fields[12])
	return time.Duration(user+system) * time.Second / ticks, errors.Join(errUser, errSystem)
}

func (p *process) watchMemory() (most int64) {
	tick := time.NewTicker(poll)
	defer tick.Stop()
	for {
		select {
		case <-p.Done():
			return most
		case <-tick.C:
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID())) // it may have ended just now
			if _, after, found := strings.Cut(string(status), "RssAnon:"); found {
				kilobytes, _ := strconv.ParseInt(strings.Fields(after)[0], 10, 64) // the kernel writes a number
				most = max(most, kilobytes<<10)
			}
		}
	}
}

// listens waits until somebody does at an address.
func listens(address string) error {
	for end := time.Now().Add(startTime); time.Now().Before(end); time.Sleep(poll) {
		if c, err := net.Dial("tcp", address); err == nil {
			_ = c.Close() // nothing was said
			return nil
		}
	}
	return fmt.Errorf("nobody listens at %s", address)
}
