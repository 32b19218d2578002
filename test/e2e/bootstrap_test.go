//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// showsColumns checks what kubectl get prints.
func (c *cluster) showsColumns() {
	c.t.Helper()
	c.eventually("waiting until kubectl get prints the status", settle, func(context.Context) string {
		status := c.get().Status
		want := []string{"NAME READY REPLICAS QUORUM LEADER VERSION AGE", fmt.Sprintf("%s True %d %d/%d %s %s",
			c.key.Name, *status.Replicas, *status.Replicas, *status.Replicas, ptr.Deref(status.Leader, "-"), *status.Version)}
		lines := strings.Split(strings.TrimSpace(c.kubectl("get", "etcd", c.key.Name)), "\n")
		for i, line := range lines {
			if got := strings.Join(strings.Fields(line), " "); !strings.HasPrefix(got, want[i]) {
				return fmt.Sprintf("it prints %q, want %q", got, want[i])
			}
		}
		return ""
	})
}

func (c *cluster) hasScaleSubresource(replicas int32) {
	c.t.Helper()
	path := fmt.Sprintf("/apis/quorate.dev/v1alpha1/namespaces/%s/etcdclusters/%s/scale", c.namespace, c.key.Name)
	var scale autoscalingv1.Scale
	c.must(json.Unmarshal([]byte(c.kubectl("get", "--raw", path)), &scale))
	if scale.Spec.Replicas != replicas || scale.Status.Replicas != replicas {
		c.t.Errorf("the scale subresource has spec %d, status %d, want %d", scale.Spec.Replicas, scale.Status.Replicas, replicas)
	}
	pods := strings.Fields(c.kubectl("get", "pods", "-l", scale.Status.Selector, "-o", "name"))
	if len(pods) != int(replicas) {
		c.t.Errorf("the selector %q of the scale subresource selects %v, want %d Pods", scale.Status.Selector, pods, replicas)
	}
}

// answersAtEndpoints reaches every status.endpoints and the client Service from inside the cluster's network.
func (c *cluster) answersAtEndpoints(members int) {
	c.t.Helper()
	endpoints := c.get().Status.Endpoints
	if len(endpoints) != members {
		c.t.Fatalf("status.endpoints is %v, want %d", endpoints, members)
	}
	scheme, _, _ := strings.Cut(endpoints[0], "//")
	endpoints = append(endpoints, fmt.Sprintf("%s//%s.%s.svc:%d",
		scheme, metadata.ClientServiceName(c.key.Name), c.namespace, metadata.ClientPort))
	for _, url := range endpoints {
		c.eventually("reaching "+url, 30*time.Second, func(context.Context) string {
			out, err := c.tryKubectl("exec", c.key.Name+"-0", "--", "etcdctl", "--endpoints="+url, "endpoint", "health")
			if err != nil {
				return err.Error() + out
			}
			return ""
		})
	}
}

// isProtectedFromEvictions checks the PDB as the disruption controller sees it.
func (c *cluster) isProtectedFromEvictions(minAvailable int) {
	c.t.Helper()
	voters := int32(len(c.get().Status.Members))
	c.eventually("waiting for the PDB", settle, func(ctx context.Context) string {
		pdb := &policyv1.PodDisruptionBudget{}
		if err := c.Client.Get(ctx, c.key, pdb); err != nil {
			return err.Error()
		}
		if got := pdb.Spec.MinAvailable.IntValue(); got != minAvailable || pdb.Status.CurrentHealthy != voters {
			return fmt.Sprintf("minAvailable is %d of %d healthy Pods, want %d of %d",
				got, pdb.Status.CurrentHealthy, minAvailable, voters)
		}
		return ""
	})
}

// isSealed checks that no member can start empty under its ID again.
func (c *cluster) isSealed() {
	c.t.Helper()
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	for _, p := range pods {
		if got := p.Annotations[metadata.AnnotationInitialClusterState]; got != "existing" {
			c.broken("%s starts with initial-cluster-state %q, want existing", p.Name, got)
		}
		if got := p.Annotations[metadata.AnnotationInitialCluster]; strings.Contains(got, ",") || !strings.HasPrefix(got, p.Name+"=") {
			c.broken("%s starts with initial-cluster %q, want only itself", p.Name, got)
		}
	}
}

func TestBootstrap_EverySupportedMinorFormsAndGrows(t *testing.T) {
	t.Parallel()
	for _, v := range releases.Tested() {
		t.Run(v, func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", spec(1, version(v)))
			c.ready()
			w := c.write()
			c.scale(3)
			obj := c.ready()
			if got := ptr.Deref(obj.Status.Version, ""); got != v {
				t.Errorf("the members run etcd %s, want %s", got, v)
			}
			w.nothingLost()
			c.isSealed()
			c.etcdctlWorksInEveryPod(v)
		})
	}
}

func TestLostWritesCheck_FindsDeletedKey(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.ready()
	d := c.fill()
	for key := range d.keys {
		c.etcdctl("demo-0", "del", key)
		break
	}
	if err := c.members.CheckWrites(c.ctx, d.prefix, d.keys); err == nil || !strings.Contains(err.Error(), "is missing") {
		t.Errorf("the check returned %v, want a missing key", err)
	}
}
