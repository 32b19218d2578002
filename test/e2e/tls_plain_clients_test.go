//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestPlainClients_KeepServiceNameAndPlainText(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	helm := &corev1.Service{
		Namespace: w.namespace, Name: "old-etcd",
		Spec: corev1.ServiceSpec{
			Selector: map[string]string{"app.kubernetes.io/name": "previous"},
			Ports:    []corev1.ServicePort{{Name: "client", Port: 2379}},
		},
	}
	w.must(w.Client.Create(w.ctx, helm))
	c := w.create("demo", spec(1, gateway, permits(w.namespace), withTLS(plainClients(true)),
		func(s *v1alpha1.EtcdClusterSpec) {
			s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{"old-etcd", "free"}}
		}))
	c.ready()
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonPlainTextOpen)
	c.reaches("free")
	now := c.service("old-etcd")
	c.must(c.Client.Get(c.ctx, client.ObjectKeyFromObject(now), now))
	if now.ResourceVersion != helm.ResourceVersion {
		t.Errorf("a Service that belongs to someone else was changed: %v", now)
	}

	advice := ""
	for _, wait := range c.get().Status.Waits {
		if wait.Reason == v1alpha1.ReasonAliasNotSwitched {
			advice = ptr.Deref(wait.Action, "")
		}
	}
	_, patch, found := strings.Cut(advice, "patch service old-etcd --type=json -p ")
	if !found {
		t.Fatalf("the status does not say how to switch the Service: %v", c.get().Status.Waits)
	}
	c.kubectl("patch", "service", "old-etcd", "--type=json", "-p", strings.Trim(patch, "'"))
	c.reaches("old-etcd")
	c.await("waiting until the alias is no longer reported", func(obj *v1alpha1.EtcdCluster) string {
		if len(obj.Status.Waits) != 1 {
			return fmt.Sprint(obj.Status.Waits)
		}
		return ""
	})

	c.must(c.Client.Delete(c.ctx, helm))
	deleted := time.Now()
	c.eventually("waiting for the operator's own Service", settle, func(ctx context.Context) string {
		var svc corev1.Service
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(helm), &svc); err != nil || svc.UID == helm.UID {
			return fmt.Sprint("it is not recreated yet: ", err)
		}
		return ""
	})
	t.Logf("the deleted Service was recreated after %s", time.Since(deleted).Round(100*time.Millisecond))
	c.reaches("old-etcd")

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService.Aliases = []string{"old-etcd"} })
	c.eventually("waiting until a removed alias is deleted", settle, func(context.Context) string {
		out, err := c.tryKubectl("get", "service", "free", "--ignore-not-found", "-o", "name")
		if err != nil {
			return err.Error()
		}
		return strings.TrimSpace(out)
	})
	c.plainClientsNeedPasswords()
}

// reaches writes through a Service by its DNS names, over http and over https, which verifies the certificate.
func (c *cluster) reaches(service string) {
	c.t.Helper()
	for _, host := range []string{"http://" + service, "https://" + service, "https://" + service + "." + c.namespace + ".svc"} {
		c.eventually("waiting until "+host+" leads to the cluster", settle, func(context.Context) string {
			if _, err := c.tryKubectl("exec", "demo-0", "--", "etcdctl", "--endpoints="+host+":2379", "put", "/via", host); err != nil {
				return err.Error()
			}
			return ""
		})
		if got := c.etcdctl("demo-0", "get", "/via", "--print-value-only"); strings.TrimSpace(got) != host {
			c.t.Errorf("a write through %s did not arrive: the value is %q", host, got)
		}
	}
}

// plainClientsNeedPasswords enables authentication, and uses gRPC and the JSON gateway over http.
func (c *cluster) plainClientsNeedPasswords() {
	c.t.Helper()
	address, _ := c.address("demo-0", metadata.ClientPort)
	post := func(path, body string) (int, string) {
		code, answer, err := framework.PlainHTTP(c.ctx, "POST", "http://"+address+"/v3/"+path, strings.NewReader(body))
		c.must(err)
		return code, answer
	}
	const read = `{"key": "L3ZpYQ=="}`
	if code, answer := post("kv/range", read); code != http.StatusOK || !strings.Contains(answer, "kvs") {
		c.t.Errorf("without authentication, the gateway answers %d: %s", code, answer)
	}
	c.createUser("app", c, forGateway)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Access.Authentication, s.Access.GatewayClientsHavePasswords = new(v1alpha1.AuthenticationEnabled), new(true)
	})
	c.ready()
	c.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	user := c.secret("app-etcd").Data

	get := []string{"exec", "demo-0", "--", "etcdctl", "--endpoints=http://old-etcd:2379", "get", "/via"}
	if out, err := c.tryKubectl(get...); err == nil || !strings.Contains(err.Error(), "user name is empty") {
		c.t.Errorf("gRPC without a password gives %q, %v", out, err)
	}
	if out := c.kubectl(append(get, fmt.Sprintf("--user=%s:%s", user["username"], user["password"]))...); !strings.Contains(out, "old-etcd") {
		c.t.Errorf("gRPC with a password gives %q", out)
	}
	if code, answer := post("kv/range", read); code == http.StatusOK {
		c.t.Errorf("the gateway answers without a password: %s", answer)
	}
	_, session := post("auth/authenticate", fmt.Sprintf(`{"name": %q, "password": %q}`, user["username"], user["password"]))
	var signedIn struct {
		Token string `json:"token"`
	}
	c.must(json.Unmarshal([]byte(session), &signedIn))
	request, err := http.NewRequestWithContext(c.ctx, http.MethodPost, "http://"+address+"/v3/kv/range", strings.NewReader(read))
	c.must(err)
	request.Header.Set("Authorization", signedIn.Token)
	direct := &http.Transport{}
	defer direct.CloseIdleConnections()
	response, err := direct.RoundTrip(request)
	c.must(err)
	c.must(response.Body.Close())
	if response.StatusCode != http.StatusOK {
		c.t.Errorf("with the token from %s, the gateway answers %s", session, response.Status)
	}
}
