//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/monitoring"
	"github.com/quorate/quorate/test/verdict"
)

// A real Prometheus scrapes what the monitors in config/ select. With QUORATE_SOAK=50m, the test continues for that
// long and reports the alerts that fired.
func TestMonitoring_HealthyClusterFillsDashboardsWithoutAlerts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly() // Prometheus has to reach Pods from here
	c, waiting := w.create("demo", spec(3)), w.create("paused", spec(1))
	c.ready()
	waiting.ready()
	waiting.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }) // a dashboard shows what the cluster waits for
	w.archive("demo", w.archiveVolume(), nil)
	go c.writeNowAndThen(t.Context())
	p := w.prometheus()

	queries, err := monitoring.Queries(w.Root, w.namespace, "demo")
	w.must(err)
	w.eventually("waiting until the dashboards have data", 2*settle, func(ctx context.Context) string {
		var empty []string
		for _, q := range queries {
			if problem := p.lacks(ctx, q.Expr); problem != "" {
				empty = append(empty, fmt.Sprintf("%s, %s: %s", q.Dashboard, q.Panel, problem))
			}
		}
		return strings.Join(empty, "\n")
	})
	w.eventually("waiting until no alert is about the clusters", 2*settle, func(ctx context.Context) string {
		return strings.Join(p.alerts(ctx, "pending", "firing"), "\n")
	})
	t.Logf("all %d queries have data", len(queries))
	if soak, err := time.ParseDuration(os.Getenv("QUORATE_SOAK")); err == nil {
		p.watch(t.Context(), soak)
	}
}

// writeNowAndThen generates some disk and network traffic.
func (c *cluster) writeNowAndThen(ctx context.Context) {
	for n := 0; ctx.Err() == nil; n++ {
		if etcd, err := c.members.Client(ctx, "demo-0"); err == nil {
			_, _ = etcd.Put(ctx, "now-and-then", strconv.Itoa(n)) // the next write is enough
		}
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
	}
}

// prometheus is a Prometheus that runs on this machine and listens only locally.
type prometheus struct {
	*world
	url string
}

func (w *world) prometheus() prometheus {
	w.t.Helper()
	program := os.Getenv("QUORATE_PROMETHEUS")
	if program == "" {
		w.t.Fatal("QUORATE_PROMETHEUS names no Prometheus: run make e2e-full")
	}
	dir := w.t.TempDir()
	at := monitoring.Place{
		Targets: dir, TokenFile: filepath.Join(dir, "token"), Rules: filepath.Join(dir, "alerts.yaml"),
	}
	rules, err := monitoring.ReadAlerts(w.Root)
	w.must(err)
	alerts, err := yaml.Marshal(rules)
	w.must(err)
	config, err := monitoring.Configuration(w.Root, at)
	w.must(err)
	for path, content := range map[string][]byte{
		at.TokenFile: []byte(w.metricsReader("prometheus")), at.Rules: alerts, filepath.Join(dir, "prometheus.yml"): config,
	} {
		w.must(os.WriteFile(path, content, 0o600))
	}
	w.readKubelets("prometheus")
	w.must(w.discover(w.ctx, at))
	go func() {
		for w.t.Context().Err() == nil {
			time.Sleep(10 * time.Second)
			_ = w.discover(w.t.Context(), at) // the next round retries
		}
	}()
	address := freeAddress(w)
	log, err := os.Create(filepath.Join(dir, "log"))
	w.must(err)
	server := exec.Command(program, "--config.file="+filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	server.Stdout, server.Stderr = log, log
	w.must(server.Start())
	w.t.Cleanup(func() {
		_ = server.Process.Kill() // it may have exited
		_ = server.Wait()         // it was killed
		if text, err := os.ReadFile(log.Name()); err == nil && w.t.Failed() {
			verdict.Diagnose(w.t, "Prometheus:\n%s", text[max(0, len(text)-4000):])
		}
		_ = log.Close()
	})
	return prometheus{w, "http://" + address}
}

// discover finds what Prometheus may scrape: the test's Pods, the operator and the kubelets.
func (w *world) discover(ctx context.Context, at monitoring.Place) error {
	var pods corev1.PodList
	var services corev1.ServiceList
	var nodes corev1.NodeList
	operators := client.InNamespace(framework.OperatorNamespace)
	if err := errors.Join(w.Client.List(ctx, &pods, client.InNamespace(w.namespace)), w.Client.List(ctx, &nodes),
		w.Client.List(ctx, &services, operators)); err != nil {
		return fmt.Errorf("discover scrape targets: %w", err)
	}
	var all []monitoring.Target
	for _, service := range services.Items {
		var parts discoveryv1.EndpointSliceList
		err := w.Client.List(ctx, &parts, operators, client.MatchingLabels{discoveryv1.LabelServiceName: service.Name})
		if err != nil {
			return fmt.Errorf("discover scrape targets: %w", err)
		}
		all = append(all, monitoring.OfSlices(&service, parts.Items)...)
	}
	return errors.Join(at.WriteTargets(monitoring.Pods, monitoring.OfPods(pods.Items)),
		at.WriteTargets(monitoring.Nodes, monitoring.OfNodes(nodes.Items)), at.WriteTargets(monitoring.EndpointSlices, all))
}

// freeAddress returns an unused loopback address.
func freeAddress(w *world) string {
	w.t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	defer func() { _ = listener.Close() }() // only the port is needed
	return listener.Addr().String()
}

// readKubelets lets a service account read the metrics of volumes.
func (w *world) readKubelets(account string) {
	w.t.Helper()
	name := metav1.ObjectMeta{Name: w.namespace + "-kubelets"}
	role := &rbacv1.ClusterRole{ObjectMeta: name, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"nodes/metrics"}, Verbs: []string{"get"}},
	}}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name.Name},
		Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Name: account, Namespace: w.namespace}},
	}
	w.must(w.Client.Create(w.ctx, role))
	w.t.Cleanup(func() { _ = w.Client.Delete(context.Background(), role) })
	w.must(w.Client.Create(w.ctx, binding))
	w.t.Cleanup(func() { _ = w.Client.Delete(context.Background(), binding) })
}

// ask queries Prometheus and decodes the response's data.
func (p prometheus) ask(ctx context.Context, path string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.url+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("query Prometheus: %w", err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("query Prometheus: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // it was read
	answer := struct {
		Data  any    `json:"data"`
		Error string `json:"error"`
	}{Data: into}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return fmt.Errorf("query Prometheus, status %s: %w", response.Status, err)
	}
	if answer.Error != "" {
		return fmt.Errorf("query Prometheus: %s", answer.Error)
	}
	return nil
}

// lacks returns why a query has no data, or "".
func (p prometheus) lacks(ctx context.Context, expr string) string {
	var data struct {
		Result []struct {
			Value [2]any `json:"value"`
		} `json:"result"`
	}
	if err := p.ask(ctx, "/api/v1/query?query="+url.QueryEscape(expr), &data); err != nil {
		return err.Error()
	}
	for _, series := range data.Result {
		if v, err := strconv.ParseFloat(fmt.Sprint(series.Value[1]), 64); err == nil && !math.IsNaN(v) {
			return ""
		}
	}
	return "no data"
}

// ofTheMachine are alerts caused by the load of other tests on this machine, not by the clusters.
var ofTheMachine = []string{"QuorateMemberSlow", "QuorateSlowDisk", "QuorateSlowNetwork", "QuorateLeaderUnstable"}

// alerts returns the alerts in one of the states that concern the test's namespace or no namespace.
func (p prometheus) alerts(ctx context.Context, states ...string) []string {
	var data struct {
		Alerts []struct {
			Labels      map[string]string `json:"labels"`
			Annotations map[string]string `json:"annotations"`
			State       string            `json:"state"`
		} `json:"alerts"`
	}
	if err := p.ask(ctx, "/api/v1/alerts", &data); err != nil {
		return []string{err.Error()}
	}
	var found []string
	for _, a := range data.Alerts {
		about := a.Labels["namespace"]
		ours := (about == "" || about == p.namespace) && !slices.Contains(ofTheMachine, a.Labels["alertname"])
		if ours && slices.Contains(states, a.State) {
			found = append(found, fmt.Sprintf("%s %s: %s", a.Labels["alertname"], a.State, a.Annotations["summary"]))
		}
	}
	return found
}

// watch reports the alerts that fire within a period.
func (p prometheus) watch(ctx context.Context, soak time.Duration) {
	p.t.Helper()
	reported, end := map[string]bool{}, time.Now().Add(soak)
	for time.Now().Before(end) && ctx.Err() == nil {
		for _, alert := range p.alerts(ctx, "firing") {
			if !reported[alert] {
				p.t.Errorf("%s: %s", time.Now().Format(time.TimeOnly), alert)
			}
			reported[alert] = true
		}
		time.Sleep(30 * time.Second)
	}
	p.t.Logf("watched for %s", soak)
}
