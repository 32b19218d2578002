package debian

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/quorate/quorate/hack/kube/internal/progress"
)

// installer installs packages without starting their services: the cluster runs its own containerds.
type installer struct {
	// script is hack/make/apt-install.sh, which waits for apt's locks.
	script string
	// policy is the path of policy-rc.d, Debian's interface for keeping packages from starting services.
	policy string
	report *progress.Reporter
}

// install installs the packages. A policy that the machine already has stays in effect.
func (i installer) install(ctx context.Context, packages []string) error {
	if _, err := os.Stat(i.policy); err == nil {
		return i.runScript(ctx, packages)
	}
	// apt-get runs this hook once it holds the lock. An earlier policy would keep the upgrade that the script waits for
	// from restarting its services.
	hook := fmt.Sprintf(`DPkg::Pre-Invoke::=printf '#!/bin/sh\nexit 101\n' >'%s' && chmod 755 '%[1]s'`, i.policy)
	err := i.runScript(ctx, append([]string{"-o", hook}, packages...))
	if removeErr := os.Remove(i.policy); !errors.Is(removeErr, fs.ErrNotExist) {
		return errors.Join(err, removeErr)
	}
	return err
}

// runScript reports each line of the script's standard error as it appears, so that the user sees a wait for the lock.
// A canceled context ends that wait, but lets a running apt-get finish.
func (i installer) runScript(ctx context.Context, args []string) error {
	cmd := exec.CommandContext(ctx, i.script, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	var output strings.Builder
	cmd.Stdout = &output
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return fmt.Errorf("run %s: %w", i.script, err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("run %s: %w", i.script, err)
	}
	var last string
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		last = lines.Text()
		i.report.Say("%s", last)
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(output.String()+last))
	}
	return nil
}
