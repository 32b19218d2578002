//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// silentPeer accepts connections on the peer port and never answers: it is the client port of an etcd without a quorum.
const silentPeer = `
apiVersion: v1
kind: Pod
metadata: {name: silent}
spec:
  terminationGracePeriodSeconds: 0
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: data, emptyDir: {}}]
  containers:
    - name: etcd
      image: gcr.io/etcd-development/etcd:v` + releases.Etcd35 + `
      command: [etcd, --name=a, --data-dir=/data/a, "--initial-cluster=a=http://127.0.0.1:3001,b=http://127.0.0.1:3002",
        "--listen-peer-urls=http://127.0.0.1:3001", "--initial-advertise-peer-urls=http://127.0.0.1:3001",
        "--listen-client-urls=http://0.0.0.0:2380", "--advertise-client-urls=http://127.0.0.1:2380"]
      volumeMounts: [{name: data, mountPath: /data}]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`

func TestUpgrade_EndsStalledClusterVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.applyText(silentPeer)
	w.kubectl("wait", "pod/silent", "--for=condition=Ready", "--timeout=3m")
	w.kubectl("create", "quota", "two-members", "--hard=pods=3")
	w.kubectl("wait", "quota/two-members", "--for=jsonpath={.status.used.pods}=1", "--timeout=2m")
	c := w.create("demo", spec(3, version(releases.Etcd35), withTLS(mode(v1alpha1.TLSDisabled))))
	w.kubectl("wait", "etcdclusters.quorate.dev/demo", "--for=condition=Available", "--timeout=3m")
	pods := w.kubectl("get", "pods", "--output=name")
	for _, name := range []string{"demo-0", "demo-1", "demo-2"} {
		if !strings.Contains(pods, name) {
			w.applyText(fmt.Sprintf(`{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, ports: [{port: 2380}],
  metadata: {name: silent, labels: {kubernetes.io/service-name: demo-peers}}, endpoints: [{hostname: %s, addresses: [%s]}]}`,
				name, c.pod("silent").Status.PodIP))
		}
	}
	asked, since := 0, time.Now()
	w.eventually("waiting until the leader no longer asks for versions", settle, func(context.Context) string {
		log := w.kubectl("logs", "--selector=quorate.dev/cluster=demo", "--tail=-1")
		if n := strings.Count(log, "failed to get version"); n != asked {
			asked, since = n, time.Now()
		}
		return map[bool]string{true: "it has just asked"}[time.Since(since) < 12*time.Second]
	})
	w.kubectl("delete", "endpointslice/silent", "quota/two-members")
	c.ready()
	kept := c.fill()
	c.edit(version(releases.Etcd36))
	c.reports("cluster version 3.0")
	c.runs(releases.Etcd36)
	c.holds(kept)
	if events := w.kubectl("events", "--for=etcdclusters.quorate.dev/demo"); !strings.Contains(events, "does not raise") {
		t.Errorf("the stall ended without a transfer of leadership:\n%s", events)
	}
}
