//go:build e2e

package browser

import (
	"bufio"
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

//go:embed testdata/shop.yaml
var shop string

const (
	kube      = "../../../bin/kube"
	plugin    = "../../../bin/e2e-plugin/kubectl-quorate"
	namespace = "browser"
)

// command runs bin/kube, and returns what it printed. It also works in a cleanup.
func command(t *testing.T, input string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 6*time.Minute)
	defer cancel()
	cmd, problems := exec.CommandContext(ctx, kube, args...), &strings.Builder{}
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("kube %s: %v\n%s", strings.Join(args, " "), err, problems)
	}
	return strings.TrimSpace(string(out))
}

func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	return command(t, "", append([]string{"kubectl", "-n", namespace}, args...)...)
}

func scaleOperator(t *testing.T, replicas string) {
	t.Helper()
	kubectl(t, "-n", "quorate-system", "scale", "deployment/quorate-controller-manager", "--replicas", replicas)
}

// readerConfig returns a kubeconfig for the user who may read only EtcdClusters.
func readerConfig(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(kubectl(t, "config", "view", "--minify", "--flatten")), 0o600); err != nil {
		t.Fatal(err)
	}
	kubectl(t, "--kubeconfig", file, "config", "set-credentials", "reader", "--token", kubectl(t, "create", "token", "reader"))
	kubectl(t, "--kubeconfig", file, "config", "set-context", "--current", "--user", "reader")
	return file
}

// startUI runs kubectl quorate ui, and returns the address that it prints.
func startUI(t *testing.T, kubeconfig string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), plugin, "ui", "--no-browser", "-n", namespace, "--kubeconfig", kubeconfig)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // it is killed
	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(address)
}

// expect waits until the title and the text of the open page have all the words, checks the layout, and returns both.
func expect(ctx context.Context, t *testing.T, picture string, words ...string) string {
	t.Helper()
	const content = `document.title + "\n" + document.querySelector("main").innerText`
	condition := "true"
	for _, word := range words {
		condition += fmt.Sprintf(" && text.includes(%q)", word)
	}
	text, err := chromedp.Run(ctx, chromedp.Poll[string](fmt.Sprintf("((text) => %s && text)(%s)", condition, content),
		chromedp.WithPollingInterval(500*time.Millisecond), chromedp.WithPollingTimeout(4*time.Minute)))
	keep(ctx, t, "kubernetes-"+picture)
	if err != nil {
		t.Fatalf("%s: want %q: %v\n%s", picture, words, err, ask(ctx, t, chromedp.Evaluate[string](content)))
	}
	if complaints := ask(ctx, t, chromedp.Evaluate[[]string](check)); len(complaints) > 0 {
		t.Errorf("%s:\n  %s", picture, strings.Join(complaints, "\n  "))
	}
	t.Logf("%s: %s", picture, strings.SplitN(text, "\n", 2)[0])
	return text
}

func forbid(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, word := range words {
		if strings.Contains(text, word) {
			t.Errorf("the page says %q:\n%s", word, text)
		}
	}
}

// idleNode returns the node of a member on which the archiver does not run. The operator has a standby.
func idleNode(t *testing.T) string {
	t.Helper()
	nodes := func(args ...string) string {
		return kubectl(t, append([]string{"get", "pods", "-o", "jsonpath={.items[*].spec.nodeName}"}, args...)...)
	}
	busy := nodes("-l", "app.kubernetes.io/component=archiver")
	for node := range strings.FieldsSeq(nodes("-l", "app.kubernetes.io/component=member")) {
		if !strings.Contains(busy, node) {
			return node
		}
	}
	t.Fatalf("every member shares its node with the archiver: %s", busy)
	return ""
}

// This test runs the plugin against the local Kubernetes. The administrator's page is never reloaded between the faults.
func TestKubernetes_PageFollowsFaults(t *testing.T) {
	command(t, "", "kubectl", "create", "namespace", namespace)
	t.Cleanup(func() { kubectl(t, "delete", "namespace", namespace, "--wait=false") })
	command(t, shop, "kubectl", "-n", namespace, "apply", "-f", "-")
	admin, reader := startUI(t, os.Getenv("KUBECONFIG")), startUI(t, readerConfig(t))
	const demo = namespace + "/demo"
	ctx := startBrowser(t)
	run(ctx, t, look(1280, "light"), chromedp.Navigate(admin+demo+"/"))
	expect(ctx, t, "serving", "demo: Nothing", "all 3 healthy", "Restorable since", "Latency and load")

	run(ctx, t, chromedp.Navigate(reader))
	forbid(t, expect(ctx, t, "reader-list", "in namespace "+namespace+": Backups could not be checked"), "Nothing")
	run(ctx, t, chromedp.Navigate(reader+demo))
	text := expect(ctx, t, "reader", "demo: Backups could not be checked", "all 3 healthy", "Not shown")
	forbid(t, text, "Nothing", "not running", "None configured")
	t.Logf("the page of a user who may read only EtcdClusters:\n%s", text)

	run(ctx, t, chromedp.Navigate(admin+demo))
	node := idleNode(t)
	command(t, "", "node", "grace", "12")
	t.Cleanup(func() { command(t, "", "node", "grace", "50") })
	command(t, "", "node", "kill", node)
	t.Cleanup(func() { command(t, "", "node", "start", node) })
	text = expect(ctx, t, "node-down", "Degraded", "2 of 3 healthy", node+" not ready", "Uptime\nunknown")
	forbid(t, text, "Nothing")

	scaleOperator(t, "0")
	t.Cleanup(func() { scaleOperator(t, "2") })
	text = expect(ctx, t, "operator-down", "(!) "+demo+": Action required: the operator is not responding",
		"2 of 3 healthy", "Backups not checked", "Last reported: ")
	forbid(t, text, "Nothing")

	command(t, "", "node", "start", node)
	scaleOperator(t, "2")
	forbid(t, expect(ctx, t, "back", "demo: Nothing", "all 3 healthy"), "(!)", "Last reported")
}
