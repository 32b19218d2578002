//go:build e2e && vault

package e2e

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// laggingServices copies each member's Service, and every change of its endpoints after the lag, as if kube-proxy were
// that far behind. It returns the URLs of the copies.
func (c *cluster) laggingServices(lag time.Duration) []string {
	c.t.Helper()
	var urls []string
	var copiers sync.WaitGroup
	c.t.Cleanup(copiers.Wait) // they end with the test's context
	for _, m := range c.get().Status.Members {
		meta := metav1.ObjectMeta{
			Namespace: c.namespace, Name: "late-" + m.Name,
			Labels: map[string]string{discoveryv1.LabelServiceName: "late-" + m.Name},
		}
		c.must(c.Client.Create(c.ctx, &corev1.Service{
			ObjectMeta: meta, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: metadata.ClientPort}}},
		}))
		slice := &discoveryv1.EndpointSlice{
			ObjectMeta: meta, AddressType: discoveryv1.AddressTypeIPv4,
			Ports: []discoveryv1.EndpointPort{{Name: new(""), Port: new(int32(metadata.ClientPort))}},
		}
		c.must(c.Client.Create(c.ctx, slice))
		copiers.Go(func() { c.copyEndpoints(c.t.Context(), m.Name, slice, lag) })
		urls = append(urls, fmt.Sprintf("https://%s.%s.svc:%d", meta.Name, c.namespace, metadata.ClientPort))
	}
	return urls
}

func (c *cluster) copyEndpoints(ctx context.Context, service string, to *discoveryv1.EndpointSlice, lag time.Duration) {
	type reading struct {
		at        time.Time
		endpoints []discoveryv1.Endpoint
	}
	var readings []reading
	for ticks := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-ticks {
		var from discoveryv1.EndpointSliceList
		err := c.Client.List(ctx, &from, client.InNamespace(c.namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service})
		if err == nil && len(from.Items) > 0 {
			readings = append(readings, reading{time.Now(), from.Items[0].Endpoints})
		}
		for ; len(readings) > 0 && time.Since(readings[0].at) >= lag; readings = readings[1:] {
			if reflect.DeepEqual(to.Endpoints, readings[0].endpoints) {
				continue
			}
			to.Endpoints = readings[0].endpoints
			if err := c.Client.Update(ctx, to); err != nil && ctx.Err() == nil {
				c.t.Errorf("copy the endpoints of %s: %v", service, err)
			}
		}
	}
}
