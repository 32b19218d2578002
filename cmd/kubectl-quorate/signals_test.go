//go:build unix

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

// asPlugin makes the test binary run the plugin instead of the tests.
const asPlugin = "QUORATE_TEST_AS_PLUGIN"

func TestMain(m *testing.M) {
	if os.Getenv(asPlugin) != "" {
		main()
		return
	}
	m.Run()
}

// process is a running plugin, whose standard input stays open.
type process struct {
	*exec.Cmd
	in     io.Writer
	output *bufio.Reader
}

// start runs the plugin against an API server. It is killed before it would give up its cleanup by itself.
func start(t *testing.T, api http.HandlerFunc, line string) process {
	t.Helper()
	server := httptest.NewServer(api)
	t.Cleanup(server.Close)
	ctx, cancel := context.WithTimeout(t.Context(), 35*time.Second)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, os.Args[0], strings.Fields("-n shop --server "+server.URL+" "+line)...)
	cmd.Env = []string{asPlugin + "=yes", "KUBECONFIG=" + os.DevNull}
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return process{Cmd: cmd, in: in, output: bufio.NewReader(out)}
}

func (p process) await(t *testing.T, want string) {
	t.Helper()
	for said := ""; !strings.HasSuffix(said, want); {
		next, err := p.output.ReadByte()
		if err != nil {
			t.Fatalf("it ended without %q:\n%s", want, said)
		}
		said += string(next)
	}
}

func (p process) signal(t *testing.T, s os.Signal) {
	t.Helper()
	if err := p.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
}

func (p process) wantFailure(t *testing.T) {
	t.Helper()
	if err := p.Wait(); p.ProcessState.ExitCode() != cli.Failed {
		t.Errorf("it ended with %v, want exit code %d", err, cli.Failed)
	}
}

func TestSignal_EndsAPrompt(t *testing.T) {
	t.Parallel()
	for line, signal := range map[string]os.Signal{"hibernate demo": os.Interrupt, "replace demo demo-1": syscall.SIGTERM} {
		p := start(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			if err := json.NewEncoder(w).Encode(clitest.Demo()); err != nil || r.Method != http.MethodGet {
				t.Errorf("%s %s: %v", r.Method, r.URL, err)
			}
		}, line)
		p.await(t, "to continue: ")
		p.signal(t, signal)
		p.await(t, cli.ErrNotConfirmed.Error())
		p.wantFailure(t)
	}
}

func TestSignal_EndsAWaitForAManifest(t *testing.T) {
	t.Parallel()
	p := start(t, http.NotFound, "archive list -f -")
	if _, err := io.WriteString(p.in, strings.Repeat("# more than a pipe holds\n", 50_000)); err != nil {
		t.Fatal(err)
	}
	p.signal(t, syscall.SIGTERM)
	p.await(t, cli.ErrInterrupted.Error())
	p.wantFailure(t)
}

func TestSignal_EndsAWaitForKubernetes(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"status", "top", "logs", "report", "env", "history /a/", "restart", "backup", "archive list", "import etcd", "check",
	} {
		asked, notify := context.WithTimeout(t.Context(), time.Minute)
		p := start(t, func(_ http.ResponseWriter, r *http.Request) { notify(); <-r.Context().Done() }, line)
		<-asked.Done()
		p.signal(t, os.Interrupt)
		if err := p.Wait(); !p.ProcessState.Exited() {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestSignal_SecondEndsAnyWait(t *testing.T) {
	t.Parallel()
	kubeconfig := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(kubeconfig, 0o600); err != nil {
		t.Fatal(err)
	}
	p := start(t, http.NotFound, "version --kubeconfig "+kubeconfig)
	p.await(t, "plugin")
	p.signal(t, os.Interrupt)
	p.await(t, "Ctrl-C again")
	p.signal(t, os.Interrupt)
	p.wantFailure(t)
}

func TestOutput_UnreadPipeDoesNotBlockCleanup(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = r.Close(), w.Close() }()
	ctx, interrupt := context.WithCancel(t.Context())
	out := cli.Output(ctx, w)
	interrupt()
	if _, err := io.WriteString(out, "how to continue"); err != nil {
		t.Errorf("the last message is lost: %v", err)
	}
	if _, err := out.Write(make([]byte, 4<<20)); err == nil {
		t.Error("a write that no one read succeeded")
	}
}

func TestFiles_AboveTheLimitAreRefused(t *testing.T) {
	t.Parallel()
	large := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(large, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(large, cli.MaxFileSize+1); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"archive list -f " + large, "archive list -f /dev/zero", "status --kubeconfig " + large} {
		p := start(t, http.NotFound, line)
		p.await(t, cli.ErrTooLarge.Error())
		p.wantFailure(t)
	}
}
