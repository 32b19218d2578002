//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

func trafficDistribution(value *string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{"etcd"}, TrafficDistribution: value}
	}
}

func (w *world) acceptsDistribution(value string) bool {
	w.t.Helper()
	svc := &corev1.Service{Namespace: w.namespace, Name: "trial"}
	svc.Spec.Ports, svc.Spec.TrafficDistribution = []corev1.ServicePort{{Port: 1}}, &value
	err := w.Client.Create(w.ctx, svc, client.DryRunAll)
	if !apierrors.IsInvalid(err) {
		w.must(err)
	}
	return err == nil
}

// membersReached opens 30 connections from a node to the Service, and counts them by the ID of the member that answers.
func (c *cluster) membersReached(ctx context.Context, node, service string) (map[uint64]int, error) {
	network, err := c.NodeNetwork(ctx, node)
	if err != nil {
		return nil, err
	}
	reached := map[uint64]int{}
	for range 30 {
		etcd, err := clientv3.New(clientv3.Config{
			Endpoints: []string{service + "." + c.namespace + ".svc:2379"}, Logger: zap.NewNop(),
			DialOptions: []grpc.DialOption{grpc.WithContextDialer(network.Dial)},
		})
		if err != nil {
			return nil, err
		}
		answer, err := etcd.Get(ctx, "any", clientv3.WithSerializable())
		_ = etcd.Close()
		if err != nil {
			return nil, err
		}
		reached[answer.Header.MemberId]++
	}
	return reached, nil
}

// routes waits until connections from each member's node reach only that member, or else all three. Each local node is
// a zone of its own.
func (c *cluster) routes(service string, withinZone bool) {
	c.t.Helper()
	for name, id := range c.ids() {
		node := c.pod(name).Spec.NodeName
		c.eventually(fmt.Sprintf("waiting for the routes of %s on %s", service, node), settle, func(ctx context.Context) string {
			reached, err := c.membersReached(ctx, node, service)
			want := map[bool]int{true: 1, false: 3}[withinZone]
			if err != nil || len(reached) != want || reached[id] == 0 {
				return fmt.Sprintf("the connections reach %x (%v), and the member there is %x", reached, err, id)
			}
			return ""
		})
	}
}

func TestTrafficDistribution_KeepsClientsInTheirZone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	sameZone := corev1.ServiceTrafficDistributionPreferSameZone
	c := w.create("demo", spec(3, trafficDistribution(&sameZone), withTLS(mode(v1alpha1.TLSDisabled)), func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{
			TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
				{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule},
			},
		}}
	}))
	c.ready()
	if !c.acceptsDistribution(sameZone) { // before Kubernetes 1.34
		c.advises(reasons.TrafficDistributionRefused, `Unsupported value: "PreferSameZone"`)
		c.routes("demo-client", false)
		c.restsReady("services")
		c.edit(trafficDistribution(new("PreferClose")))
	}
	c.withoutNotice(reasons.TrafficDistributionRefused)
	c.routes("demo-client", true)
	c.routes("etcd", false)
	var services corev1.ServiceList
	c.must(c.Client.List(c.ctx, &services, client.InNamespace(c.namespace)))
	for _, svc := range services.Items {
		if svc.Spec.TrafficDistribution != nil && svc.Name != "demo-client" {
			t.Errorf("Service %s has a trafficDistribution too", svc.Name)
		}
	}
	c.restsReady("services")

	c.replaceOnRequest("demo-1")
	c.routes("demo-client", true)

	running := c.processes()
	c.edit(trafficDistribution(nil))
	c.ready()
	c.routes("demo-client", false)
	c.sameProcesses(running)
}
