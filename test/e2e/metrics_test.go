//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
		if code, body, err = tryFetch(ctx, url, token); err != nil {
			return err.Error()
		}
		return ""
	})
	return code, body
}

func tryFetch(ctx context.Context, url, token string) (int, string, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	c := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	response, err := c.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return response.StatusCode, string(body), err
}

// token returns the token of a new service account.
func (w *world) token(account string) string {
	w.t.Helper()
	accounts := w.Clientset.CoreV1().ServiceAccounts(w.namespace)
	_, err := accounts.Create(w.ctx, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: account}}, metav1.CreateOptions{})
	w.must(err)
	request, err := accounts.CreateToken(w.ctx, account, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	w.must(err)
	return request.Status.Token
}

// metricsReader is the token of a new service account that may read the metrics.
func (w *world) metricsReader(account string) string {
	w.t.Helper()
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: w.namespace},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "quorate-metrics-reader"},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Name: account, Namespace: w.namespace}},
	}
	w.must(w.Client.Create(w.ctx, binding))
	w.t.Cleanup(func() { _ = w.Client.Delete(context.Background(), binding) })
	return w.token(account)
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

// operatorAddress is where a port of the operator can be reached from here.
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
		ObjectMeta: metav1.ObjectMeta{Name: "operator"}, Spec: *pod,
	}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		t.Errorf("the operator's Pod does not comply with the Pod Security level restricted: %v", err)
	}
}
