//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// httpPort moves etcd's HTTP API to a port of its own, or back to the client port if it is 0.
func httpPort(port int32) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		if s.Etcd == nil {
			s.Etcd = &v1alpha1.EtcdOptions{}
		}
		if s.Etcd.HTTPPort = nil; port != 0 {
			s.Etcd.HTTPPort = &port
		}
	}
}

func TestHTTPPort_TurnedOnAndOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, gateway, version(releases.Etcd35), permits(w.namespace)))
	w.createUser("app", c, func(s *v1alpha1.EtcdUserSpec) {
		s.Secrets = []v1alpha1.UserSecret{{Name: "app-etcd", Data: map[string]v1alpha1.UserValue{
			"ca.crt": v1alpha1.ValueCA, "tls.crt": v1alpha1.ValueCertificate, "tls.key": v1alpha1.ValuePrivateKey,
			"endpoints": v1alpha1.ValueHTTPEndpoints, "service": v1alpha1.ValueHTTPServiceURL,
		}}}
	})
	c.ready()
	w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.servesHTTPOn(2379)
	writer := c.write()

	c.edit(httpPort(2382))
	c.ready()
	c.servesHTTPOn(2382)
	c.pluginReachesMembers()
	c.edit(version(releases.Etcd36)) // the operator reads the cluster's version over HTTP
	c.ready()

	c.edit(httpPort(0))
	c.ready()
	c.servesHTTPOn(2379)
	service := c.service("demo-client")
	c.must(c.Client.Get(c.ctx, client.ObjectKeyFromObject(service), service))
	if ports, status := service.Spec.Ports, c.get().Status; len(ports) != 1 || status.HTTPEndpoints != nil {
		t.Errorf("without httpPort, the Service has the ports %v, and the status has %v", ports, status.HTTPEndpoints)
	}
	writer.nothingLost()
}

// servesHTTPOn reads through the JSON gateway at every address in the user's Secret.
func (c *cluster) servesHTTPOn(port int) {
	c.t.Helper()
	network, err := c.NodeNetwork(c.ctx, "")
	c.must(err)
	c.eventually(fmt.Sprint("waiting for the JSON gateway on port ", port), settle, func(ctx context.Context) string {
		data := c.secret("app-etcd").Data
		config, err := gather.Credentials{CA: data["ca.crt"], Certificate: data["tls.crt"], Key: data["tls.key"]}.TLS()
		c.must(err)
		transport := &http.Transport{TLSClientConfig: config, DisableKeepAlives: true, DialContext: network.DialContext}
		urls := append(strings.Split(string(data["endpoints"]), ","), string(data["service"]))
		elsewhere := func(url string) bool { return !strings.HasSuffix(url, fmt.Sprint(":", port)) }
		if len(urls) != 4 || slices.ContainsFunc(urls, elsewhere) {
			return fmt.Sprint("the Secret has ", urls)
		}
		for _, url := range urls {
			if answer := statusThrough(ctx, transport, url); !strings.Contains(answer, "raftTerm") {
				return url + ": " + answer
			}
		}
		return ""
	})
}

func statusThrough(ctx context.Context, transport http.RoundTripper, url string) string {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url+"/v3/maintenance/status", strings.NewReader("{}"))
	if err != nil {
		return err.Error()
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return fmt.Sprint(string(body), err)
}

// pluginReachesMembers runs the commands that reach members through port forwards.
func (c *cluster) pluginReachesMembers() {
	c.t.Helper()
	c.etcdctl("demo-0", "put", "/mistake", "1")
	c.etcdctl("demo-0", "del", "/mistake")
	owner, in := shell{c.world, c.Kubeconfig()}, " -n "+c.namespace
	owner.run("kubectl quorate status demo"+in, "all 3 healthy")
	owner.run("kubectl quorate top demo"+in, "spec.etcd.httpPort")
	history := owner.run("kubectl quorate history demo /mistake"+in, "deleted /mistake")
	owner.run(printedCommand(history)+" --yes", "Wrote 1 key")
}
