package etcdtest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"sync"
)

// Process is a running program, whose output is kept.
type Process struct {
	cmd    *exec.Cmd
	output output
	done   chan struct{}
	err    error
}

// StartProcess starts a program, with env added to the environment.
func StartProcess(program string, env []string, args ...string) (*Process, error) {
	p := &Process{cmd: exec.Command(program, args...), done: make(chan struct{})}
	p.cmd.Env = append(os.Environ(), env...)
	p.cmd.Stdout, p.cmd.Stderr = &p.output, &p.output
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", program, err)
	}
	go func() {
		defer close(p.done)
		p.err = p.cmd.Wait()
	}()
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Log returns the output so far.
func (p *Process) Log() string {
	p.output.mu.Lock()
	defer p.output.mu.Unlock()
	return p.output.text.String()
}

// Signal sends a signal.
func (p *Process) Signal(s os.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("signal %s: %w", p.cmd.Path, err)
	}
	return nil
}

// Done is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.done }

// Wait waits until the process exits. If it failed, the error includes its output.
func (p *Process) Wait() error {
	if <-p.done; p.err != nil {
		return fmt.Errorf("%s: %w\n%s", p.cmd.Path, p.err, p.Log())
	}
	return nil
}

// Exited returns the exit code, if the process has exited. The code is -1 if a signal ended it.
func (p *Process) Exited() (code int, exited bool) {
	select {
	case <-p.done:
		return p.cmd.ProcessState.ExitCode(), true
	default:
		return 0, false
	}
}

// Kill sends SIGKILL and waits until the process has exited. It does nothing if p is nil.
func (p *Process) Kill() {
	if p != nil {
		_ = p.cmd.Process.Kill() // it may have exited
		<-p.done
	}
}

// output is written by a process while a test reads it.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}
