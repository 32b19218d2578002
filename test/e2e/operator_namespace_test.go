//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// It replaces the operator that all tests share, so it does not run in parallel.
func TestOperator_MovesToAnotherNamespace(t *testing.T) {
	platform, team, w := newWorld(t), newWorld(t), newWorld(t)
	w.localOnly()
	c, paused := w.create("demo", spec(3, admitCheckout)), w.create("paused", spec(1, admitCheckout))
	lookalike := team.idlePod("lookalike")
	for label, value := range framework.OperatorSelector() {
		team.kubectl("label", "pod", "lookalike", label+"="+value)
	}
	c.ready()
	paused.ready()
	w.archive("demo", w.archiveVolume(), nil)
	c.admitsOnlyOperatorIn(framework.OperatorNamespace, lookalike)
	processes := c.processes()
	paused.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })

	w.replaceOperator(platform.copyOperator())
	c.admitsOnlyOperatorIn(platform.namespace, lookalike)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = new(int32(1)) }) // the new operator must report
	c.ready()
	c.sameProcesses(processes)
	w.archived("demo")
	if policy := w.kubectl("get", "networkpolicy", "paused", "-o", "yaml"); strings.Contains(policy, platform.namespace) {
		t.Errorf("the policy of a paused cluster was changed:\n%s", policy)
	}
	paused.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	paused.ready()

	// With a manifest, the plugin uses no CronJob. It would prefer the default namespace's Deployment, even a stopped one.
	w.renameSharedOperatorContainer("hidden")
	defer w.renameSharedOperatorContainer("manager")
	manifest := filepath.Join(t.TempDir(), "archive.yaml")
	w.must(os.WriteFile(manifest, []byte(w.kubectl("get", "etcdarchive", "demo", "-o", "yaml")), 0o600))
	image := w.operatorPodIn(platform.namespace).Spec.Containers[0].Image
	w.pluginPrints([]string{w.plugin(), "--kubeconfig", w.Kubeconfig(), "archive", "list", "-f", manifest}, "Using the image "+image, "The latest state is")
	w.pluginPrints([]string{w.plugin(), "--kubeconfig", w.Kubeconfig(), "check"}, "the operator is running in namespace "+platform.namespace)

	w.kubectl("delete", "clusterrolebinding", platform.namespace) // now it is any team's lookalike
	w.eventually("waiting until the plugin refuses the image", settle, func(ctx context.Context) string {
		_, err := w.Run(ctx, w.plugin(), "--kubeconfig", w.Kubeconfig(), "archive", "list", "-f", manifest)
		if err == nil || !strings.Contains(err.Error(), "may not read the Secrets of namespace "+w.namespace) {
			return fmt.Sprint("the error is ", err)
		}
		t.Log(err)
		return ""
	})
}

func (w *world) renameSharedOperatorContainer(name string) {
	w.t.Helper()
	w.kubectl("--namespace="+framework.OperatorNamespace, "patch", "deployment", framework.OperatorDeployment, "--type=json",
		"-p", `[{"op": "replace", "path": "/spec/template/spec/containers/0/name", "value": "`+name+`"}]`)
}

// copyOperator returns the shared operator's objects for this namespace.
func (w *world) copyOperator() []*unstructured.Unstructured {
	w.t.Helper()
	var objects []*unstructured.Unstructured
	for _, name := range []string{
		"serviceaccount/" + framework.OperatorDeployment, "role/quorate-leader-election", "rolebinding/quorate-leader-election",
		"clusterrolebinding/quorate-manager", "deployment/" + framework.OperatorDeployment,
	} {
		text := w.kubectl("--namespace="+framework.OperatorNamespace, "get", name, "-o", "json")
		object := &unstructured.Unstructured{}
		w.must(object.UnmarshalJSON([]byte(strings.ReplaceAll(text, framework.OperatorNamespace, w.namespace))))
		key := client.ObjectKeyFromObject(object)
		delete(object.Object, "metadata")
		delete(object.Object, "status")
		object.SetNamespace(key.Namespace)
		object.SetName(key.Name)
		if key.Namespace == "" {
			object.SetName(w.namespace)
		}
		objects = append(objects, object)
	}
	return objects
}

// operatorPodIn returns one of the replicas, which have the same labels and image.
func (w *world) operatorPodIn(namespace string) *corev1.Pod {
	w.t.Helper()
	var pods corev1.PodList
	w.eventually("waiting for the operator in "+namespace, settle, func(ctx context.Context) string {
		err := w.Client.List(ctx, &pods, client.InNamespace(namespace), framework.OperatorSelector())
		if err != nil || len(pods.Items) != framework.OperatorReplicas || !framework.PodReady(&pods.Items[0]) {
			return fmt.Sprintf("there are %d Pods (%v), want %d and the first one ready", len(pods.Items), err, framework.OperatorReplicas)
		}
		return ""
	})
	return &pods.Items[0]
}

// admitsOnlyOperatorIn tries every port of a member, and the archiver's.
func (c *cluster) admitsOnlyOperatorIn(namespace string, lookalike *framework.NodeNetwork) {
	c.t.Helper()
	operator, err := c.PodNetwork(c.ctx, c.operatorPodIn(namespace))
	c.must(err)
	var archivers corev1.PodList
	c.must(c.Client.List(c.ctx, &archivers, client.InNamespace(c.namespace), client.MatchingLabels(jobs.ArchiverPods(c.key.Name))))
	member := c.pod(c.leader()).Status.PodIP
	for port, ip := range map[int]string{
		metadata.ClientPort: member, metadata.PeerPort: member, metadata.MetricsPort: member,
		jobs.ArchiverPort: archivers.Items[0].Status.PodIP,
	} {
		c.admitsOnly(operator, lookalike, net.JoinHostPort(ip, fmt.Sprint(port)))
	}
}
