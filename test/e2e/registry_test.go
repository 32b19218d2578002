//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

const (
	// registryHost is the registry on the loopback of the host and of each node. Runtimes use plain HTTP only for
	// loopback.
	registryHost     = "127.0.0.1:5055"
	publishedVersion = "v0.0.2"
)

// registryConfig keeps everything in a directory, which several processes can serve.
const registryConfig = `version: 0.1
storage: {filesystem: {rootdirectory: %s}}
http: {addr: %q, secret: e2e}
`

// registry serves one directory on the host and on all nodes until the test ends.
func (w *world) registry() {
	w.t.Helper()
	program := os.Getenv("QUORATE_REGISTRY")
	if program == "" {
		w.t.Fatal("QUORATE_REGISTRY names no registry: run make e2e-full")
	}
	dir := w.t.TempDir()
	config := filepath.Join(dir, "config.yml")
	w.must(os.WriteFile(config, fmt.Appendf(nil, registryConfig, filepath.Join(dir, "data"), registryHost), 0o600))
	serve := []string{program, "serve", config}
	w.start(serve)
	// make publish checks the registry first. Those on the nodes need no wait, because kubelets retry.
	w.eventually("waiting for the registry", settle, func(ctx context.Context) string {
		connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", registryHost)
		if err != nil {
			return err.Error()
		}
		_ = connection.Close()
		return ""
	})
	var nodes corev1.NodeList
	w.must(w.Client.List(w.ctx, &nodes))
	for _, node := range nodes.Items {
		w.start(w.Tool(append([]string{"exec", node.Name, "--"}, serve...)...))
	}
}

// start runs a program until the test ends.
func (w *world) start(argv []string) {
	w.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	command := exec.CommandContext(ctx, argv[0], argv[1:]...)
	command.Dir = w.Root
	command.Env = append(os.Environ(), "OTEL_TRACES_EXPORTER=none")
	w.must(command.Start())
	w.t.Cleanup(func() {
		stop()
		_ = command.Wait() // it was killed
	})
}

// publish is the command that docs/operate/install.md names, for this machine's architecture only.
func (w *world) publish() (dir, said string) {
	w.t.Helper()
	const made = "bin/e2e-published"
	said, err := w.Run(w.ctx, "make", "--no-print-directory", "publish", "DIST_DIR="+made, "VERSION="+publishedVersion,
		"REGISTRY="+registryHost+"/team", "ARCHITECTURES="+runtime.GOARCH, "PLATFORMS="+runtime.GOOS+"-"+runtime.GOARCH)
	w.must(err)
	return filepath.Join(w.Root, made), said
}

func TestInstall_PublishedReleaseFromRegistry(t *testing.T) {
	w := newWorld(t)
	if w.Provider != framework.Local {
		t.Skip("the nodes of another Kubernetes do not reach a registry on this machine")
	}
	w.registry()
	w.publish()
	dir, said := w.publish()
	if strings.Contains(said, "pushed") || strings.Count(said, "is there already") != 3 {
		t.Errorf("the same release was published again:\n%s", said)
	}
	r := w.outside(dir)
	image := registryHost + "/team/quorate:" + publishedVersion + "@sha256:"
	remove := func(how func()) {
		absent(func() {
			how()
			r.must(r.awaitNoOperator(r.ctx))
		})
	}

	remove(func() {
		_, err := r.Run(r.ctx, r.Kubectl("delete", "--filename", r.file("quorate-operator.yaml"))...)
		r.must(err)
	})
	r.helm("upgrade", "--install", "quorate", "oci://"+registryHost+"/team/charts/quorate", "--plain-http",
		"--version="+strings.TrimPrefix(publishedVersion, "v"), "--create-namespace", "--take-ownership", "--force-conflicts")
	r.runs(image)
	byHelm := r.create("by-helm", spec(3))
	byHelm.ready()

	remove(func() { r.helm("uninstall", "quorate", "--wait") })
	r.apply("quorate.yaml")
	r.runs(image)
	r.create("by-kubectl", spec(3)).ready()
	byHelm.ready()
}

// The second run stands for the one after git pull, which has another version.
func TestInstall_QuickStartTwice(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	w.registry()
	r, plugins := w.outside(t.TempDir()), t.TempDir()
	for _, version := range []string{"v0.0.0-1-g0000001", "v0.0.0-2-g0000002"} {
		said, err := w.Run(w.ctx, "KUBECONFIG="+w.Kubeconfig(), "GOBIN="+plugins, "make", "quickstart", "PROVIDER=current",
			"PATH="+w.programs().Kubernetes+":"+os.Getenv("PATH"), "REGISTRY="+registryHost+"/team", "VERSION="+version)
		w.must(err)
		if builds := strings.Count(said, "GOOS="); builds != 2 {
			t.Errorf("there were %d builds, want the two programs of one image:\n%s", builds, said)
		}
		tag := version + "-" + runtime.GOARCH
		r.runs(registryHost + "/team/quorate:" + tag + "@sha256:")
		said, err = w.Run(w.ctx, "KUBECONFIG="+w.Kubeconfig(), filepath.Join(plugins, "kubectl-quorate"), "version")
		if want := "plugin    " + version + "\noperator  " + tag; err != nil || strings.TrimSpace(said) != want {
			t.Errorf("the plugin printed %q (%v), want %q", said, err, want)
		}
	}
	w.create("demo", spec(1)).ready()
}
