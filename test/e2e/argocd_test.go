//go:build e2e && argocd

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/manual"
)

// defaultRetries is how often Argo CD retries an automated sync unless the Application says otherwise.
const defaultRetries = 5

// The AppProject, the Application and the annotation are the manual's, and the manifests are the sample with backup,
// whose cluster has another name than the production sample's.
func TestArgoCD_RestoresDeletedNamespace(t *testing.T) {
	t.Parallel()
	argo, w, server := newWorld(t), newWorld(t), s3Server()
	argo.localOnly()
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "shop"}}
	c.members = w.Members(c.key)
	t.Cleanup(c.members.Close)
	w.kubectl("delete", "namespace", w.namespace) // Argo CD creates it
	repository := w.commitSample(argo.serve(server), server.credentials)
	argo.runArgoCD()
	argo.applyText(strings.NewReplacer("namespace: argocd", "namespace: "+argo.namespace, "namespace: shop", "namespace: "+w.namespace,
		"https://git.example.com/shop.git", "file://"+repository,
		"name: production-", "name: shop-").Replace(w.gitOpsBlock("kind: Application")))
	argo.synced()
	c.ready()
	c.rollsBackUnder(func() {
		argo.kubectl("patch", "applications.argoproj.io", "shop-etcd", "--type=merge",
			`--patch={"operation": {"sync": {}}, "status": {"operationState": null}}`)
		argo.synced()
	}, false)
	written := c.fill()
	c.archived("shop")

	w.applyText("{apiVersion: v1, kind: ConfigMap, metadata: {name: slow, finalizers: [example.com/hold]}}")
	w.kubectl("delete", "namespace", w.namespace, "--wait=false")
	argo.eventually("waiting until Argo CD retries more often than by default", 2*settle, func(context.Context) string {
		if n, _ := strconv.Atoi(argo.applicationStatus("{.status.operationState.retryCount}")); n <= defaultRetries {
			return argo.applicationStatus("{.status.operationState.phase}: {.status.operationState.message}")
		}
		return ""
	})
	w.kubectl("patch", "configmap", "slow", "--type=json", `--patch=[{"op": "remove", "path": "/metadata/finalizers"}]`)
	start := time.Now()
	argo.synced()
	c.ready()
	c.holds(written)
	t.Logf("all %d keys are back, %s after the namespace was released", len(written.keys), time.Since(start).Round(time.Second))
	if warnings := argo.applicationStatus("{.status.conditions}"); warnings != "" {
		t.Errorf("Argo CD warns: %s\n%s", warnings, w.kubectl("get", "configmaps,secrets,pvc", "--output=name"))
	}

	argo.kubectl("patch", "applications.argoproj.io", "shop-etcd", "--type=merge",
		`--patch={"metadata": {"finalizers": ["resources-finalizer.argocd.argoproj.io"]}}`)
	argo.kubectl("delete", "applications.argoproj.io", "shop-etcd", "--timeout=3m")
	w.kubectl("get", "etcdusers.quorate.dev/shop", "secret/s3")
	c.ready()
	c.archiveIs("shop", v1alpha1.ConditionArchiving)
}

// gitOpsBlock is the manifest on the GitOps page that contains the text.
func (w *world) gitOpsBlock(text string) string {
	w.t.Helper()
	blocks, err := manual.Blocks("yaml")
	w.must(err)
	for _, block := range blocks {
		if block.Page == "operate/gitops.md" && strings.Contains(block.Text, text) {
			return block.Text
		}
	}
	w.t.Fatalf("the manual has no manifest with %q", text)
	return ""
}

// commitSample creates a Git repository with the sample, for one member and this bucket, and returns its directory.
func (w *world) commitSample(bucket v1alpha1.ArchiveDestination, credentials map[string]string) string {
	w.t.Helper()
	sample, err := os.ReadFile(filepath.Join(w.Root, "config/samples/etcdcluster_with_backup.yaml"))
	w.must(err)
	text := strings.NewReplacer("replicas: 3", "replicas: 1", "[default]", "["+w.namespace+"]",
		"region: eu-central-1", "region: us-east-1\n      endpoint: "+*bucket.S3.Endpoint,
		"  destination:\n", "  interval: 1s\n  destination:\n").Replace(string(sample)) +
		"---\napiVersion: v1\nkind: Secret\nmetadata:\n  name: s3\nstringData:\n"
	for key, value := range credentials {
		text += fmt.Sprintf("  %s: %s\n", key, value)
	}
	dir := w.t.TempDir()
	w.must(os.Mkdir(filepath.Join(dir, "etcd"), 0o700))
	text = strings.ReplaceAll(text, "metadata:\n", w.gitOpsBlock("Delete=false"))
	w.must(os.WriteFile(filepath.Join(dir, "etcd", "shop.yaml"), []byte(text), 0o600))
	for _, args := range []string{"init --initial-branch=main", "add .", "commit --message=etcd"} {
		git := []string{"git", "-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.com"}
		_, err := w.Run(w.ctx, append(git, strings.Fields(args)...)...)
		w.must(err)
	}
	return dir
}

// runArgoCD runs the application controller, the repo server and Redis on this machine, for this namespace.
func (w *world) runArgoCD() {
	w.t.Helper()
	program, crds := os.Getenv("QUORATE_ARGOCD"), os.Getenv("QUORATE_ARGOCD_CRDS")
	if program == "" || crds == "" {
		w.t.Fatal("QUORATE_ARGOCD and QUORATE_ARGOCD_CRDS are not set: run make e2e-argocd")
	}
	w.kubectl("apply", "--server-side", "--filename="+crds)
	w.kubectl("wait", "--for=condition=Established", "--timeout=2m", "--filename="+crds)
	own := metav1.ObjectMeta{Namespace: w.namespace, Name: "argocd-cm", Labels: map[string]string{"app.kubernetes.io/part-of": "argocd"}}
	w.must(w.Client.Create(w.ctx, &corev1.ConfigMap{ObjectMeta: own}))
	w.kubectl("patch", "configmap", "argocd-cm", "--patch-file=config/argocd/argocd-cm.yaml")
	own.Name = "argocd-secret"
	w.must(w.Client.Create(w.ctx, &corev1.Secret{ObjectMeta: own, StringData: map[string]string{"server.secretkey": "test"}}))

	port := func() string { return strconv.Itoa(etcdtest.Port(w.t)) }
	const host = "127.0.0.1"
	redis, repositories := port(), port()
	w.daemon("redis", filepath.Join(filepath.Dir(program), "redis-server"), "--bind", host, "--port", redis, "--save", "")
	w.daemon("argocd-repo-server", program, "--redis="+host+":"+redis, "--disable-tls", "--address="+host,
		"--port="+repositories, "--metrics-address="+host, "--metrics-port="+port())
	w.daemon("argocd-application-controller", program, "--redis="+host+":"+redis, "--repo-server="+host+":"+repositories,
		"--repo-server-plaintext", "--namespace="+w.namespace, "--metrics-port="+port())
}

// daemon runs a part of Argo CD until the test ends. If it fails, the end of the log is printed.
func (w *world) daemon(name, program string, args ...string) {
	w.t.Helper()
	dir := w.t.TempDir()
	var log strings.Builder
	cmd := exec.CommandContext(w.ctx, program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = dir, &log, &log, time.Second
	cmd.Env = append(os.Environ(), "ARGOCD_BINARY_NAME="+name, "KUBECONFIG="+w.Kubeconfig(), "TMPDIR="+dir,
		"ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false", "ARGOCD_PLUGINSOCKFILEPATH="+dir)
	w.must(cmd.Start())
	w.t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed it
		if text := log.String(); w.t.Failed() {
			w.t.Logf("%s:\n%s", name, text[max(0, len(text)-6000):])
		}
	})
}

func (w *world) applicationStatus(template string) string {
	w.t.Helper()
	return w.kubectl("get", "applications.argoproj.io", "shop-etcd", "--output=jsonpath="+template)
}

// synced waits until the Application is in sync and healthy.
func (w *world) synced() {
	w.t.Helper()
	w.eventually("waiting until the Application is healthy", 2*settle, func(context.Context) string {
		got := w.applicationStatus("{.status.sync.status} {.status.health.status} {.status.operationState.phase}: " +
			"{.status.operationState.message} {.status.conditions}")
		if strings.HasPrefix(got, "Synced Healthy Succeeded") {
			return ""
		}
		return got
	})
}
