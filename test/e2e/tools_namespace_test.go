//go:build e2e

package e2e

import (
	"context"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestTools_CopyInAnotherNamespaceBecomesSeparateCluster(t *testing.T) {
	t.Parallel()
	plain := withTLS(mode(v1alpha1.TLSDisabled))
	for name, tt := range map[string]struct {
		spec    v1alpha1.EtcdClusterSpec
		noLatch bool
	}{
		"with TLS":          {spec: spec(3)},
		"in plain text":     {spec: spec(3, plain, version(releases.Etcd35))},
		"without the latch": {spec: spec(1, plain, version(releases.Etcd37)), noLatch: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			live, drill := newWorld(t).create("demo", tt.spec), newWorld(t)
			before := live.ready()
			kept := live.fill()
			streams := live.raftStreams()
			live.copyInto(drill)
			for _, name := range live.others("") { // there is no EtcdCluster yet, so the operator does nothing
				drill.eventually("waiting until the copy of "+name+" refuses to start", settle, func(context.Context) string {
					if log, _ := drill.tryKubectl("logs", name); !strings.Contains(log, "/dev/null: no such file") {
						return "it logs: " + log
					}
					return ""
				})
			}
			if tt.noLatch {
				drill.kubectl("delete", "configmap", metadata.LatchName("demo"))
			}
			c := drill.create("demo", tt.spec)
			planned := c.await("waiting for the plan", func(obj *v1alpha1.EtcdCluster) string {
				if obj.Status.QuorumLoss == nil {
					return "no plan: " + framework.ShortStatus(obj)
				}
				return framework.HasCondition(obj, v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonVolumeRebound)
			})
			t.Log(framework.ShortStatus(planned))
			c.consent(planned.Status.QuorumLoss.ID)
			if id := *c.ready().Status.ClusterID; id == *before.Status.ClusterID {
				c.broken("the copy has the original's cluster ID %s", id)
			}
			c.holds(kept)
			live.empty(c.fill())
			if now := live.raftStreams(); now != streams {
				c.broken("the original's members have set up %d more Raft streams", now-streams)
			}
		})
	}
}

// raftStreams counts how often the members have connected to a peer.
func (c *cluster) raftStreams() (n int) {
	c.t.Helper()
	for _, name := range c.others("") {
		n += strings.Count(c.kubectl("logs", name), "established TCP streaming connection")
	}
	return n
}

// copyInto restores the cluster's volumes, Secrets, ConfigMaps and Pods into another namespace, as Velero does.
func (c *cluster) copyInto(to *world) {
	c.t.Helper()
	c.localOnly() // the files are copied on this machine
	restore := func(obj client.Object, m *metav1.ObjectMeta) {
		maps.DeleteFunc(m.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, "pv.kubernetes.io/") })
		*m = metav1.ObjectMeta{Namespace: to.namespace, Name: m.Name, Labels: m.Labels, Annotations: m.Annotations}
		c.must(c.Client.Create(c.ctx, obj))
	}
	secrets, configMaps := &corev1.SecretList{}, &corev1.ConfigMapList{}
	for _, list := range []client.ObjectList{secrets, configMaps} {
		c.must(c.Client.List(c.ctx, list, client.InNamespace(c.namespace), client.HasLabels{metadata.LabelCluster}))
	}
	for _, s := range secrets.Items {
		restore(&s, &s.ObjectMeta)
	}
	for _, cm := range configMaps.Items {
		restore(&cm, &cm.ObjectMeta)
	}
	for _, name := range c.others("") {
		pod := c.pod(name)
		from, pvc := c.pathOf(pod), c.volumeOf(pod)
		pvc.Spec.VolumeName = ""
		restore(pvc, &pvc.ObjectMeta)
		to.kubectl("wait", "pvc/"+pvc.Name, "--for=jsonpath={.status.phase}=Bound", "--timeout=2m")
		pod.Namespace = to.namespace
		_, err := c.Run(c.ctx, "cp", "-a", from+"/.", c.pathOf(pod))
		c.must(err)
		restore(pod, &pod.ObjectMeta)
	}
}
