//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// It is the program of docs/applications.md.
func TestExamples_ClientSurvivesRestartAndCARotation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	e := &exampleClient{cluster: c, dir: t.TempDir()}
	_, err := w.Run(w.ctx, "go", "build", "-o", e.dir, "./docs/examples/client")
	w.must(err)
	e.start(c.ready().Status.Endpoints)
	e.continues()

	before := c.incarnations()
	c.edit(restartedAt("2026-01-01T00:00:00Z"))
	c.ready()
	c.remade(before, true, true)
	e.continues()

	old := c.credentials()
	c.edit(withTLS(caRotation("once")))
	e.confirmReload(e.confirmReload(""))
	c.rotated(old)
	e.continues()

	output := e.output()
	for i, seen := range sawEntry.FindAllStringSubmatch(output, -1) {
		if want := fmt.Sprintf("%08d", i); seen[1] != want {
			t.Fatalf("the watch saw entry %s, want %s:\n%s", seen[1], want, output)
		}
	}
	if strings.Count(output, "acquired the lock") != 1 || strings.Contains(output, "starting over") {
		t.Errorf("the client lost its lock or its watch:\n%s", output)
	}
	t.Logf("it saw %d entries in order, and retried %d writes", e.entries(), strings.Count(output, "retrying:"))
}

var sawEntry = regexp.MustCompile(`saw /example/log/(\d{8})`)

// exampleClient runs in the network of a node. Its directory has the program, its output and the Secret's files.
type exampleClient struct {
	*cluster
	dir string
}

func (e *exampleClient) start(endpoints []string) {
	e.t.Helper()
	e.mountSecret()
	var nodes corev1.NodeList
	e.must(e.Client.List(e.ctx, &nodes))
	output, err := os.Create(filepath.Join(e.dir, "output"))
	e.must(err)
	argv := e.Tool("exec", nodes.Items[0].Name, "--", "setpriv", "--pdeathsig", "KILL", filepath.Join(e.dir, "client"),
		"-secret="+e.dir, "-endpoints="+strings.Join(endpoints, ","))
	cmd := exec.CommandContext(e.ctx, filepath.Join(e.Root, argv[0]), argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = e.Root, output, output, time.Second
	e.must(cmd.Start())
	e.t.Cleanup(func() { _, _ = cmd.Wait(), output.Close() }) // the end of the test has killed it
}

// mountSecret does what the kubelet does for a Pod.
func (e *exampleClient) mountSecret() {
	e.t.Helper()
	for name, content := range e.secret("demo-client-tls").Data {
		e.must(os.WriteFile(filepath.Join(e.dir, name), content, 0o600))
	}
}

// confirmReload waits until a CA rotation has new files for clients, provides them, and returns what it confirmed.
func (e *exampleClient) confirmReload(previous string) string {
	e.t.Helper()
	load := *e.await("waiting until clients must reload", func(obj *v1alpha1.EtcdCluster) string {
		if tls := obj.Status.TLS; tls == nil || tls.ClientsMustLoad == nil || *tls.ClientsMustLoad == previous {
			return "there is nothing new to load"
		}
		return ""
	}).Status.TLS.ClientsMustLoad
	e.mountSecret()
	e.acknowledge(load)
	return load
}

func (e *exampleClient) output() string {
	e.t.Helper()
	output, err := os.ReadFile(filepath.Join(e.dir, "output"))
	e.must(err)
	return string(output)
}

func (e *exampleClient) entries() int { return len(sawEntry.FindAllString(e.output(), -1)) }

// continues waits until the client has written and seen further entries.
func (e *exampleClient) continues() {
	e.t.Helper()
	want := e.entries() + 5
	e.eventually("waiting until the client sees new entries", settle, func(context.Context) string {
		if e.entries() < want {
			return "it printed:\n" + e.output()
		}
		return ""
	})
}
