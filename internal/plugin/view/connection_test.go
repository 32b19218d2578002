package view_test

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestConnection_WorksNow(t *testing.T) {
	plain := []string{"http://demo-0.shop.svc:2379"}
	for name, tt := range map[string]struct {
		change func(*v1alpha1.EtcdCluster)
		want   string
	}{
		"TLS is being enabled": {
			func(c *v1alpha1.EtcdCluster) { c.Status.Endpoints = plain }, "http://demo-client.shop.svc:2379",
		},
		"TLS is disabled": {func(c *v1alpha1.EtcdCluster) {
			c.Spec.TLS, c.Status.TLS, c.Status.Endpoints = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)}, nil, plain
		}, "http://demo-client.shop.svc:2379"},
		"no Secret is reported": {
			func(c *v1alpha1.EtcdCluster) { c.Status.TLS = nil }, "https://demo-client.shop.svc:2379",
		},
		"the user's own certificates": {func(c *v1alpha1.EtcdCluster) {
			c.Spec.TLS, c.Status.Endpoints = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSSecrets)}, []string{"https://a", "https://b"}
		}, "https://a,https://b with Secret demo-client-tls"},
		"no endpoint is published": {func(c *v1alpha1.EtcdCluster) { c.Status.Endpoints = nil }, "<nil>"},
	} {
		k := viewtest.World()
		tt.change(&k.Clusters[0])
		if got := fmt.Sprint(view.Build(*k).Clusters[0].Connection); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
