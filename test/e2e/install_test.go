//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

// These tests install a release in place of the operator that all tests share, so they do not run in parallel.

// These must match e2e-programs in hack/make/test.mk.
const releaseVersion, releaseImage = "v0.0.1", "registry.example/quorate"

// absence is a period in which the operator was uninstalled. It loses its permissions before its process exits.
type absence struct{ from, to time.Time }

// absences lists the absences so far. Tests that add one do not run in parallel.
var absences []absence

// absent records the period in which something uninstalls the operator.
func absent(by func()) {
	from := time.Now()
	by()
	absences = append(absences, absence{from, time.Now()})
}

// install is a release as a user has it: its files without the checkout, and its image on the nodes.
type install struct {
	*world
	dir string
}

// release returns the release that make e2e-programs built, after loading its image into the nodes.
func (w *world) release() *install {
	w.t.Helper()
	dir := os.Getenv("QUORATE_RELEASE")
	if dir == "" {
		w.t.Fatal("QUORATE_RELEASE is not set: run make e2e-full")
	}
	_, err := w.Run(w.ctx, w.Tool("load", filepath.Join(dir, "quorate-image.tar"))...)
	w.must(err)
	return w.outside(dir)
}

// outside copies a release out of the checkout. The shared operator is reinstalled after the test.
func (w *world) outside(made string) *install {
	w.t.Helper()
	r := &install{world: w, dir: w.t.TempDir()}
	w.must(os.CopyFS(r.dir, os.DirFS(made)))
	shared := r.operatorDeployment().Spec.Template.Spec.Containers[0].Image
	w.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
		defer cancel()
		w.ctx = ctx
		manifests, err := w.Run(ctx, "make", "--silent", "--no-print-directory", "manifests", "DEPLOY_DIR=bin/e2e-deploy",
			"IMG="+shared)
		w.must(err)
		w.must(os.WriteFile(r.file("shared.yaml"), []byte(manifests), 0o600))
		absent(func() {
			r.helm("uninstall", "quorate", "--ignore-not-found")
			r.apply("shared.yaml")
		})
		r.runs(shared)
	})
	return r
}

func (r *install) file(name string) string { return filepath.Join(r.dir, name) }

// apply is the command that docs/operate/install.md names.
func (r *install) apply(file string) {
	r.t.Helper()
	_, err := r.Run(r.ctx, r.Kubectl("apply", "--server-side", "--force-conflicts", "--filename", r.file(file))...)
	r.must(err)
}

// helm runs Helm against the namespace in which the operator is installed.
func (r *install) helm(args ...string) string {
	r.t.Helper()
	program := os.Getenv("QUORATE_HELM")
	if program == "" {
		r.t.Fatal("QUORATE_HELM names no Helm: run make e2e-full")
	}
	argv := []string{program}
	if file := r.Kubeconfig(); file != "" {
		argv = []string{"KUBECONFIG=" + file, program}
	}
	out, err := r.Run(r.ctx, append(append(argv, args...), "--namespace="+framework.OperatorNamespace)...)
	r.must(err)
	return out
}

// upgrade is the command that docs/operate/install.md names for installing, upgrading and taking over.
func (r *install) upgrade(args ...string) {
	r.t.Helper()
	r.helm(append([]string{
		"upgrade", "--install", "quorate", r.file("quorate-" + strings.TrimPrefix(releaseVersion, "v") + ".tgz"), "--create-namespace", "--take-ownership",
		"--force-conflicts", "--wait",
	}, args...)...)
}

// runs waits until all replicas of the operator run this image.
func (r *install) runs(image string) {
	r.t.Helper()
	r.operatorRolledOut("the operator "+image, func(pod *corev1.Pod) bool {
		return strings.HasPrefix(pod.Spec.Containers[0].Image, image)
	})
}

func TestInstall_ReleasedManifest(t *testing.T) {
	r := newWorld(t).release()
	before := r.create("before", spec(1))
	before.ready()
	incarnations := before.incarnations()

	absent(func() {
		_, err := r.Run(r.ctx, r.Kubectl("delete", "--filename", r.file("quorate-operator.yaml"))...)
		r.must(err)
		r.must(r.awaitNoOperator(r.ctx))
	})
	r.apply("quorate.yaml")
	r.runs(releaseImage + ":" + releaseVersion + "@sha256:")
	c := r.create("demo", spec(3))
	c.ready()
	c.holds(c.fill())
	before.ready()
	before.untouched(incarnations, "")
}

func TestInstall_HelmTakesOverUpgradesAndUninstalls(t *testing.T) {
	r := newWorld(t).release()
	c := r.create("demo", spec(3))
	c.ready()
	before, writing := c.incarnations(), c.write()

	r.upgrade() // over what make deploy installed
	r.runs(releaseImage + ":" + releaseVersion + "@sha256:")
	c.ready()
	r.upgrade("--set=extraArgs={--zap-log-level=debug}", "--set=podLabels.upgraded=yes")
	r.operatorRolledOut("the upgraded operator", func(pod *corev1.Pod) bool { return pod.Labels["upgraded"] == "yes" })
	c.ready()
	c.remade(before, false, false)

	absent(func() {
		r.helm("uninstall", "quorate", "--wait")
		r.must(r.awaitNoOperator(r.ctx))
	})
	writing.continues()
	c.remade(before, false, false)
	r.upgrade() // a new installation finds the CRDs and the cluster
	c.scale(1)
	c.ready()
	writing.nothingLost()
}
