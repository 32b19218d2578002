//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// hasPeerAddresses waits until so many peer names have the address of their own Service, and no other object remains.
func (c *cluster) hasPeerAddresses(want int) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("waiting for %d stable peer addresses", want), settle, func(ctx context.Context) string {
		var services corev1.ServiceList
		var published discoveryv1.EndpointSliceList
		here, ours := client.InNamespace(c.namespace), client.MatchingLabels{
			metadata.LabelCluster: c.key.Name, metadata.ComponentLabel: metadata.ComponentPeerAddress,
		}
		inDNS := client.MatchingLabels{
			discoveryv1.LabelServiceName: c.key.Name + "-peers", discoveryv1.LabelManagedBy: "quorate.dev",
		}
		err := errors.Join(c.Client.List(ctx, &services, here, ours), c.Client.List(ctx, &published, here, inDNS))
		if err != nil {
			return err.Error()
		}
		var have, named []string
		for _, svc := range services.Items {
			have = append(have, svc.Spec.Selector[metadata.LabelMember]+"="+svc.Spec.ClusterIP)
		}
		for _, slice := range published.Items {
			for _, e := range slice.Endpoints {
				named = append(named, *e.Hostname+"="+e.Addresses[0])
			}
		}
		if len(have) != want || !slices.Equal(have, named) {
			return fmt.Sprintf("the Services are %v, and the names %v", have, named)
		}
		return ""
	})
}

// notices waits for a notice with these words.
func (c *cluster) notices(words string) {
	c.t.Helper()
	c.await("waiting for a notice", func(obj *v1alpha1.EtcdCluster) string {
		for _, w := range obj.Status.Waits {
			if reasons.IsNotice(w) && strings.Contains(w.Message, words) {
				return ""
			}
		}
		return fmt.Sprintf("no notice has %q: %v", words, obj.Status.Waits)
	})
}

// replacesAMember checks that a member can join, and that no write is lost.
func (c *cluster) replacesAMember() {
	c.t.Helper()
	ids, victim, writing := c.ids(), c.follower(), c.write()
	c.lose(victim)
	c.onlyReplaced(ids, victim)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestPeerAddresses_LongestNameAndSwitch(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create(strings.Repeat("n", 45), spec(3))
	c.ready()
	c.hasPeerAddresses(4)
	before, writing := c.incarnations(), c.write()
	for _, step := range []struct {
		setting *v1alpha1.PeerAddresses
		want    int
	}{{new(v1alpha1.PeerAddressesPodsOnly), 0}, {nil, 4}} {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PeerAddresses = step.setting })
		c.ready()
		c.hasPeerAddresses(step.want)
	}
	c.untouched(before, "")
	c.noWriteFailed(writing.nothingLost(), "while the addresses came and went")
}

func TestPeerAddresses_YieldToQuota(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	quota := func(services int) {
		w.applyText(fmt.Sprintf("{apiVersion: v1, kind: ResourceQuota, metadata: {name: few, namespace: %s}, "+
			"spec: {hard: {services: '%d'}}}", w.namespace, services))
	}
	quota(500)
	c := w.create("demo", spec(3))
	c.ready()
	c.hasPeerAddresses(4)
	quota(20)
	c.hasPeerAddresses(0)
	c.notices("ResourceQuota few")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PeerAddresses = new(v1alpha1.PeerAddressesStable) })
	c.hasPeerAddresses(4)
	writing := c.write()
	quota(7) // what five members require
	c.scale(5)
	c.ready()
	c.hasPeerAddresses(0)
	c.answersAtEndpoints(5)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestPeerAddresses_SliceRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.atLast("remove the admission policy", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Kubectl("delete", "validatingadmissionpolicy,validatingadmissionpolicybinding", w.namespace)...)
		return err
	})
	w.applyText(fmt.Sprintf(restrictedEndpoints, w.namespace, "never-granted"))
	time.Sleep(3 * time.Second) // no status says when the API server enforces a policy
	c := w.create("demo", spec(3, volumeSize("2Gi")))
	c.ready()
	c.notices("the address is not allowed")
	c.hasPeerAddresses(0)
	c.replacesAMember()
}

// This test stops kube-proxy on all nodes, so it does not run in parallel.
func TestPeerAddresses_KubeProxyStopped(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	signal := func(ctx context.Context, name string) error {
		_, err := w.Run(ctx, "pkill", "--signal="+name, "--full", "/kube-proxy --kubeconfig="+w.Dir()+"/")
		return err
	}
	w.atLast("continue kube-proxy", func(ctx context.Context) error { return signal(ctx, "CONT") })
	w.must(signal(w.ctx, "STOP"))
	c := w.create("demo", spec(3))
	c.ready()
	c.hasPeerAddresses(4)
	c.replacesAMember()
}

// formerAddressesRefuse checks that the Services of the slots are kept, and refuse connections instead of dropping them.
func (c *cluster) formerAddressesRefuse(slots ...int) {
	c.t.Helper()
	from, err := c.NodeNetwork(c.ctx, "worker-1")
	c.must(err)
	for _, slot := range slots {
		name := metadata.MemberServiceName(c.key.Name, slot)
		c.eventually("waiting until "+name+" refuses connections", settle, func(ctx context.Context) string {
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
			defer cancel()
			conn, err := from.Dial(ctx, name+"."+c.namespace+".svc:2379")
			if err == nil {
				return fmt.Sprint("it accepts them: ", conn.Close())
			}
			if !errors.Is(err, syscall.ECONNREFUSED) {
				return err.Error()
			}
			return ""
		})
	}
}
