//go:build e2e

package e2e

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework/source"
)

// deploymentManifest is a Deployment of one etcd Pod. Its arguments are the name, the image and the data volume.
const deploymentManifest = `
apiVersion: v1
kind: Service
metadata: {name: %[1]s}
spec: {selector: {app: store}, ports: [{port: 2379}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      volumes: [{name: data, %[3]s}]
      securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: %[2]s
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
          command:
            - etcd
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://%[1]s:2379
`

func TestAdopt_DeploymentLosesNoWrite(t *testing.T) {
	t.Parallel()
	for name, volume := range map[string]string{"EmptyDir": "emptyDir: {}", "PVC": "persistentVolumeClaim: {claimName: data}"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			plugin := w.plugin()
			old := w.etcdDeployment(volume)
			c := old.imported(plugin)
			c.adoptAsPrinted()
			old.takenOverBy(c)

			said, err := exec.CommandContext(w.ctx, plugin, "--kubeconfig", w.Kubeconfig(), "-n", w.namespace, "adopt", c.key.Name,
				"--rollback", "--dry-run").CombinedOutput()
			if refused := strings.Contains(string(said), "can be no rollback"); refused != (name == "EmptyDir") || refused != (err != nil) {
				t.Errorf("adopt --rollback: %v\n%s", err, said)
			}

			// A GitOps tool starts the source again.
			w.kubectl("scale", "deployment", source.Name, "--replicas=1")
			stop := fmt.Sprintf("kubectl -n %s scale deployment/%s --replicas=0", w.namespace, source.Name)
			w.statusMatches("etcdclusters.quorate.dev/demo", stop)
			c.asksFor(v1alpha1.ReasonSourceRunning)
			w.runKubectlLine(stop)
			c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonPlainTextOpen)
		})
	}
}

// etcdDeployment starts a Deployment of etcd on the volume, and its clients.
func (w *world) etcdDeployment(volume string) *oldEtcd {
	w.t.Helper()
	w.localOnly()
	w.namedVolume("data")
	manifest := filepath.Join(w.t.TempDir(), "source.yaml")
	w.must(os.WriteFile(manifest, fmt.Appendf(nil, deploymentManifest, source.Name, sourceImage, volume), 0o600))
	w.kubectl("apply", "--filename="+manifest)
	ctx, cancel := w.within(settle)
	defer cancel()
	s, err := source.At(w.ctx, w.Environment, w.namespace, nil)
	w.must(err)
	w.must(s.Serves(ctx))
	return w.inUse(s, safeTTL)
}

// adoptAsPrinted runs `kubectl quorate adopt`, and the command that it prints to stop the source.
func (c *cluster) adoptAsPrinted() {
	c.t.Helper()
	ctx, cancel := c.within(2 * settle)
	defer cancel()
	adopt := exec.CommandContext(ctx, c.plugin(), "--kubeconfig", c.Kubeconfig(), "-n", c.namespace, "adopt", c.key.Name, "--yes")
	progress, err := adopt.StderrPipe()
	c.must(err)
	c.must(adopt.Start())
	for lines := bufio.NewScanner(progress); lines.Scan(); {
		c.t.Log(lines.Text())
		if _, request, found := strings.Cut(lines.Text(), "Stop the source now"); found {
			_, command, _ := strings.Cut(request, "): ")
			c.runKubectlLine(command)
		}
	}
	c.must(adopt.Wait())
}

// runKubectlLine runs a kubectl command that needs no shell.
func (w *world) runKubectlLine(line string) {
	w.t.Helper()
	_, err := w.Run(w.ctx, w.Kubectl(strings.Fields(strings.TrimPrefix(line, "kubectl "))...)...)
	w.must(err)
}
