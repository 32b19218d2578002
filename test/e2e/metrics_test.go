//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/framework"
)

// Ports of the operator, as its Deployment names them.
const (
	metricsPort = 8443
	healthPort  = 8081
)

// fetch gets a page from the operator, retrying until it answers. The token may be empty. The operator's certificate is
// self-signed.
func (w *world) fetch(url, token string) (code int, body string) {
	w.t.Helper()
	w.eventually("getting "+url, time.Minute, func(ctx context.Context) string {
		var err error
		if code, body, err = framework.Fetch(ctx, url, token); err != nil {
			return err.Error()
		}
		return ""
	})
	return code, body
}

// token returns the token of a new service account.
func (w *world) token(account string) string {
	w.t.Helper()
	token, err := w.Token(w.ctx, w.namespace, account)
	w.must(err)
	return token
}

// metricsReader is the token of a new service account that may read the metrics.
func (w *world) metricsReader(account string) string {
	w.t.Helper()
	token, err := w.MetricsToken(w.ctx, w.namespace, account)
	w.must(err)
	return token
}

// lacksSeries returns a message if the metrics lack the text, or "".
func (w *world) lacksSeries(url, token, series string) string {
	w.t.Helper()
	code, body := w.fetch(url, token)
	if code != http.StatusOK || !strings.Contains(body, series) {
		return fmt.Sprintf("an authorized client gets %d without %s", code, series)
	}
	return ""
}

// operatorAddress is where a port of the leading operator can be reached from here.
func (w *world) operatorAddress(port int) string {
	w.t.Helper()
	pod, err := w.OperatorPod(w.ctx)
	w.must(err)
	address, stop, err := w.Reach(w.ctx, pod, port)
	w.must(err)
	w.t.Cleanup(stop)
	return address
}

func TestMetrics_RequireAuthorization(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1))
	c.ready()
	url := "https://" + w.operatorAddress(metricsPort) + "/metrics"
	stranger, reader := w.token("stranger"), w.metricsReader("reader")

	if code, _ := w.fetch(url, ""); code != http.StatusUnauthorized {
		t.Errorf("an anonymous client gets %d, want %d", code, http.StatusUnauthorized)
	}
	if code, _ := w.fetch(url, stranger); code != http.StatusForbidden {
		t.Errorf("a client without permission gets %d, want %d", code, http.StatusForbidden)
	}
	series := fmt.Sprintf(`quorate_cluster_available{name="demo",namespace=%q} 1`, w.namespace)
	w.eventually("waiting for the metrics of the cluster", settle, func(context.Context) string {
		return w.lacksSeries(url, reader, series)
	})
	c.delete()
	w.eventually("waiting until the metrics of the deleted cluster are gone", settle, func(context.Context) string {
		if _, body := w.fetch(url, reader); strings.Contains(body, w.namespace) {
			return "its series still exist"
		}
		return ""
	})
}

func TestOperator_HealthProbesAndRestrictedPodSecurity(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	address := w.operatorAddress(healthPort)
	for _, path := range []string{"/healthz", "/readyz"} {
		if code, body := w.fetch("http://"+address+path, ""); code != http.StatusOK {
			t.Errorf("%s gives %d %q, want 200", path, code, body)
		}
	}
	// The API server itself checks a copy of the operator's Pod against the level that the test's namespace enforces.
	pods, err := w.OperatorPods(w.ctx)
	w.must(err)
	pod := pods[0].Spec.DeepCopy()
	pod.ServiceAccountName, pod.NodeName, pod.PriorityClassName, pod.Priority = "default", "", "", nil
	_, err = w.Clientset.CoreV1().Pods(w.namespace).Create(w.ctx, &corev1.Pod{
		Name: "operator", Spec: *pod,
	}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		t.Errorf("the operator's Pod does not comply with the Pod Security level restricted: %v", err)
	}
}
