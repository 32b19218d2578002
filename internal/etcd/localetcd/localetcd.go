// Package localetcd runs a single-member etcd on a private data directory. It is not reachable from outside the Pod.
package localetcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/httpclient"
)

const (
	// readyPath proves that the whole log was applied: it reads linearizably. An alarm about corrupted data must not keep
	// the data from being read.
	readyPath = "/readyz?exclude=data_corruption"

	readyPoll = 20 * time.Millisecond
	stopTime  = time.Minute
	// quotaBytes is above what any database reaches, so that nothing is refused.
	quotaBytes = "17179869184"
)

// Server describes the etcd to run.
type Server struct {
	// Program is the etcd binary, and Dir the data directory.
	Program, Dir string
	// FirstPort is the first of three loopback ports, for etcd's clients, peers and metrics. With 0, Serve chooses.
	FirstPort int
	Flags     []string
}

func (s Server) url(port int) string { return fmt.Sprintf("http://127.0.0.1:%d", s.FirstPort+port) }

// ClientURL returns the URL at which the server accepts clients.
func (s Server) ClientURL() string { return s.url(0) }

// Serve runs the server until the function returns, and then stops it cleanly so that its database is closed.
func (s Server) Serve(ctx context.Context, use func(context.Context) error) error {
	if s.FirstPort == 0 {
		s.FirstPort = unusedPorts()
	}
	cmd := exec.Command(s.Program, append([]string{
		"--data-dir=" + s.Dir,
		"--listen-client-urls=" + s.url(0), "--advertise-client-urls=" + s.url(0),
		"--listen-peer-urls=" + s.url(1), "--listen-metrics-urls=" + s.url(2),
		"--quota-backend-bytes=" + quotaBytes, "--log-outputs=stderr",
	}, s.Flags...)...)
	log := &failureLog{}
	cmd.Stderr = log
	n, err := listenForNotice(s.FirstPort)
	if err != nil {
		return err
	}
	defer n.close()
	// Until it has applied its log, etcd dials the peers in its data, which are alive if the data is a copy. A proxy on
	// port 0, where nothing can listen, cuts it off from everything but loopback.
	const nowhere = "http://127.0.0.1:0"
	cmd.Env = append(os.Environ(), "HTTP_PROXY="+nowhere, "HTTPS_PROXY="+nowhere, "NO_PROXY=", "no_proxy=", n.variable())
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start etcd: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	if err := ready(ctx, s.url(2)+readyPath, n.received, ended); err != nil {
		_ = cmd.Process.Kill() // it may have exited already
		return log.explain(err)
	}
	used := use(ctx)
	return errors.Join(used, end(cmd, ended))
}

// end lets etcd close its database.
func end(cmd *exec.Cmd, ended <-chan error) error {
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return fmt.Errorf("stop etcd: %w", err)
	}
	select {
	case err := <-ended:
		// etcd raises the signal again after it has closed its database (client/pkg osutil, HandleInterrupts).
		if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() &&
			status.Signal() == syscall.SIGTERM {
			return nil
		}
		if err != nil {
			return fmt.Errorf("etcd exited with an error: %w", err)
		}
		return nil
	case <-time.After(stopTime):
		_ = cmd.Process.Kill() // it may have just exited
		return fmt.Errorf("etcd did not stop within %s", stopTime)
	}
}

// ready waits until etcd has sent its notice and serves, or has exited.
func ready(ctx context.Context, url string, notified func() bool, ended <-chan error) error {
	tick := time.NewTicker(readyPoll)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for etcd: %w", ctx.Err())
		case err := <-ended:
			return fmt.Errorf("etcd exited before it had read its log: %w", cmp.Or(err, errors.New("exit status 0")))
		case <-tick.C:
			if notified() && answers(ctx, url) {
				return nil
			}
		}
	}
}

func answers(ctx context.Context, url string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	resp, err := httpclient.New(&http.Transport{DisableKeepAlives: true}).Do(req)
	if err != nil {
		return false
	}
	defer func() { _ = resp.Body.Close() }() // nothing of it is read
	return resp.StatusCode == http.StatusOK
}

// Run runs another program and waits for it to exit.
func Run(ctx context.Context, program string, args ...string) error {
	cmd := exec.CommandContext(ctx, program, args...)
	log := &failureLog{}
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Run(); err != nil {
		return log.explain(fmt.Errorf("run %s: %w", program, err))
	}
	return nil
}
