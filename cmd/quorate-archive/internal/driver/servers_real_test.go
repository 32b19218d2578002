//go:build integration

package driver

import (
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/verdict"
)

// These tests need object storage servers, which make builds and names in the environment.

// server runs the program that a variable names, and returns its address. Arguments have HOST, PORT and DATA replaced.
func server(t *testing.T, variable string, env []string, args ...string) string {
	t.Helper()
	program := os.Getenv(variable)
	if program == "" {
		t.Fatalf("%s names no server: run make test-all, or for Azure make e2e-full", variable)
	}
	const host = "127.0.0.1"
	port := strconv.Itoa(etcdtest.Port(t))
	address := net.JoinHostPort(host, port)
	replaced := strings.NewReplacer("HOST", host, "PORT", port, "DATA", t.TempDir())
	for i := range args {
		args[i] = replaced.Replace(args[i])
	}
	process := exec.Command(program, args...)
	process.Env = append(os.Environ(), env...)
	process.Stderr = os.Stderr
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = process.Process.Kill() // it may have exited
		_ = process.Wait()         // it was killed
	})
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", address); err == nil {
			_ = c.Close() // nothing was sent
			return "http://" + address
		}
		if time.Now().After(end) {
			verdict.TimedOut(t, "%s does not listen", program)
		}
	}
}

// refusals are misconfigured destinations, with the error that each must produce.
type refusals map[string]struct {
	at          v1alpha1.ArchiveDestination
	environment map[string]string
	want        string
}

func (r refusals) explained(t *testing.T) {
	t.Helper()
	for name, tt := range r {
		t.Run(name, func(t *testing.T) {
			for key, value := range tt.environment {
				t.Setenv(key, value)
			}
			p := Place{Destination: tt.at, Folder: "shop/demo"}
			storage, err := p.Open()
			if err == nil {
				err = storage.Create(t.Context(), "log/1", strings.NewReader("x"))
			}
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("the error of writing is %v, want %q", err, tt.want)
			}
			if storage == nil {
				return
			}
			for what, ask := range map[string]func(store.Store) error{
				"listing": func(s store.Store) error { _, err := s.List(t.Context(), "", nil); return err },
				"reading": func(s store.Store) error { _, err := s.Open(t.Context(), "log/1"); return err },
			} {
				if err := ask(storage); err == nil || !strings.Contains(err.Error(), tt.want) {
					t.Errorf("the error of %s is %v, want %q", what, err, tt.want)
				}
			}
		})
	}
}
